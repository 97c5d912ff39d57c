package laconic.loop.worker;

import java.util.concurrent.CompletableFuture;

/** Tracks a training loop's checkpoints, and the request for a last one before a stop. Thread-safe. */
public final class LoopCheckpoints {

    /** The model of a round and the loop's state at a step are on this machine's disk. */
    public record Kept(long round, long step) {}

    private final CompletableFuture<Kept> last = new CompletableFuture<>();

    private long wantedFrom = Long.MAX_VALUE;
    private boolean isBegun;

    private Kept newest = new Kept(0, 0);

    /** Asks for a checkpoint in the first round from this one on. */
    public synchronized CompletableFuture<Kept> request(long round) {
        wantedFrom = Math.min(wantedFrom, round);
        return last.copy();
    }

    /** True only once: the node then writes the checkpoint. */
    public synchronized boolean isWanted(long round) {
        boolean wanted = !isBegun && round >= wantedFrom;
        isBegun |= wanted;
        return wanted;
    }

    public void onKept(Kept kept) {
        boolean isLast;
        synchronized (this) {
            newest = kept;
            isLast = kept.round >= wantedFrom;
        }
        if (isLast) {
            last.complete(kept);
        }
    }

    /** Of round 0 before the first checkpoint of this JVM. */
    public synchronized Kept newest() {
        return newest;
    }
}
