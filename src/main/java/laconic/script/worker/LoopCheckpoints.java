package laconic.script.worker;

import java.util.concurrent.CompletableFuture;
import laconic.script.message.Board;
import laconic.script.message.Board.Pin;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;

/** Tracks a training loop's checkpoints, and the request for a last one before a stop. Thread-safe. */
public final class LoopCheckpoints {

    /** The model of a round and the loop's state at a step are on this machine's disk. */
    public record Kept(long round, long step) {}

    private CompletableFuture<Kept> last = new CompletableFuture<>();

    private long wantedFrom = Long.MAX_VALUE;
    private boolean isBegun;
    private long begunRound;

    private Kept newest = new Kept(0, 0);

    /** Null until the hub has told it. A process that begins during a pin has no model of the time before. */
    private Pin pin;

    /** The round of the last {@link #isPostponed}. */
    private long round = -1;

    /** Whether the worker has missed rounds since its last board. A pin may have begun in those rounds. */
    private boolean hasMissedRounds;

    /** As {@link laconic.script.message.Note.Status#jump}. */
    private long jump;

    /** Returns whether the model was free of doubt until now. */
    public synchronized boolean onJump(long round) {
        boolean wasHealthy = jump == 0;
        jump = round;
        return wasHealthy;
    }

    public synchronized long jump() {
        return jump;
    }

    public synchronized void follow(Board.Jumps ofHub) {
        jump = !ofHub.areInDoubt() && ofHub.heard() == jump ? 0 : jump;
    }

    /** @param ofHub null changes nothing */
    public synchronized void pin(Pin ofHub) {
        hasMissedRounds = false;
        // The checkpoint of a stop stays the last one. The user has read its step, and a site that leaves has it, too.
        boolean isOfStop = isBegun && newest.round <= begunRound;
        if (ofHub == Pin.NEXT && (pin == null || isOfStop)) {
            pin = Pin.LAST;
        } else if (ofHub != null && (ofHub != Pin.NEXT || pin == Pin.NONE)) {
            pin = ofHub;
        }
    }

    /** Whether the checkpoint on the disk must stay even at a stop, because the model may lack a site. */
    public synchronized boolean isPinned() {
        return pin == Pin.LAST;
    }

    /** As {@link #isPinned}, or a site is back, and has not heard yet whether a pin has begun without it. */
    public synchronized boolean mayBePinned() {
        return isPinned() || hasMissedRounds;
    }

    /**
     * Whether a site's regular checkpoint must wait for the hub's next board. After an absence the model may have forgotten this site. Call
     * this in each round.
     */
    public synchronized boolean isPostponed(long next) {
        hasMissedRounds |= next > round + 1;
        round = next;
        return hasMissedRounds && next < wantedFrom;
    }

    /** Asks for a checkpoint in the first round from this one on. */
    public synchronized CompletableFuture<Kept> request(long round) {
        if (last.isDone()) { // The first machine was killed during an earlier stop, and the run has gone on.
            last = new CompletableFuture<>();
        }
        wantedFrom = round;
        isBegun = false;
        return last.copy();
    }

    /**
     * As {@link #request}, for {@link LoopRequest.Checkpoint}.
     *
     * @param place begins an error
     */
    public CompletableFuture<LoopRequest.Saved> answer(long round, String place) {
        return request(round)
                .handle((kept, e) -> e == null
                        ? new LoopRequest.Saved(kept.round, new KeptAtStop.Written(kept.step))
                        : new LoopRequest.Saved(
                                round,
                                new KeptAtStop.Unwritable(place + e.getCause().getMessage())));
    }

    /** The run does not stop after all. */
    public synchronized void cancelRequest() {
        wantedFrom = Long.MAX_VALUE;
        isBegun = false;
    }

    /** The model or the script's state of this round is not on the disk. */
    public void onFailure(long round, String error) {
        CompletableFuture<Kept> requested;
        synchronized (this) {
            requested = isBegun && round >= begunRound ? last : null;
        }
        if (requested != null) {
            requested.completeExceptionally(new IllegalStateException(error));
        }
    }

    /** True once for each request: the node then writes the checkpoint. */
    public synchronized boolean isWanted(long round) {
        boolean wanted = !isBegun && round >= wantedFrom;
        isBegun |= wanted;
        begunRound = wanted ? round : begunRound;
        if (pin == Pin.NEXT) {
            pin = Pin.LAST;
            return true;
        }
        return wanted;
    }

    /** The requested checkpoint, once the node has begun to write it; else null. */
    public synchronized CompletableFuture<Kept> begun() {
        return isBegun ? last.copy() : null;
    }

    public void onKept(Kept kept) {
        CompletableFuture<Kept> requested;
        synchronized (this) {
            newest = kept;
            requested = kept.round >= wantedFrom ? last : null;
        }
        if (requested != null) {
            requested.complete(kept);
        }
    }

    /** Of round 0 before the first checkpoint of this JVM. */
    public synchronized Kept newest() {
        return newest;
    }
}
