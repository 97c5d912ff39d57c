package laconic.script.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import laconic.node.Node;
import laconic.node.Plan;
import laconic.node.WorkerDisk;
import laconic.process.Timeouts;
import laconic.process.Work;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.worker.LoopCheckpoints;
import laconic.store.CheckpointFolders;
import laconic.store.RunRecord;

/**
 * One worker's checkpoint when a run ends early. If the rounds go on, all workers write the round that the first machine has requested, and
 * the continued run moves no model. Otherwise this worker writes the model that it holds, and needs no other machine.
 */
final class StopCheckpoint {

    /**
     * Where a worker's checkpoints go.
     *
     * @param folder of the run; empty if nothing is stored
     * @param folders empty outside {@code laconic join}
     */
    record Disk(String machine, Optional<Path> folder, Optional<CheckpointFolders> folders, long modelBytes) {

        /** Begins an error. */
        String place() {
            return machine + ": " + folder.map(each -> each + ": ").orElse("");
        }
    }

    private static final String NOT_STORED = "LACONIC_STATE is empty";

    /** The rounds go on until the machines are dismissed. For so long, and for the time of the model file, no regular checkpoint replaces that of the stop. */
    private static final Duration STAYS = Duration.ofSeconds(30);

    /** For each byte of the model a probe writes three, at 40 MB/s. */
    private static final long PROBE_NANOS_PER_BYTE = 75;

    private final LoopCheckpoints checkpoints;
    private final LongFunction<CompletableFuture<Void>> saveState;
    private volatile Disk disk = new Disk("this machine", Optional.empty(), Optional.empty(), 0);
    private volatile LoopRequest.Checkpoint request;
    private volatile long requestedNanos;

    /** Null unless the last request has become the run's checkpoint. */
    private volatile LoopRequest.StopAt agreed;

    /** Whether the others have written the checkpoint of a stop, and this worker's script has been in no round since. */
    private volatile boolean hasMissedStop;

    private volatile long agreedNanos;
    private volatile long wantedRound;

    /** Why the script could not save its state at the last attempt; null if it could. */
    private volatile String stateError;

    private volatile long keptRound;
    private CompletableFuture<KeptAtStop> result;

    /** @param saveState makes the script save its state beside the model of a round */
    StopCheckpoint(LoopCheckpoints checkpoints, LongFunction<CompletableFuture<Void>> saveState) {
        this.checkpoints = checkpoints;
        this.saveState = saveState;
    }

    void storeIn(Disk next) {
        disk = next;
    }

    /** The fields of a request that tell the script where the last model has gone. */
    Map<String, Object> place() {
        return disk.folders.filter(CheckpointFolders::isInSpare).isPresent() ? Map.of("in_spare", true) : Map.of();
    }

    void onStateSaved() {
        disk.folders.ifPresent(CheckpointFolders::onStateSaved);
    }

    void onStateFailed(String error) {
        stateError = error;
        disk.folders.ifPresent(CheckpointFolders::onStateFailed);
    }

    CompletableFuture<LoopRequest.Saved> request(LoopRequest.Checkpoint next) {
        if (disk.folder.isEmpty()) {
            return CompletableFuture.completedFuture(new LoopRequest.Saved(next.round(), unwritable(NOT_STORED)));
        }
        request = next;
        requestedNanos = System.nanoTime();
        agreed = null;
        return checkpoints.answer(next.round(), disk.place());
    }

    /** As {@link LoopCheckpoints#isWanted}. */
    boolean isWanted(long round) {
        hasMissedStop = false;
        boolean isWanted = checkpoints.isWanted(round);
        if (isWanted && request != null && request.mayRefuse()) {
            disk.folders.ifPresent(CheckpointFolders::avoidSpareOnce);
        }
        wantedRound = isWanted ? round : wantedRound;
        return isWanted;
    }

    /** The disk has not taken the wanted model. */
    void onFailure(String error) {
        checkpoints.onFailure(wantedRound, error);
    }

    /** As {@link LoopRequest.ProbeDisk}. A disk that hangs fails, too. */
    CompletableFuture<LoopRequest.Stopped> probe() {
        Disk now = disk;
        Duration timeout = Timeouts.current().lastTurn().plusNanos(now.modelBytes * PROBE_NANOS_PER_BYTE);
        return CompletableFuture.supplyAsync(
                        () -> now.folder.isEmpty()
                                ? Optional.of(NOT_STORED)
                                : now.folders.flatMap(each -> each.probe(now.modelBytes)),
                        LoopProcesses.THREADS)
                .completeOnTimeout(
                        Optional.of("a write has taken more than " + timeout.toSeconds() + " s"),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS)
                .thenApply(error ->
                        new LoopRequest.Stopped(error.map(this::unwritable).orElse(null)));
    }

