package laconic.network.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import laconic.network.frame.CompositeBuffer;

/** Limits the frames of one connection that wait for busy receivers. */
public final class WaitingFrames {

    /** One larger frame may wait alone. */
    public static final int BYTES_MAX = 64 << 20;

    /** A receiver that has stopped never takes its frames. */
    private static final int TAKEN_SECONDS = 30;

    private final Semaphore room = new Semaphore(BYTES_MAX);
    private final LinkBudget budget;
    private final Runnable onRoom;

    /** For a connection that has the whole room. */
    public WaitingFrames(Runnable onRoom) {
        this(new LinkBudget(() -> 1, () -> 1), onRoom);
    }

    /** @param onRoom runs on any thread, whenever a receiver has taken a frame */
    WaitingFrames(LinkBudget budget, Runnable onRoom) {
        this.budget = budget;
        this.onRoom = onRoom;
    }

    /** Returns what the receiver must run when it takes the frame; null if there is no room. */
    public Runnable admit(CompositeBuffer frame) {
        long bytes = Math.max(1, frame.length() - frame.spared());
        int size = (int) Math.min(BYTES_MAX, bytes * BYTES_MAX / budget.partOf(BYTES_MAX));
        if (!room.tryAcquire(size)) {
            return null;
        }
        CompletableFuture<Void> taken =
                new CompletableFuture<Void>().completeOnTimeout(null, TAKEN_SECONDS, TimeUnit.SECONDS);
        taken.thenRun(() -> {
            room.release(size);
            onRoom.run();
        });
        return () -> taken.complete(null);
    }
}
