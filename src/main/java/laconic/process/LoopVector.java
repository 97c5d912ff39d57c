package laconic.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Fragments;
import laconic.compress.Payload;
import laconic.loop.choice.LocalStepPlan;
import laconic.math.Kernels;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.node.DeclinedException;
import laconic.process.vector.Numbers;
import laconic.process.vector.Parameters;
import laconic.process.vector.Precision;
import laconic.process.vector.ScratchBlock;
import laconic.process.vector.SharedMemory;
import laconic.store.TemporaryFolder;

/**
 * The shared-memory vector through which a training loop reports to its worker, and gets the server's answer. {@code exchange.py} is the
 * other end. Each request for steps names the spans that the loop adds to its model, and the spans that it reports after the steps.
 *
 * <table>
 * <caption>x is the common model and x′ the next one, y the loop's model, and c the counted uplink</caption>
 * <tr><th>the loop</th><th>reports</th><th>then adds</th></tr>
 * <tr><td>waits for each answer</td><td>x − y</td><td>nothing: it loads x′</td></tr>
 * <tr><td>has a delay</td><td>y</td><td>x′ − y</td></tr>
 * <tr><td>has the residual in its model</td><td>y, in the round's fragment</td><td>x′ − x + c, where that is not zero</td></tr>
 * </table>
 *
 * The loop owns the vector while a request is pending. Otherwise this JVM owns it, one thread at a time.
 */
final class LoopVector {

    /** The length of the pieces in a checkpoint. */
    private static final int CHECKPOINT_PIECE = 1 << 20;

    /** Space that must stay free in the first folder. Otherwise the file goes to disk. */
    private static final long SPARE_BYTES = 1L << 30;

    /**
     * A span for which x − c is held, until x′ is known.
     *
     * @param detached the values, if the loop owned the vector when they had to be written; else null, and the vector has them
     */
    private record Held(Span span, Numbers detached) {}

    private final int dimension;
    private final Precision precision;
    private final LocalStepPlan plan;
    private final Fragments fragments;
    private final Path besideProcess;
    private final Kernels kernels;

    /** The held spans by their first coordinates. They do not overlap. */
    private final TreeMap<Integer, Held> held = new TreeMap<>();

    private List<Span> reported = List.of();
    private Path file;
    private SharedMemory memory;

    /** Whether the loop's model continues from the worker's last step. If not, the loop loads the whole model. */
    private boolean valid;

    private CompletableFuture<?> pendingRequest = CompletableFuture.completedFuture(null);

    /** @param besideProcess the only folder that an attached process is known to share; null for a child process */
    LoopVector(int dimension, Precision precision, LocalStepPlan plan, Fragments fragments, Path besideProcess) {
        this.precision = precision;
        this.dimension = dimension;
        this.plan = plan;
        this.fragments = fragments;
        this.besideProcess = besideProcess;
        kernels = Kernels.of(dimension);
    }

    /** The mapped vector. The first call creates its file. */
    synchronized SharedMemory memory() {
        if (memory == null) {
            long bytes = (long) precision.bytes() * dimension;
            try {
                file = Files.createTempFile(folder(bytes), "laconic-vector-", "");
                try (OutputStream zeros =
                        Files.newOutputStream(file)) { // A full disk must fail here, and not in the mapping.
                    byte[] block = new byte[Float.BYTES * VectorTransfer.BLOCK];
                    for (long left = bytes; left > 0; left -= block.length) {
                        zeros.write(block, 0, (int) Math.min(left, block.length));
                    }
                }
                memory = new SharedMemory(file, dimension, precision);
            } catch (IOException e) {
                throw new DeclinedException(
                        "the temporary folder needs room for " + (bytes >> 20) + " MB: " + e.getMessage());
            }
        }
        return memory;
    }

    private Path folder(long bytes) throws IOException {
        if (besideProcess != null) {
            return besideProcess;
        }
        Path folder = TemporaryFolder.inMemory();
        return Files.getFileStore(folder).getUsableSpace() >= bytes + SPARE_BYTES ? folder : TemporaryFolder.onDisk();
    }