    CompletableFuture<Boolean> agree(LoopRequest.StopAt stop) {
        if (checkpoints.newest().round() != stop.round()) {
            return CompletableFuture.completedFuture(false);
        }
        agreedNanos = System.nanoTime();
        agreed = stop;
        return CompletableFuture.supplyAsync(() -> written().isWritten(), LoopProcesses.THREADS);
    }

    /** The others have written the checkpoint of a stop while this worker's script was away. */
    void onMissedStop() {
        hasMissedStop = true;
    }

    void cancel() {
        request = null;
        checkpoints.cancelRequest();
    }

    /** Whether the newest checkpoint is that of a stop, and must stay. */
    boolean isFinal() {
        return agreed != null
                && System.nanoTime() - agreedNanos < STAYS.toNanos() + Plan.nanosFor(disk.modelBytes / Float.BYTES);
    }

    /**
     * Only the first call writes. The result is what is kept; null if the node has no model to keep.
     *
     * @param timeoutNanos of the script's save
     */
    synchronized CompletableFuture<KeptAtStop> write(Node node, long timeoutNanos) {
        if (result == null) {
            result = CompletableFuture.supplyAsync(() -> writeNow(node, timeoutNanos), LoopProcesses.THREADS);
            Work.during("writing the checkpoint", result);
        }
        return result;
    }

    /** The round of the held model that {@link #write} has kept; 0 for none. The worker takes part in no later round. */
    long keptRound() {
        return keptRound;
    }

    /** Completes when the script may be ended. Later calls of {@link #write} write nothing. */
    synchronized CompletableFuture<?> close() {
        result = result == null ? CompletableFuture.completedFuture(null) : result;
        return result.exceptionally(e -> null);
    }

    private KeptAtStop writeNow(Node node, long timeoutNanos) {
        CompletableFuture<LoopCheckpoints.Kept> begun = checkpoints.begun();
        long age = System.nanoTime() - requestedNanos;
        // An old request is of an earlier stop, during which the first machine was killed.
        if (begun != null && age < 2 * timeoutNanos && within(timeoutNanos - age, begun) != null) {
            return written();
        }
        if (checkpoints.mayBePinned()) {
            return new KeptAtStop.Pinned();
        }
        if (hasMissedStop) {
            return null; // The continued run would take this later model, which has no state of a script.
        }
        KeptAtStop kept = writeHeldModel(node, timeoutNanos);
        // After a failure the spare folder gets the checkpoint.
        return kept instanceof KeptAtStop.Unwritable && disk.folders.isPresent() && place().isEmpty()
                ? writeHeldModel(node, timeoutNanos)
                : kept;
    }

    private KeptAtStop writeHeldModel(Node node, long timeoutNanos) {
        try {
            long round = node.keepNewestModel();
            keptRound = round;
            if (round == 0) {
                return null;
            }
            stateError = null;
            if (checkpoints.newest().round() != round) {
                within(timeoutNanos, saveState.apply(round));
            }
            if (checkpoints.newest().round() == round) {
                return written();
            }
            return stateError == null || !place().isEmpty() ? new KeptAtStop.OnlyModel(round) : unwritable(stateError);
        } catch (WorkerDisk.Failure e) {
            return unwritable(e.getMessage());
        }
    }

    private KeptAtStop unwritable(String error) {
        return new KeptAtStop.Unwritable(disk.place() + error);
    }

    /** The record lets the continued run name the same step. */
    private KeptAtStop written() {
        LoopCheckpoints.Kept newest = checkpoints.newest();
        LoopRequest.StopAt stop = agreed;
        long step = stop != null && stop.round() == newest.round() ? stop.step() : newest.step();
        disk.folder
                .filter(any -> disk.folders.isPresent())
                .ifPresent(each -> new RunRecord(each).noteStop(newest.round(), step));
        return new KeptAtStop.Written(step);
    }

    /** Null after a failure or the time-out. */
    private static <T> T within(long nanos, CompletableFuture<T> task) {
        return Work.within(Duration.ofNanos(nanos), task.exceptionally(e -> null), null)
                .join();
    }
}
