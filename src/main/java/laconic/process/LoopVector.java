package laconic.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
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
import laconic.math.Float32Summary;
import laconic.math.Kernels;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.node.DeclinedException;
import laconic.process.vector.Parameters;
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
     * @param detached has the values if the loop owned the vector when they were due; else null, and the vector has them
     */
    private record Held(Span span, float[] detached) {}

    private final int dimension;
    private final LocalStepPlan plan;
    private final Fragments fragments;
    private final Path besideProcess;
    private final Kernels kernels;

    /** By their first coordinates. They do not overlap. */
    private final TreeMap<Integer, Held> held = new TreeMap<>();

    private List<Span> reported = List.of();
    private Path file;
    private SharedMemory memory;

    /** Whether the loop's model continues from the worker's last step. If not, the loop loads the whole model. */
    private boolean valid;

    private CompletableFuture<?> pendingRequest = CompletableFuture.completedFuture(null);

    /** @param besideProcess the only folder that an attached process is known to share; null for a child process */
    LoopVector(int dimension, LocalStepPlan plan, Fragments fragments, Path besideProcess) {
        this.dimension = dimension;
        this.plan = plan;
        this.fragments = fragments;
        this.besideProcess = besideProcess;
        kernels = Kernels.of(dimension);
    }

    private SharedMemory memory() {
        if (memory == null) {
            long bytes = (long) Float.BYTES * dimension;
            try {
                file = Files.createTempFile(folder(bytes), "laconic-vector-", "");
                try (OutputStream zeros =
                        Files.newOutputStream(file)) { // A full disk must fail here, and not in the mapping.
                    byte[] block = new byte[Float.BYTES * VectorTransfer.BLOCK];
                    for (long left = bytes; left > 0; left -= block.length) {
                        zeros.write(block, 0, (int) Math.min(left, block.length));
                    }
                }
                memory = new SharedMemory(file, dimension);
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
            held.values()
                    .forEach(each -> changed.add(writeChange(each, (block, from, count) -> {
                        z.each(
                                from,
                                from + count,
                                (array, first, some, at) ->
                                        System.arraycopy(array, first, block.wide, at - from, some));
                        block.round(kernels, count);
                    })));
        } else if (merges) {
            changed.add(writeChange(
                    new Held(Span.all(dimension), null), (block, from, count) -> read(x, from, count, block)));
        }
        invalidate();
        reported = plan.residualInModel() ? fragments.spans(round) : List.of(Span.all(dimension));
        return Map.of(
                "vector", file.toString(),
                "merge", merges,
                "residual", plan.residualInModel(),
                "changed", joined(changed),
                "report", joined(reported),
                "fragments", plan.residualInModel() ? fragments.count().applyAsInt(round) : 1);
    }

    /** Replaces the held values by what {@code next} writes to {@code narrow}, minus these values. */
    private Span writeChange(Held before, ScratchBlock.Pass next) {
        int first = before.span.from();
        ScratchBlock.inParallel(before.span.length(), (block, from, count) -> {
            next.over(block, first + from, count);
            if (before.detached == null) {
                memory.get(first + from, block.other, 0, count);
            } else {
                System.arraycopy(before.detached, from, block.other, 0, count);
            }
            block.subtractOther(count);
            memory.put(first + from, block.narrow, 0, count);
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

    /** Reads x into {@code narrow} through {@code other}, because reading may itself use the block's other two arrays. */
    private static void read(Parameters x, int from, int count, ScratchBlock block) {
        x.read(from, count, block.other, 0);
        System.arraycopy(block.other, 0, block.narrow, 0, count);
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
                    read(x, span.from() + from, count, block);
                    memory.get(span.from() + from, block.other, 0, count);
                    block.subtractOther(count);
                } else {
                    memory.get(span.from() + from, block.narrow, 0, count);
                }
                if (!new Float32Summary(kernels.widen(block.narrow, block.wide, 0, count)).finite()) {
                    finite.set(false);
                }
                System.arraycopy(block.wide, 0, into, span.from() - offset + from, count);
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
        float[] detached = pendingRequest.isDone() ? null : new float[span.length()];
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
            block.round(kernels, count);
            if (detached == null) {
                memory.put(span.from() + from, block.narrow, 0, count);
            } else {
                System.arraycopy(block.narrow, 0, detached, from, count);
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
                float[] numbers = new float[piece.length()];
                memory.get(piece.from(), numbers, 0, numbers.length);
                double[] exact = new double[numbers.length];
                Arrays.setAll(exact, j -> numbers[j]);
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
            float[] numbers = new float[exact.length];
            kernels.narrow(numbers, exact, numbers, 0, exact.length);
            memory().put(piece.from(), numbers, 0, numbers.length);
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
    void discard() {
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