    /** The last request for steps. The next request must wait for its reply. */
    CompletableFuture<?> pendingRequest() {
        return pendingRequest;
    }

    /** Records that the request from {@link #prepare} was sent. */
    void onRequestSent(CompletableFuture<?> answer) {
        pendingRequest = answer;
        valid = plan.merges();
    }

    /** Makes the loop load the next model whole, as when the worker has lost its state. */
    void invalidate() {
        valid = false;
        held.clear();
    }

    /** Writes the change that the loop must add, and returns the fields of a round's request. x is the round's model, and z is x − x⁰. */
    Map<String, Object> prepare(long round, Parameters x, Ranges z) {
        memory();
        boolean merges = valid && !pendingRequest.isCompletedExceptionally();
        List<Span> changed = new ArrayList<>();
        if (merges && plan.residualInModel()) {
            ScratchBlock.Pass next = (block, from, count) -> z.each(
                    from,
                    from + count,
                    (array, first, some, at) -> precision.round(kernels, array, first, block, at - from, some));
            held.values().forEach(each -> changed.add(writeChange(each, next)));
        } else if (merges) {
            changed.add(writeChange(
                    new Held(Span.all(dimension), null),
                    (block, from, count) -> precision.read(x, from, block, count)));
        }
        invalidate();
        reported = plan.residualInModel() ? fragments.spans(round) : List.of(Span.all(dimension));
        return Map.of(
                "vector", file.toString(),
                "merge", merges,
                "residual", plan.residualInModel(),
                "changed", joined(changed),
                "report", joined(reported),
                "fragments", plan.residualInModel() ? fragments.period(round) : 1);
    }

    /** Replaces the held values by the values that {@code next} gives the block, minus the held ones. */
    private Span writeChange(Held before, ScratchBlock.Pass next) {
        int first = before.span.from();
        ScratchBlock.inParallel(before.span.length(), (block, from, count) -> {
            next.over(block, first + from, count);
            if (before.detached == null) {
                precision.subtract(memory, first + from, block, count);
            } else {
                precision.subtract(before.detached, from, block, count);
            }
            precision.put(memory, first + from, block, count);
        });
        return before.span;
    }

    /** Ascending spans as pairs of bounds. Neighbours become one pair. */
    private static List<int[]> joined(List<Span> spans) {
        List<int[]> pairs = new ArrayList<>();
        for (Span span : spans) {
            if (!pairs.isEmpty() && pairs.get(pairs.size() - 1)[1] == span.from()) {
                pairs.get(pairs.size() - 1)[1] = span.to();
            } else if (!span.isEmpty()) {
                pairs.add(new int[] {span.from(), span.to()});
            }
        }
        return pairs;
    }

    /**
     * Writes x − y to {@code into}, whose first coordinate is {@code offset}. Coordinates that the loop has not reported stay as they are.
     *
     * @return the first coordinate that is not finite; −1 for none
     */
    int displacement(Parameters x, int offset, double[] into) {
        for (Span each : reported) {
            Span span = each.and(new Span(offset, offset + into.length));
            AtomicBoolean finite = new AtomicBoolean(true);
            ScratchBlock.inParallel(span.length(), (block, from, count) -> {
                if (plan.merges()) {
                    precision.read(x, span.from() + from, block, count);
                    precision.subtract(memory, span.from() + from, block, count);
                } else {
                    precision.get(memory, span.from() + from, block, count);
                }
                if (!precision.widen(kernels, block, count, into, span.from() - offset + from)) {
                    finite.set(false);
                }
            });
            for (int j = span.from(); !finite.get(); j++) {
                if (!Double.isFinite(into[j - offset])) {
                    return j;
                }
            }
        }
        return -1;
    }

