package laconic.script.process;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.process.Timeouts;
import laconic.script.channel.JsonChannel;
import laconic.script.message.LoopRequest;
import laconic.script.message.LoopRequest.Buffers.Which;
import laconic.script.message.RemoteCalls;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;
import laconic.script.worker.BufferMean;
import laconic.script.worker.Peers;
import laconic.store.LargeModel;

/** Moves whole models to and from a training loop: the initial one, the final one, and the file of the newest one. */
final class WholeModels {

    /** How long an export waits for a worker that is between two rounds. It may be writing a checkpoint, which takes more time. */
    private static final long NEXT_ROUND_NANOS = Timeouts.current().reply().toNanos();

    /** Rounds with a deadline do not wait for a copy of the model, and may overwrite each attempt. */
    private static final int COPIES_MAX = 10;

    /** A report is held back one more second for so many parameters. */
    private static final int PARAMETERS_A_SECOND = 1_000_000;

    /** A round's model, which the worker may overwrite. {@code replaced} completes when the next round begins. */
    private record Newest(long round, Parameters x, CompletableFuture<Void> replaced) {}

    private final ModelProcesses machine;
    private final LoopProcess process;
    private final Peers peers;
    private final BooleanSupplier isAwaited;
    private final long dimension;
    private final Precision precision;
    private volatile Newest newest;
    private volatile CompletableFuture<?> copying = CompletableFuture.completedFuture(null);

    /** The final model, or until then the last evaluated one. */
    volatile Parameters last;

    /** Holds the file of the last evaluation, while the hub may still fetch it. */
    volatile AtomicReference<CompletableFuture<Chunks>> evaluatedFile = new AtomicReference<>();

    /** @param isAwaited whether the rounds wait for this worker's report, and its script is there to give one */
    WholeModels(ModelProcesses machine, LoopProcess process, Peers peers, BooleanSupplier isAwaited) {
        this.isAwaited = isAwaited;
        this.machine = machine;
        this.process = process;
        this.peers = peers;
        dimension = machine.begun().join().dimension();
        precision = machine.begun().join().precision();
    }

    void onRound(long round, Parameters x) {
        Newest before = newest;
        newest = new Newest(round, x, new CompletableFuture<>());
        if (before != null) {
            before.replaced.complete(null);
        }
    }

    /** The loop's last round; null before its first. */
    Long round() {
        return newest == null ? null : newest.round;
    }

    /** Fetches the run's initial model from the first worker that has it; null if none has. */
    CompletableFuture<StoredVector> fetchStart(StoredStart disk) {
        return peers.first(0, worker -> fetch(worker, new LoopRequest.Start(), disk.create(dimension, precision)));
    }

    private CompletableFuture<StoredVector> fetch(int node, LoopRequest<LoopRequest.Bulk> request) {
        return fetch(node, request, new StoredVector(dimension, machine.range(), precision));
    }

    private CompletableFuture<StoredVector> fetch(
            int node, LoopRequest<LoopRequest.Bulk> request, StoredVector vector) {
        return peers.node()
                .map(calls -> calls.call(node, request, vector::append))
                .orElse(CompletableFuture.completedFuture(null))
                .thenApply(whole -> whole == null ? null : vector);
    }

    /** As {@link TrainingLoop#takeFinalModel}. */
    CompletableFuture<Boolean> takeFinal(Ranges replica) {
        LoopRequest.FinalModel request = new LoopRequest.FinalModel(precision == Precision.FLOAT64);
        CompletableFuture<Parameters> model = replica != null
                ? CompletableFuture.completedFuture(machine.runStart().plus(replica))
                : fetch(machine.workers(), request)
                        .thenCompose(z -> z == null
                                ? peers.first(0, worker -> fetch(worker, request))
                                : CompletableFuture.completedFuture(z))
                        .thenApply(z -> z == null ? null : machine.runStart().plus(z.values()));
        return model.thenAccept(x -> last = x).thenApply(taken -> last != null);
    }

    /** Sends the script the final model, and completes when it has exited. */
    CompletableFuture<Void> release(long rounds, Supplier<Map<String, Object>> fields) {
        evaluatedFile.set(CompletableFuture.failedFuture(new IllegalStateException("the run is over")));
        return buffers(rounds, "export").thenCompose(buffers -> process.release(last, buffers, fields));
    }

    /** Ends the script if no hub does, with the last evaluated model, or else with that of the last round. */
    CompletableFuture<Void> releaseWithoutHub() {
        return peers.node().isPresent() || last == null && newest == null
                ? CompletableFuture.completedFuture(null)
                : process.release(last == null ? newest.x : last, JsonChannel.NO_BYTES, Map::of);
    }

    /** Exports the model with which this worker began its last round; null unless that round is later than {@code after}. */
    CompletableFuture<Report.ModelFile> newestModel(long after) {
        Newest it = newest;
        if (it == null || it.round <= after) {
            return CompletableFuture.completedFuture(null);
        }
        return exportIntact(it, intact -> export(intact.round, intact.x)).exceptionally(e -> null);
    }

