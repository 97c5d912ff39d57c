package laconic.script.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import laconic.compress.Fragments;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.FloatProductKernels;
import laconic.math.Kernels;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.node.DeclinedException;
import laconic.script.choice.LocalStepPlan;
import laconic.script.vector.BitsFile;
import laconic.script.vector.Numbers;
import laconic.script.vector.Parameters;
import laconic.script.vector.PayloadSum;
import laconic.script.vector.Precision;
import laconic.script.vector.ScratchBlock;
import laconic.script.vector.Window;
import laconic.store.TemporaryFolder;

/**
 * The vector through which a training loop reports to its worker, and gets the server's answer. {@code exchange.py} is the
 * other end. Each request for steps names the spans that the loop adds to its model, and the spans that it reports after the steps.
 * Only these spans are in shared memory, in a {@link Window}. A GPU gets signs through a {@link BitsFile} instead.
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
public final class LoopVector {

    /** The length of the pieces in a checkpoint. */
    private static final int CHECKPOINT_PIECE = 1 << 20;

    /**
     * A span for which x − c is held, until x′ is known.
     *
     * @param detached the values, if the loop owned the vector when they had to be written; else null, and the vector has them
     */
    private record Held(ModelSpan span, Numbers detached) {}

    private final long dimension;
    private final Precision precision;
    private final LocalStepPlan plan;
    private final Fragments fragments;
    private final Path besideProcess;
    private final Kernels kernels;

    /** The held spans by their first coordinates. They do not overlap. */
    private final TreeMap<Long, Held> held = new TreeMap<>();

    /** With the automatic settings these take the place of {@link #held}, while only messages change the model. The keys are the ranges' offsets. */
    private final TreeMap<Long, PayloadSum> sums = new TreeMap<>();

    /** The coordinates of the next report; null for those of its own round. */
    private List<ModelSpan> served;

    private List<ModelSpan> reported = List.of();
    private Window window;
    private BitsFile bits;
    private boolean sendsBits;
    private boolean isInMemory = true;

    /** Whether the loop's model continues from the worker's last step. If not, the loop loads the whole model. */
    private boolean valid;

    private CompletableFuture<?> pendingRequest = CompletableFuture.completedFuture(null);

    /** @param besideProcess the only folder that an attached process is known to share; null for a child process */
    public LoopVector(
            long dimension, Precision precision, LocalStepPlan plan, Fragments fragments, Path besideProcess) {
        this.precision = precision;
        this.dimension = dimension;
        this.plan = plan;
        this.fragments = fragments;
        this.besideProcess = besideProcess;
        kernels = Kernels.of(dimension);
    }

    /** Whether the loop gets sums of signs through a {@link BitsFile}, and expands them itself. That pays on a GPU. */
    LoopVector sendingBits(boolean whether) {
        sendsBits = whether;
        return this;
    }

    /** Whether the window may take shared memory. Else it is a file on the disk. */
    LoopVector inMemory(boolean whether) {
        isInMemory = whether;
        return this;
    }

    /** The first call creates the window's file. */
    private synchronized Window window() throws IOException {
        if (window == null) {
            Path folder = besideProcess != null || isInMemory ? besideProcess : TemporaryFolder.onDisk();
            window = new Window(folder, dimension, precision);
        }
        return window;
    }

    private List<Window.Placed> place(ModelSpan span) {
        try {
            return window().place(span);
        } catch (IOException e) {
            throw noRoom(e);
        }
    }

    private void clearWindow() {
        try {
            window().clear();
        } catch (IOException e) {
            throw noRoom(e);
        }
    }

    private DeclinedException noRoom(IOException e) {
        long megabytes = precision.bytes() * dimension >> 20;
        return new DeclinedException("the temporary folder needs room for " + megabytes + " MB: " + e.getMessage());
    }

    /** Work on {@code count} coordinates from {@code from} on, which {@code numbers} has from {@code at} on. */
    private interface Pass {
        void over(ScratchBlock block, long from, int count, Numbers numbers, long at);
    }

    private void inWindow(ModelSpan span, Pass pass) {
        place(span).forEach(each -> run(each.span(), window.memory(), each.at(), pass));
    }

    private static void run(ModelSpan span, Numbers numbers, long at, Pass pass) {
        ScratchBlock.inParallel(
                span.length(), (block, done, count) -> pass.over(block, span.from() + done, count, numbers, at + done));
    }

    /** The last request for steps. The next request must wait for its reply. */
    CompletableFuture<?> pendingRequest() {
        return pendingRequest;
    }

    /** Records that the request from {@link #prepare} was sent. */
    public void onRequestSent(CompletableFuture<?> answer) {
        pendingRequest = answer;
        valid = plan.merges();
    }

    /** Makes the loop load the next model whole, as when the worker has lost its state. */
    void invalidate() {
        valid = false;
        held.clear();
        sums.clear();
    }

    /** As {@link laconic.node.Gradients#serve}, for the next {@link #prepare}. */
    List<ModelSpan> serve(long round, boolean thisRound, boolean nextRound) {
        List<ModelSpan> own = thisRound ? fragments.spans(round) : List.of();
        List<ModelSpan> next = nextRound ? fragments.spans(round + 1) : List.of();
        served = ModelSpan.union(Stream.concat(own.stream(), next.stream()).toList());
        return next;
    }

    /** Writes the change that the loop must add, and returns the fields of a round's request. x is the round's model, and z is x − x⁰. */
    public Map<String, Object> prepare(long round, Parameters x, Ranges z) {
        boolean merges = valid && !pendingRequest.isCompletedExceptionally();
        List<ModelSpan> changed = new ArrayList<>();
        if (merges && plan.residualInModel()) {
            for (PayloadSum sum : sums.values()) {
                if (!sendsBits || !bits().offer(sum)) {
                    inWindow(sum.span(), writing(sum.values()));
                    changed.add(sum.span());
                }
            }
            held.values().forEach(each -> changed.add(writeChange(each, Parameters.of(z))));
        } else if (merges) {
            changed.add(writeChange(new Held(ModelSpan.all(dimension), null), x));
        }
        List<long[]> toMerge = described(changed);
        invalidate();
        clearWindow(); // The loop merges before it reports.
        reported = plan.residualInModel()
                ? Objects.requireNonNullElseGet(served, () -> fragments.spans(round))
                : List.of(ModelSpan.all(dimension));
        return Map.ofEntries(
                Map.entry("vector", window.path().toString()),
                Map.entry("merge", merges),
                Map.entry("residual", plan.residualInModel()),
                Map.entry("changed", toMerge),
                Map.entry("bits", writeBits()),
                Map.entry("report", described(reported)),
                Map.entry("fragments", plan.residualInModel() ? fragments.period(round) : 1));
    }

    /** The first call creates the file, beside the window. */
    private synchronized BitsFile bits() {
        try {
            bits = bits == null ? new BitsFile(window().path().getParent()) : bits;
            return bits;
        } catch (IOException e) {
            throw noRoom(e);
        }
    }

    private Map<String, Object> writeBits() {
        try {
            return bits == null ? Map.of() : bits.write();
        } catch (IOException e) {
            throw noRoom(e);
        }
    }

    private Pass writing(Parameters values) {
        return (block, from, count, numbers, at) -> {
            precision.read(values, from, block, count);
            precision.put(numbers, at, block, count);
        };
    }

    /** Replaces the held values by those of {@code next}, minus the held ones. */
    private ModelSpan writeChange(Held before, Parameters next) {
        inWindow(before.span, (block, from, count, memory, at) -> {
            precision.read(next, from, block, count);
            if (before.detached == null) {
                precision.subtract(memory, at, block, count);
            } else {
                precision.subtract(before.detached, from - before.span.from(), block, count);
            }
            precision.put(memory, at, block, count);
        });
        return before.span;
    }

    /** Ascending spans, each as its two bounds and its index in the window. Neighbours become one. */
    private List<long[]> described(List<ModelSpan> spans) {
        List<long[]> triples = new ArrayList<>();
        spans.stream().flatMap(span -> place(span).stream()).forEach(each -> {
            long[] last = triples.isEmpty() ? null : triples.getLast();
            if (last != null && last[1] == each.span().from() && last[2] + last[1] - last[0] == each.at()) {
                last[1] = each.span().to();
            } else {
                triples.add(new long[] {each.span().from(), each.span().to(), each.at()});
            }
        });
        return triples;
    }

    /**
     * Writes x − y to {@code into}, whose first coordinate is {@code offset}. Coordinates that the loop has not reported stay as they are.
     *
     * @return the first coordinate that is not finite; −1 for none
     */
    public long displacement(Parameters x, long offset, double[] into) {
        for (ModelSpan each : reported) {
            ModelSpan span = each.and(new ModelSpan(offset, offset + into.length));
            AtomicBoolean finite = new AtomicBoolean(true);
            inWindow(span, (block, from, count, memory, at) -> {
                readDisplacement(x, block, from, count, memory, at);
                if (!precision.widen(kernels, block, count, into, (int) (from - offset))) {
                    finite.set(false);
                }
            });
            for (long j = span.from(); !finite.get(); j++) {
                if (!Double.isFinite(into[(int) (j - offset)])) {
                    return j;
                }
            }
        }
        return -1;
    }

    /**
     * The same in float32, for a loop that merges. {@code length} coordinates go to {@code into} from {@code to} on, with zeros for those
     * that the loop has not reported. Several threads may read at once.
     */
    public long displacement(Parameters x, long first, int length, float[] into, int to) {
        FloatProductKernels floats = FloatProductKernels.of(dimension);
        Pass subtract = (block, from, count, memory, at) -> {
            int index = to + (int) (from - first);
            if (precision == Precision.FLOAT32) {
                x.read(from, count, into, index);
                precision.get(memory, at, block, count);
                floats.add(-1, block.narrow, 0, count, into, index);
            } else {
                readDisplacement(x, block, from, count, memory, at);
                kernels.narrow(block.wide, 0, count, into, index);
            }
        };
        int done = 0;
        for (ModelSpan each : reported) {
            ModelSpan span = each.and(new ModelSpan(first, first + length));
            if (!span.isEmpty()) {
                Arrays.fill(into, to + done, to + (int) (span.from() - first), 0);
                inWindow(span, subtract);
                done = (int) (span.to() - first);
            }
        }
        Arrays.fill(into, to + done, to + length, 0);
        boolean isFinite = Float.isFinite(floats.energy(into, to, length));
        for (int j = 0; !isFinite && j < length; j++) {
            if (!Float.isFinite(into[to + j])) {
                return first + j;
            }
        }
        return -1;
    }

    private void readDisplacement(Parameters x, ScratchBlock block, long from, int count, Numbers memory, long at) {
        if (plan.merges()) {
            precision.read(x, from, block, count);
            precision.subtract(memory, at, block, count);
        } else {
            precision.get(memory, at, block, count);
        }
    }

    /** As {@link laconic.node.Gradients#beforeChange}. Without fragments whole ranges are held, as the checkpoint's format needs it. */
    public void beforeChange(long offset, StateVector z, Span span, Payload counted) {
        ModelSpan wanted = (plan.fragments() == 0 ? Span.all(z.length()) : span).inModel(offset);
        if (wanted.isEmpty() || counted != null && !sums.containsKey(offset) && addsToSum(offset, z, counted, 1)) {
            return;
        }
        holdSums();
        for (long from = wanted.from(); valid && from < wanted.to(); ) {
            Map.Entry<Long, Held> before = held.floorEntry(from);
            if (before != null && before.getValue().span.to() > from) {
                from = before.getValue().span.to();
            } else {
                Long next = held.higherKey(from);
                ModelSpan gap = new ModelSpan(from, next == null ? wanted.to() : Math.min(next, wanted.to()));
                hold(gap, difference(offset, z, counted));
                from = gap.to();
            }
        }
    }

    /** As {@link laconic.node.Gradients#beforeAdding}. */
    public void beforeAdding(long offset, StateVector z, Payload increment, double rate) {
        if (increment.span().isEmpty() || !addsToSum(offset, z, increment, rate)) {
            beforeChange(offset, z, increment.span(), null);
        }
    }

    /** A sum has other last bits than a difference of models, and a run with fixed settings must keep those. */
    private boolean addsToSum(long offset, StateVector z, Payload payload, double rate) {
        boolean isAutomatic = plan.steps() == LocalStepPlan.AUTO && plan.fragments() != 0;
        boolean adds = isAutomatic && valid && held.isEmpty() && z.isPacked() && precision == Precision.FLOAT32;
        if (adds) {
            sums.computeIfAbsent(offset, absent -> new PayloadSum(offset, z)).add(payload, rate);
        }
        return adds;
    }

    private void holdSums() {
        sums.values().forEach(sum -> hold(sum.span(), writing(sum.modelWithout())));
        sums.clear();
    }

    /** The pass that writes z − c. */
    private Pass difference(long offset, StateVector z, Payload counted) {
        boolean byParts = counted != null && counted.hasParts();
        StateVector rest = counted == null || byParts ? z : StateVector.of(z.copy());
        if (rest != z) {
            counted.addTo(rest.doubles(), -1);
        }
        return (block, from, count, numbers, at) -> {
            int first = (int) (from - offset);
            if (byParts && z.isPacked() && precision == Precision.FLOAT32) {
                z.read(first, count, block.narrow, 0);
                counted.addTo(block.narrow, 0, -1, first, first + count);
            } else {
                rest.read(first, count, block.wide, 0);
                if (byParts) {
                    counted.addTo(block.wide, 0, -1, first, first + count);
                }
                precision.round(kernels, block, count);
            }
            precision.put(numbers, at, block, count);
        };
    }

    private void hold(ModelSpan span, Pass pass) {
        Numbers detached = pendingRequest.isDone() ? null : Numbers.zeros(span.length(), precision);
        held.put(span.from(), new Held(span, detached));
        if (detached == null) {
            inWindow(span, pass);
        } else {
            run(span, detached, 0, pass);
        }
    }

    /** Writes what the next merge needs to a checkpoint, unless the loop is ahead of the checkpoint. */
    void save(StateWriter out) {
        holdSums();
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
        for (ModelSpan piece : storedPieces()) {
            int length = (int) piece.length();
            out.vector(length, () -> {
                double[] exact = new double[length];
                inWindow(
                        piece,
                        (block, from, count, memory, at) ->
                                memory.from(at, precision).read(0, count, exact, (int) (from - piece.from())));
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
            long from = in.count();
            if (from >= dimension) {
                throw new DecodeException("coordinate " + from + " of " + dimension);
            }
            // Without fragments the ranges of a slice are held together, so the first of them stands for all.
            long to = plan.fragments() != 0 ? in.count() : fragments.bounds()[fragments.sliceOf(from) + 1];
            if (held.isEmpty() || held.lastEntry().getValue().span.to() <= from) {
                held.put(from, new Held(new ModelSpan(from, to), null));
            }
        }
        for (ModelSpan piece : storedPieces()) {
            double[] exact = new double[(int) piece.length()];
            in.vector(exact);
            inWindow(piece, (block, from, count, memory, at) -> {
                System.arraycopy(exact, (int) (from - piece.from()), block.wide, 0, count);
                precision.round(kernels, block, count);
                precision.put(memory, at, block, count);
            });
        }
    }

    private List<ModelSpan> storedPieces() {
        List<ModelSpan> spans = plan.fragments() != 0 && plan.residualInModel()
                ? held.values().stream().map(Held::span).toList()
                : List.of(ModelSpan.all(dimension));
        return spans.stream()
                .flatMap(span -> span.pieces(CHECKPOINT_PIECE).stream())
                .toList();
    }

    public synchronized void discard() {
        if (window != null) {
            try {
                window.discard();
                if (bits != null) {
                    bits.discard();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
