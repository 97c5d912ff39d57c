package laconic.process;

import java.util.concurrent.CompletableFuture;

/** Tracks a training loop's checkpoints, and the request for a last one before a stop. Thread-safe. */
final class LoopCheckpoints {

    /** The model of a round and the loop's state at a step are on this machine's disk. */
    record Kept(long round, long step) {}

    private final CompletableFuture<Kept> last = new CompletableFuture<>();

    private long wantedFrom = Long.MAX_VALUE;
    private boolean isBegun;

    /** Null before the first checkpoint of this JVM. */
    private Kept newest;

    /** Null if the hub knows the newest checkpoint. */
    private Kept unreported;

    /** Asks for a checkpoint in the first round from this one on. */
    synchronized CompletableFuture<Kept> request(long round) {
        wantedFrom = Math.min(wantedFrom, round);
        return last.copy();
    }

    /** True only once: the node then writes the checkpoint. */
    synchronized boolean isWanted(long round) {
        boolean wanted = !isBegun && round >= wantedFrom;
        isBegun |= wanted;
        return wanted;
    }

    void onKept(Kept kept) {
        boolean isLast;
        synchronized (this) {
            newest = kept;
            unreported = kept;
            isLast = kept.round >= wantedFrom;
        }
        if (isLast) {
            last.complete(kept);
        }
    }

    synchronized Kept newest() {
        return newest;
    }

    synchronized Kept takeUnreported() {
        Kept taken = unreported;
        unreported = null;
        return taken;
    }
}
