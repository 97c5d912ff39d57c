package laconic.math;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads that run the pieces of {@link ParallelPasses}. The calling thread takes pieces in their order, and idle threads of a pool join
 * it. A piece may make passes of its own.
 *
 * <p>A thread that waits for its pass takes no piece of another pass, so a piece may keep thread-local arrays across its inner passes.
 * Parallel streams would not do: their pool has all cores, adds threads for those that wait, and drops their thread-local arrays.
 */
public final class PassThreads {

    /** A thread keeps up to 5 MB of scratch arrays, and so many threads fit the reserve of the memory plan. */
    public static final int MAX = 32;

    private static final PassThreads OF_MACHINE = new PassThreads(
            countFor(Runtime.getRuntime().availableProcessors(), Integer.getInteger("laconic.script-cores", 0)));

    private static final ScopedValue<PassThreads> CHOSEN = ScopedValue.newInstance();

    private final int count;

    /** Null for one thread. Its threads start when they are needed, and end after an idle minute. */
    private final ForkJoinPool pool;

    private PassThreads(int count) {
        this.count = count;
        pool = count == 1 ? null : new ForkJoinPool(count - 1);
    }

    /**
     * Beside a script a quarter of the cores stay free, for its loop, its loaders and the connections.
     *
     * @param cores as Java counts them, within a container's quota
     * @param scriptCores the fewest that a script needs; 0 without a script
     */
    static int countFor(int cores, int scriptCores) {
        int left = scriptCores == 0 ? 0 : Math.max(scriptCores, cores / 4);
        return Math.clamp(cores - left, 1, MAX);
    }

    /** The threads of a pass that begins here, with the calling one. No result may depend on this number. */
    public static int count() {
        return current().count;
    }

    /** Gives all passes of some work so many threads, whatever the machine has. */
    public static <T, E extends Throwable> T using(int count, ScopedValue.CallableOp<T, E> work) throws E {
        PassThreads threads = new PassThreads(count);
        try (ForkJoinPool _ = threads.pool) {
            return ScopedValue.where(CHOSEN, threads).call(work);
        }
    }

    /** Gives all passes of some work all cores. That suits work for which the script waits. */
    public static <T, E extends Throwable> T usingAll(ScopedValue.CallableOp<T, E> work) throws E {
        return using(countFor(Runtime.getRuntime().availableProcessors(), 0), work);
    }

    private static PassThreads current() {
        return CHOSEN.orElse(OF_MACHINE);
    }

    /** Runs every piece, even after one has failed, and then throws the failure with the lowest index. */
    static <E extends Exception> void run(int pieces, ParallelPasses.Part<E> piece) throws E {
        PassThreads threads = current();
        Work<E> work = new Work<>(pieces, piece);
        for (int helper = 1; helper < Math.min(pieces, threads.count); helper++) {
            threads.pool.execute(() -> ScopedValue.where(CHOSEN, threads).run(work::takePieces));
        }
        work.takePieces();
        work.await();
    }

    /** One pass. It waits only for pieces that have begun, so a busy pool cannot hold it up. */
    private static final class Work<E extends Exception> {

        private final AtomicInteger next = new AtomicInteger();
        private final Semaphore finished = new Semaphore(0);
        private final Throwable[] failures;

        /** Null at the end, so that a helper that is still queued retains no arrays. */
        private ParallelPasses.Part<E> piece;

        Work(int pieces, ParallelPasses.Part<E> piece) {
            failures = new Throwable[pieces];
            this.piece = piece;
        }

        void takePieces() {
            int taken = 0;
            for (int k = next.getAndIncrement(); k < failures.length; k = next.getAndIncrement()) {
                try {
                    piece.run(k);
                } catch (Throwable e) {
                    failures[k] = e;
                }
                taken++;
            }
            finished.release(taken);
        }

        @SuppressWarnings("unchecked") // A piece throws no other checked exception than E.
        void await() throws E {
            finished.acquireUninterruptibly(failures.length);
            piece = null;
            for (Throwable failure : failures) {
                if (failure instanceof Error error) {
                    throw error;
                }
                if (failure != null) {
                    throw (E) failure;
                }
            }
        }
    }
}
