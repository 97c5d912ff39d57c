package laconic.node.gossip;

import java.util.Optional;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.StateVector;
import laconic.node.CheckpointSchedule;
import laconic.node.Gradients;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.WorkerDisk;
import laconic.node.event.RunEvent;

/** Stores a peer's model on its machine. A new process needs that checkpoint only if no neighbour has a copy, as after a power cut. */
final class PeerCheckpoints {

    record Stored(long tick, StateVector model) {}

    /** A stop's checkpoint has the peers' mean. The ticks go on until the run has ended, and for so long no regular checkpoint replaces it. */
    private static final long STOP_NANOS = 30_000_000_000L;

    private final WorkerDisk disk;
    private final int peer;
    private final Gradients data;
    private final StateVector model;
    private final CheckpointSchedule schedule;

    /** The tick of the last step; -1 before the first one. */
    private long tick = -1;

    /** When the last requested checkpoint began; null for none. */
    private Long requestedAt;

    private boolean warned;

    /** @param every the least number of ticks between two checkpoints */
    PeerCheckpoints(WorkerDisk disk, int peer, Gradients data, long every, StateVector model) {
        this.model = model;
        this.disk = disk;
        this.peer = peer;
        this.data = data;
        schedule = new CheckpointSchedule(every, (long) model.entryBytes() * model.length());
    }

    /** Called before a step, and again if the step has waited. */
    void writeIfDue(long next, Outbox out) {
        long began = out.nanos();
        if (tick < 0) {
            schedule.restart(began);
        }
        boolean mayWrite = next != tick && tick >= 0 && !data.skipsCheckpoint(next);
        boolean isRegular = mayWrite && schedule.advance(tick, next, began);
        boolean isWanted = mayWrite && data.wantsCheckpoint(next);
        boolean isStopping =
                requestedAt != null && began - requestedAt < STOP_NANOS + Plan.nanosFor(model.length()) && next > tick;
        tick = next;
        if (isWanted || isRegular && !isStopping) {
            Optional<String> failure = attempt(next, out);
            if (failure.isEmpty()) {
                requestedAt = isWanted ? Long.valueOf(began) : requestedAt;
                data.checkpointed();
            } else if (isWanted) {
                data.onCheckpointFailed(failure.get());
            }
        }
    }

    void write(long next) throws WorkerDisk.Failure {
        disk.write(new StateWriter().borrowing(true).number(next).state(model).saved());
    }

    /** Returns whether the checkpoint is on the disk. */
    boolean write(long next, Outbox out) {
        return attempt(next, out).isEmpty();
    }

    /** Returns the disk's error. */
    private Optional<String> attempt(long next, Outbox out) {
        long began = out.nanos();
        try {
            write(next);
            schedule.written(began, out.nanos());
            return Optional.empty();
        } catch (WorkerDisk.Failure e) {
            warn("write a checkpoint: " + e.getMessage(), out);
            schedule.restart(out.nanos());
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Null for no checkpoint.
     *
     * @param stored gets the model. A failure may leave a part of the model there
     */
    Stored read(StateVector stored, Outbox out) {
        SavedState saved = null;
        try {
            saved = disk.read();
            if (saved == null) {
                return null;
            }
            StateReader in = new StateReader(saved);
            long version = in.number();
            in.state(stored);
            in.end();
            return new Stored(version, stored);
        } catch (WorkerDisk.Failure | DecodeException e) {
            warn("read its checkpoint: " + WorkerDisk.whyUnread(e), out);
            return null;
        } finally {
            Optional.ofNullable(saved).ifPresent(SavedState::release);
        }
    }

    private void warn(String what, Outbox out) {
        if (!warned) {
            warned = true;
            out.report(new Report.Script(
                    peer, Math.max(0, tick), new RunEvent.Warning("Peer " + peer + " cannot " + what + ".")));
        }
    }
}
