package laconic.node.slice;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.WorkerDisk;
import laconic.node.server.WorkerStreams;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * Stores a worker's model checkpoints, from which a run with a sharded server recovers after losing all workers. Written at multiples of an
 * interval, they mostly match across workers, so no model is transferred. The interval doubles while writing is too slow. But a
 * checkpoint is written in the first round that begins ten minutes after the last one.
 */
final class ModelCheckpoints {

    /** Writing may take at most 1/COST of the time. Saving a training loop's own state takes about as long again. */
    private static final int COST = 40;

    private static final long DOUBLED_MAX = 16;

    /** Bounds the work that a failure of all workers can cost. */
    private static final long AGE_NANOS_MAX = 600_000_000_000L;

    private final SliceSetup setup;
    private final int worker;
    private final WorkerDisk disk;
    private long interval;
    /** The round of the last gradient. */
    private long round;

    private long writtenAt;
    private boolean warned;

    ModelCheckpoints(SliceSetup setup, int worker, WorkerDisk disk) {
        this.setup = setup;
        this.worker = worker;
        this.disk = disk;
        interval = setup.checkpointEvery();
    }

    /** Loads an earlier process's checkpoint into the slice workers, if there is one. */
    void read(List<SliceWorker> slices, Outbox out) {
        writtenAt = out.nanos();
        try {
            SavedState saved = disk.read();
            if (saved == null) {
                return;
            }
            StateReader in = new StateReader(saved);
            round = in.number();
            List<List<Replica>> loaded = new ArrayList<>();
            for (int s = 0; s < slices.size(); s++) {
                List<Stream> streams = setup.slices().methods().get(s).streams();
                loaded.add(SliceWorker.loadModel(
                        in, new WorkerStreams(setup.plans().apply(s), streams, worker)));
            }
            in.end();
            IntStream.range(0, slices.size()).forEach(s -> slices.get(s).adoptCheckpoint(loaded.get(s), round));
        } catch (WorkerDisk.Failure | DecodeException e) {
            warn("read its checkpoint: " + e.getMessage(), out);
        }
    }

    /** Called before a round's gradient. Returns whether a checkpoint was written. */
    boolean writeIfDue(long next, List<SliceWorker> slices, Outbox out) {
        long began = out.nanos();
        boolean overdue = began - writtenAt >= AGE_NANOS_MAX;
        boolean due =
                disk != WorkerDisk.NONE && next > 0 && (next / interval != round / interval || next < round || overdue);
        round = next;
        if (!due) {
            return false;
        }
        StateWriter state = new StateWriter().borrowing(true).number(round);
        slices.forEach(each -> each.saveModel(state));
        try {
            disk.write(state.saved());
        } catch (WorkerDisk.Failure e) {
            warn("write a checkpoint: " + e.getMessage(), out);
            writtenAt = out.nanos();
            return false;
        }
        long took = out.nanos() - began;
        // A single write may be slow by accident, so one of up to 0.1 s counts only if the last was less than 1 s ago.
        boolean costly = COST * took > began - writtenAt && (took > 100_000_000L || began - writtenAt < 1_000_000_000L);
        long age = Math.max(1, began - writtenAt);
        if (overdue) {
            // Workers reach a time in different rounds. Only checkpoints that come by the interval match.
            interval = Math.max(setup.checkpointEvery(), interval / 2);
        } else if (costly) { // One write of a large model shows at once how many doublings it needs.
            long factor = 2 * Long.highestOneBit(Math.min(DOUBLED_MAX, COST * took / age));
            interval *= Math.max(1, Math.min(factor, Long.highestOneBit(AGE_NANOS_MAX / age)));
        }
        writtenAt = out.nanos();
        return true;
    }

    private void warn(String what, Outbox out) {
        if (!warned) {
            warned = true;
            out.report(new Report.Script(
                    Report.Script.Kind.WARNING,
                    worker,
                    Math.max(0, round),
                    0,
                    "Worker " + worker + " cannot " + what + "."));
        }
    }
}
