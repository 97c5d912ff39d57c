package laconic.node.slice;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.node.CheckpointSchedule;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.RunEvent;
import laconic.node.WorkerDisk;
import laconic.node.server.WorkerStreams;
import laconic.replica.Replica;
import laconic.replica.Stream;

/** Stores a worker's model checkpoints, from which a run with a sharded server recovers after losing all workers. */
final class ModelCheckpoints {

    private final SliceSetup setup;
    private final int worker;
    private final WorkerDisk disk;
    private final CheckpointSchedule schedule;
    /** The round of the last gradient. */
    private long round;

    private boolean warned;

    ModelCheckpoints(SliceSetup setup, int worker, WorkerDisk disk) {
        this.setup = setup;
        this.worker = worker;
        this.disk = disk;
        long dimension = setup.slices().bounds()[setup.slices().count()];
        schedule = new CheckpointSchedule(setup.checkpointEvery(), Double.BYTES * dimension);
    }

    /** Loads an earlier process's checkpoint into the slice workers, if there is one. */
    void read(List<SliceWorker> slices, Outbox out) {
        schedule.restart(out.nanos());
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

    /** Called before a round's gradient. With {@code wanted} a checkpoint is due in any case. Returns whether a checkpoint was written. */
    boolean writeIfDue(long next, boolean wanted, List<SliceWorker> slices, Outbox out) {
        long began = out.nanos();
        boolean due = disk != WorkerDisk.NONE && next > 0 && (schedule.advance(round, next, began) || wanted);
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
            schedule.restart(out.nanos());
            return false;
        }
        schedule.written(began, out.nanos());
        return true;
    }

    private void warn(String what, Outbox out) {
        if (!warned) {
            warned = true;
            out.report(new Report.Script(
                    worker, Math.max(0, round), new RunEvent.Warning("Worker " + worker + " cannot " + what + ".")));
        }
    }
}
