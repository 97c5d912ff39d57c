package laconic.node.slice;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.CheckpointSchedule;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.WorkerDisk;
import laconic.node.event.RunEvent;
import laconic.replica.Replica;

/** Stores a worker's model checkpoints, from which a run with a sharded server recovers after losing all workers. */
final class ModelCheckpoints {

    private final SliceSetup setup;
    private final int worker;
    private final WorkerDisk disk;
    private final CheckpointSchedule schedule;
    /** The round of the last gradient. */
    private long round;

    /** The write whose end has not been seen yet; null for none. */
    private WorkerDisk.Write writing;

    /** That write's room for the replicas that change meanwhile; null if the write is awaited at once. */
    private Ring aside;

    private long began;

    /** Of the last write that has ended. */
    private Optional<String> failure = Optional.empty();

    private boolean warned;

    ModelCheckpoints(SliceSetup setup, int worker, WorkerDisk disk) {
        this.setup = setup;
        this.worker = worker;
        this.disk = disk;
        schedule = new CheckpointSchedule(setup.checkpointEvery(), setup.modelBytes());
    }

    /** Loads an earlier process's checkpoint into the slice workers, if there is one. */
    void read(List<SliceWorker> slices, Outbox out) {
        schedule.restart(out.nanos());
        SavedState saved = null;
        try {
            saved = disk.read();
            if (saved == null) {
                return;
            }
            StateReader in = new StateReader(saved);
            round = in.number();
            List<List<Replica>> loaded = new ArrayList<>();
            for (SliceWorker slice : slices) {
                loaded.add(setup.fetchesInPlace() ? slice.node.replicas() : slice.initialReplicas.get());
                for (Replica replica : SliceWorker.model(loaded.getLast())) {
                    replica.load(in);
                }
            }
            in.end();
            IntStream.range(0, slices.size()).forEach(s -> slices.get(s).adoptCheckpoint(loaded.get(s), round));
        } catch (WorkerDisk.Failure | DecodeException e) {
            model(slices).forEach(Replica::restart);
            warn("read its checkpoint: " + WorkerDisk.whyUnread(e), out);
        } finally {
            Optional.ofNullable(saved).ifPresent(SavedState::release);
        }
    }

    private static List<Replica> model(List<SliceWorker> slices) {
        return slices.stream()
                .flatMap(each -> SliceWorker.model(each.node.replicas()).stream())
                .toList();
    }

    /**
     * Called before a round's gradient. A training loop's rounds go on during the write.
     *
     * @param wanted whether the run stops or ends, so that a checkpoint is due and must be awaited
     * @return whether this round has a checkpoint
     */
    boolean writeIfDue(long next, boolean wanted, List<SliceWorker> slices, Outbox out) {
        if (writing != null && (wanted || next < round || writing.isDone())) {
            awaitWrite(out);
        }
        boolean due = disk != WorkerDisk.NONE
                && next > 0
                && writing == null
                && (schedule.advance(round, next, out.nanos()) || wanted);
        round = next;
        if (!due) {
            return false;
        }
        began = out.nanos();
        // After a failure the loop must keep the state that belongs to the last intact checkpoint.
        aside = setup.fetchesInPlace() && !wanted && failure.isEmpty() ? disk.ring(Long.MAX_VALUE / 2) : null;
        StateWriter state = new StateWriter().borrowing(true).number(round);
        if (aside == null) {
            model(slices).forEach(each -> each.save(state));
        } else {
            LentReplica.save(model(slices), aside, state);
        }
        writing = disk.writeLater(state.saved());
        if (aside == null) {
            awaitWrite(out);
        }
        return failure.isEmpty();
    }

    Optional<String> failure() {
        return failure;
    }

    /**
     * As {@link laconic.node.Node#keepNewestModel}. A slice may be a round ahead of a slice whose server is lost. The checkpoint has the
     * lower round, because only the steps up to that round are in all slices.
     */
    long writeNewest(List<SliceWorker> slices) throws WorkerDisk.Failure {
        long newest = slices.stream().mapToLong(SliceWorker::intactRound).min().orElseThrow();
        if (newest <= 0) {
            return 0;
        }
        StateWriter last = new StateWriter().borrowing(true).number(newest);
        slices.forEach(slice -> SliceWorker.model(slice.replicas()).forEach(each -> each.save(last)));
        disk.writeLater(last.saved()).await();
        return newest;
    }

    private void awaitWrite(Outbox out) {
        try {
            schedule.written(began, began + writing.await());
            failure = Optional.empty();
        } catch (WorkerDisk.Failure e) {
            failure = Optional.of(String.valueOf(e.getMessage()));
            warn("write a checkpoint: " + e.getMessage(), out);
            schedule.restart(out.nanos());
        }
        if (aside != null) {
            aside.close();
        }
        writing = null;
    }

    private void warn(String what, Outbox out) {
        if (!warned) {
            warned = true;
            out.report(new Report.Script(
                    worker, Math.max(0, round), new RunEvent.Warning("Worker " + worker + " cannot " + what + ".")));
        }
    }
}
