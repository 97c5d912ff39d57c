package laconic.simulator.job;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import laconic.job.Ending;
import laconic.job.Failure;

/** The health of one disk. A call takes a moment, waits while the disk hangs, and fails to write while the disk is full. */
final class SimulatedDisk {

    private static final long CHECK = Clock.SECOND / 2;

    private final World world;
    private long fullUntil;
    private long hangsUntil;

    SimulatedDisk(World world) {
        this.world = world;
    }

    void fillUntil(long time) {
        fullUntil = Math.max(fullUntil, time);
    }

    void hangUntil(long time) {
        hangsUntil = Math.max(hangsUntil, time);
    }

    /** Ends a hang that would have lasted for ever. */
    void remount() {
        hangsUntil = hangsUntil == Long.MAX_VALUE ? 0 : hangsUntil;
    }

    boolean isFull() {
        return world.now() < fullUntil;
    }

    boolean hangs() {
        return world.now() < hangsUntil;
    }

    <T> CompletableFuture<T> read(Mailbox process, Supplier<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        process.after(world.seconds(0.001, 0.02), () -> attempt(process, call, result));
        return result;
    }

    CompletableFuture<Void> write(Mailbox process, Runnable change) {
        return read(process, () -> {
            if (isFull()) {
                throw new Failure(Ending.unfinished("No space left on device"));
            }
            change.run();
            return null;
        });
    }

    private <T> void attempt(Mailbox process, Supplier<T> call, CompletableFuture<T> result) {
        if (hangs()) {
            process.after(CHECK, () -> attempt(process, call, result));
            return;
        }
        try {
            result.complete(call.get());
        } catch (Failure failure) {
            result.completeExceptionally(failure);
        }
    }
}
