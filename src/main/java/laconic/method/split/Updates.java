package laconic.method.split;

import java.util.Arrays;
import java.util.List;
import laconic.compress.Payload;
import laconic.math.Kernels;
import laconic.math.Span;

/** Decodes any span of a round's updates on demand, so that the rule needs no vector for each worker. Several threads may read at once. */
final class Updates {

    /** So many decoded entries fit the processor's first-level cache. */
    static final int BLOCK = 2048;

    /** Each thread's blocks. New ones for each tile would pass through the whole cache. */
    private static final ThreadLocal<double[][]> BLOCKS = ThreadLocal.withInitial(() -> new double[2][0]);

    /** @param whole the decoded update, if its format cannot be read in parts; else null */
    private record Update(Payload payload, Span span, double[] whole) {

        static Update of(Payload payload) {
            double[] whole = payload.hasParts() ? null : new double[payload.dimension()];
            if (whole != null) {
                payload.addTo(whole, 1);
            }
            return new Update(payload, payload.span(), whole);
        }

        /** A zero update does not name its span. */
        boolean covers(Span part) {
            return span.isEmpty() ? payload.bits() > 0 : !span.and(part).isEmpty();
        }

        void addTo(Span part, double[] v, int at, double rate) {
            if (whole == null) {
                payload.addTo(v, at, rate, part.from(), part.to());
                return;
            }
            for (int j = 0; j < part.length(); j++) {
                v[at + j] += rate * whole[part.from() + j];
            }
        }
    }

    private final List<Update> updates;
    /** NaN for sites without a dealer, whose shares of the steps the server does not know. */
    private final double effectiveWorkers;

    private final boolean hasOwnData;
    private final Kernels kernels;

    Updates(List<Payload> messages, double effectiveWorkers, boolean hasOwnData, Kernels kernels) {
        updates = messages.stream().map(Update::of).toList();
        this.effectiveWorkers = Double.isNaN(effectiveWorkers) && !hasOwnData
                ? messages.size()
                : Math.min(effectiveWorkers, messages.size());
        this.hasOwnData = hasOwnData;
        this.kernels = kernels;
    }

    private Updates(Updates all, Span span) {
        updates = all.updates.stream().filter(each -> each.covers(span)).toList();
        effectiveWorkers = all.effectiveWorkers;
        hasOwnData = all.hasOwnData;
        kernels = all.kernels;
    }

    /** The updates of the workers that have sent some of a span. One with a slow uplink often has not. */
    Updates of(Span span) {
        return new Updates(this, span);
    }

    /** A span outside which all updates are zero. */
    Span span() {
        return updates.stream().map(Update::span).reduce(Span.EMPTY, Span::hull);
    }

    int count() {
        return updates.size();
    }

    /** The factors for entries on which these updates have this agreement. */
    Factors factors(Agreement agreement) {
        double workers = Double.isNaN(effectiveWorkers) ? agreement.workersByLength() : effectiveWorkers;
        return new Factors(agreement, Math.min(workers, count()), workers, hasOwnData);
    }

    Kernels kernels() {
        return kernels;
    }

    /** Adds a span of one update to the beginning of v. */
    void add(int update, Span span, double[] v) {
        updates.get(update).addTo(span, v, 0, 1);
    }

    /**
     * Adds some rows of one update to the beginning of {@code sum}, and each row's energy to its agreement. Signs tell their energy without
     * being decoded. Other updates are decoded only once for both.
     */
    void addRows(int update, Span span, double[] sum, Agreement[] rows) {
        Update one = updates.get(update);
        int columns = span.length() / rows.length;
        double[] energies = new double[rows.length];
        boolean known = true;
        for (int row = 0, from = span.from(); row < rows.length; row++, from += columns) {
            energies[row] = one.whole == null ? one.payload.squaredNorm(from, from + columns) : Double.NaN;
            known &= !Double.isNaN(energies[row]);
        }
        double[] decoded = known ? sum : zeros(1, span.length());
        add(update, span, decoded);
        for (int row = 0; row < rows.length; row++) {
            double measured = known ? 0 : kernels.drainSquares(decoded, row * columns, columns, sum);
            rows[row].addToUpdate(update, Double.isNaN(energies[row]) ? measured : energies[row]);
        }
    }

    /** One of this thread's two blocks, which begins with so many zeros. */
    static double[] zeros(int which, int count) {
        double[][] blocks = BLOCKS.get();
        if (blocks[which].length < count) {
            blocks[which] = new double[count];
        }
        Arrays.fill(blocks[which], 0, count, 0);
        return blocks[which];
    }

    /** Adds a multiple of the sum to v, where the span begins at the index {@code at}. */
    void addSum(Span span, double[] v, int at, double rate) {
        for (Update update : updates) {
            update.addTo(span, v, at, rate);
        }
    }

    Agreement agreement(Span span) {
        double[] one = new double[Math.min(BLOCK, span.length())];
        double[] sum = new double[one.length];
        Agreement agreement = new Agreement(count());
        for (int from = span.from(); from < span.to(); from += one.length) {
            Span block = span.and(Span.all(one.length).shifted(from));
            for (int update = 0; update < count(); update++) {
                add(update, block, one);
                agreement.addToUpdate(update, kernels.drainSquares(one, 0, block.length(), sum));
            }
            agreement.addToSum(kernels.drainSquares(sum, 0, block.length(), sum));
        }
        return agreement;
    }
}
