package laconic.method.split;

import java.util.List;
import laconic.compress.Payload;
import laconic.math.Span;

/** Decodes any span of a round's updates on demand, so that the rule needs no vector for each worker. Several threads may read at once. */
final class Updates<A> {

    /** @param payload can be read in parts */
    private record Update(Payload payload, Span span) {

        /** A zero update does not name its span. */
        boolean covers(Span part) {
            return span.isEmpty() ? payload.bits() > 0 : !span.and(part).isEmpty();
        }
    }

    private final List<Update> updates;
    /** NaN for sites without a dealer, whose shares of the steps the server does not know. */
    private final double effectiveWorkers;

    /** The workers of the round, with those that have sent none of these updates. */
    private final int workers;

    private final boolean hasOwnData;
    private final Arithmetic<A> arithmetic;

    Updates(List<Payload> messages, double effectiveWorkers, boolean hasOwnData, Arithmetic<A> arithmetic) {
        updates = messages.stream()
                .map(each -> new Update(each.inParts(), each.span()))
                .toList();
        this.effectiveWorkers = Double.isNaN(effectiveWorkers) && !hasOwnData
                ? messages.size()
                : Math.min(effectiveWorkers, messages.size());
        workers = messages.size();
        this.hasOwnData = hasOwnData;
        this.arithmetic = arithmetic;
    }

    private Updates(Updates<A> all, Span span) {
        updates = all.updates.stream().filter(each -> each.covers(span)).toList();
        effectiveWorkers = all.effectiveWorkers;
        workers = all.workers;
        hasOwnData = all.hasOwnData;
        arithmetic = all.arithmetic;
    }

    /** The updates of the workers that have sent some of a span. One with a slow uplink often has not, nor one that was not asked. */
    Updates<A> of(Span span) {
        return new Updates<>(this, span);
    }

    /** A span outside which all updates are zero. */
    Span span() {
        return updates.stream().map(Update::span).reduce(Span.EMPTY, Span::hull);
    }

    int count() {
        return updates.size();
    }

    /** The factors for entries on which these updates have this agreement. */
    Factors factors(Agreement agreement, double straightness) {
        double share = (double) count() / workers;
        double effective = Double.isNaN(effectiveWorkers) ? agreement.workersByLength() / share : effectiveWorkers;
        return new Factors(agreement, effective, share, hasOwnData, straightness);
    }

    Arithmetic<A> arithmetic() {
        return arithmetic;
    }

    /** Adds a span of one update to the beginning of v. */
    void add(int update, Span span, A v) {
        arithmetic.add(updates.get(update).payload, span, 1, v, 0);
    }

    /**
     * Adds some rows of one update to the beginning of {@code sum}, and each row's energy to its agreement. Signs tell their energy without
     * being decoded. Other updates are decoded only once for both.
     */
    void addRows(int update, Span span, A sum, Agreement[] rows) {
        Update one = updates.get(update);
        int columns = span.length() / rows.length;
        double[] energies = new double[rows.length];
        boolean known = true;
        for (int row = 0, from = span.from(); row < rows.length; row++, from += columns) {
            energies[row] = arithmetic.energy(one.payload, from, from + columns);
            known &= !Double.isNaN(energies[row]);
        }
        A decoded = known ? sum : arithmetic.zeros(1, span.length());
        add(update, span, decoded);
        for (int row = 0; row < rows.length; row++) {
            double measured = known ? 0 : arithmetic.drainSquares(decoded, row * columns, columns, sum);
            rows[row].addToUpdate(update, Double.isNaN(energies[row]) ? measured : energies[row]);
        }
    }

    /** Adds a multiple of the sum to v, where the span begins at the index {@code at}. */
    void addSum(Span span, A v, int at, double rate) {
        for (Update update : updates) {
            arithmetic.add(update.payload, span, rate, v, at);
        }
    }

    Agreement agreement(Span span) {
        int length = Math.min(Arithmetic.BLOCK, span.length());
        A sum = arithmetic.zeros(0, length);
        A one = arithmetic.zeros(1, length);
        Agreement agreement = new Agreement(count());
        for (int from = span.from(); from < span.to(); from += length) {
            Span block = span.and(Span.all(length).shifted(from));
            for (int update = 0; update < count(); update++) {
                add(update, block, one);
                agreement.addToUpdate(update, arithmetic.drainSquares(one, 0, block.length(), sum));
            }
            agreement.addToSum(arithmetic.drainSquares(sum, 0, block.length(), sum));
        }
        return agreement;
    }
}