    /** The file of {@link TrainingLoop#currentModel}. A script that cannot write it leaves it empty. */
    CompletableFuture<Chunks> currentModel() {
        Newest it = newest;
        if (it == null) {
            return CompletableFuture.completedFuture(null);
        }
        return exportIntact(
                        it,
                        intact -> ScriptEvaluator.exportModel(
                                RemoteCalls.PIECE / Float.BYTES,
                                request -> buffers(intact.round, "export")
                                        .thenCompose(mean -> process.askOptional(
                                                new ScriptRequest.WithBuffers(request, mean), intact.x))))
                .handle((file, e) -> file == null || file.length() == 0 ? null : file);
    }

    /**
     * The script reads a large model from the worker itself, and the round waits meanwhile. A round that would not wait could overwrite each
     * attempt, so the script then reads a copy, which is quicker to make.
     */
    private <T> CompletableFuture<T> exportIntact(Newest it, Function<Newest, CompletableFuture<T>> export) {
        return (long) Float.BYTES * dimension >= LargeModel.BYTES_MIN && isAwaited.getAsBoolean()
                ? holdingReport(it, export)
                : holdingReport(it, each -> CompletableFuture.supplyAsync(() -> copy(each), LoopProcesses.THREADS))
                        .thenCompose(export);
    }

    private <T> CompletableFuture<T> holdingReport(Newest it, Function<Newest, CompletableFuture<T>> read) {
        long seconds = Timeouts.current().modelFile().toSeconds() + dimension / PARAMETERS_A_SECOND;
        CompletableFuture<Void> hold = new CompletableFuture<Void>().completeOnTimeout(null, seconds, TimeUnit.SECONDS);
        copying = CompletableFuture.allOf(copying, hold);
        return readIntact(it, read, 1).whenComplete((result, e) -> hold.complete(null));
    }

    /** Reads a round's model, or the next round's if the worker overwrites it. */
    private <T> CompletableFuture<T> readIntact(Newest it, Function<Newest, CompletableFuture<T>> read, int attempt) {
        if (attempt > COPIES_MAX) {
            return CompletableFuture.failedFuture(new IllegalStateException("the rounds outrun each copy"));
        }
        CompletableFuture<T> reading = it.x.isOverwritten() ? CompletableFuture.completedFuture(null) : read.apply(it);
        return reading.thenCompose(result -> it.x.isOverwritten()
                ? it.replaced
                        .copy()
                        .orTimeout(NEXT_ROUND_NANOS + Plan.nanosFor(dimension), TimeUnit.NANOSECONDS)
                        .thenCompose(next -> readIntact(newest, read, attempt + 1))
                : CompletableFuture.completedFuture(result));
    }

    private Newest copy(Newest it) {
        StoredVector file = new StoredVector(dimension, machine.range(), precision);
        for (long from = 0; from < dimension && !it.x.isOverwritten(); from += VectorTransfer.BLOCK) {
            file.append(precision.encode(it.x, from, (int) Math.min(VectorTransfer.BLOCK, dimension - from)));
        }
        return new Newest(it.round, file.values(), null);
    }

    /** Holds back the loop's report of a round while that round's model is read. Else no reading of a large model would ever be whole. */
    <T> CompletableFuture<T> afterCopy(CompletableFuture<T> report, Parameters x) {
        CompletableFuture<T> held =
                report.thenCompose(value -> x.isOverwritten() ? report : copying.thenCompose(copied -> report));
        held.whenComplete((value, e) -> report.cancel(false));
        return held;
    }

    /** Exports x as the model after {@code round} rounds; null if the script cannot write the file. */
    CompletableFuture<Report.ModelFile> export(long round, Parameters x) {
        return ScriptEvaluator.exportModel(RemoteCalls.PIECE / Float.BYTES, request -> ask(request, round, x))
                .handle((file, e) -> file == null ? null : new Report.ModelFile(round, file));
    }

    /** Evaluates or exports x, with the workers' mean buffers after so many rounds. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest request, long round, Parameters x) {
        return buffers(round, request instanceof ScriptRequest.Export ? "export" : "look")
                .thenCompose(mean -> process.ask(new ScriptRequest.WithBuffers(request, mean), x));
    }

    /** Loops do not publish large buffers in every round. If a request needs these, they are fetched from the scripts. */
    private CompletableFuture<byte[]> buffers(long round, String request) {
        return peers.mean(round, Which.PUBLISHED)
                .thenCompose(mean -> BufferMean.lacksTensorsFor(request, mean)
                        ? peers.mean(round, Which.WHOLE)
                                .thenApply(whole -> whole == null || whole.length == 0 ? mean : whole)
                        : CompletableFuture.completedFuture(mean));
    }
}