    /** As {@link laconic.node.Gradients#beforeChange}. Without fragments whole ranges are held, as the checkpoint's format needs it. */
    void beforeChange(int offset, double[] z, Span span, Payload counted) {
        Span wanted = (plan.fragments() == 0 ? Span.all(z.length) : span).shifted(offset);
        for (int from = wanted.from(); valid && from < wanted.to(); ) {
            Map.Entry<Integer, Held> before = held.floorEntry(from);
            if (before != null && before.getValue().span.to() > from) {
                from = before.getValue().span.to();
            } else {
                Integer next = held.higherKey(from);
                Span gap = new Span(from, next == null ? wanted.to() : Math.min(next, wanted.to()));
                hold(gap, offset, z, counted);
                from = gap.to();
            }
        }
    }

    private void hold(Span span, int offset, double[] z, Payload counted) {
        Numbers detached = pendingRequest.isDone() ? null : Numbers.zeros(span.length(), precision);
        held.put(span.from(), new Held(span, detached));
        boolean byParts = counted != null && counted.hasParts();
        double[] rest = counted == null || byParts ? z : z.clone();
        if (rest != z) {
            counted.addTo(rest, -1);
        }
        int first = span.from() - offset;
        ScratchBlock.inParallel(span.length(), (block, from, count) -> {
            System.arraycopy(rest, first + from, block.wide, 0, count);
            if (byParts) {
                counted.addTo(block.wide, 0, -1, first + from, first + from + count);
            }
            precision.round(kernels, block, count);
            if (detached == null) {
                precision.put(memory, span.from() + from, block, count);
            } else {
                precision.put(detached, from, block, count);
            }
        });
    }

    /** Writes what the next merge needs to a checkpoint, unless the loop is ahead of the checkpoint. */
    void save(StateWriter out) {
        boolean whole =
                valid && pendingRequest.isDone() && held.values().stream().allMatch(it -> it.detached == null);
        out.flag(whole);
        if (!whole) {
            return;
        }
        out.count(held.size());
        for (Held each : held.values()) {
            out.count(each.span.from());
            if (plan.fragments() != 0) {
                out.count(each.span.to());
            }
        }
        for (Span piece : storedPieces()) {
            out.vector(piece.length(), () -> {
                double[] exact = new double[piece.length()];
                memory.from(piece.from(), precision).read(0, exact.length, exact, 0);
                return exact;
            });
        }
    }

    void load(StateReader in) throws DecodeException {
        invalidate();
        valid = in.flag();
        if (!valid) {
            return;
        }
        for (int left = in.length(1); left > 0; left--) {
            int from = in.size();
            if (from >= dimension) {
                throw new DecodeException("coordinate " + from + " of " + dimension);
            }
            // Without fragments the ranges of a slice are held together, so the first of them stands for all.
            int to = plan.fragments() != 0 ? in.size() : fragments.bounds()[fragments.sliceOf(from) + 1];
            if (held.isEmpty() || held.lastEntry().getValue().span.to() <= from) {
                held.put(from, new Held(new Span(from, to), null));
            }
        }
        for (Span piece : storedPieces()) {
            double[] exact = new double[piece.length()];
            in.vector(exact);
            ScratchBlock.each(0, exact.length, (block, from, count) -> {
                System.arraycopy(exact, from, block.wide, 0, count);
                precision.round(kernels, block, count);
                precision.put(memory(), piece.from() + from, block, count);
            });
        }
    }

    private List<Span> storedPieces() {
        List<Span> spans = plan.fragments() != 0 && plan.residualInModel()
                ? held.values().stream().map(Held::span).toList()
                : List.of(Span.all(dimension));
        List<Span> pieces = new ArrayList<>();
        for (Span span : spans) {
            for (long from = span.from(); from < span.to(); from += CHECKPOINT_PIECE) {
                pieces.add(new Span((int) from, (int) Math.min(span.to(), from + CHECKPOINT_PIECE)));
            }
        }
        return pieces;
    }

    /** Removes the file. Its memory is free when both ends have dropped their mappings. */
    synchronized void discard() {
        if (memory != null) {
            try {
                memory.close();
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
