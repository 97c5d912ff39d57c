package laconic.research.batch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Runs independent tasks in parallel on all cores, and returns the results in input order. */
public final class Cores {

    private Cores() {}

    /**
     * Applies a function to every element, as many at once as there are cores.
     *
     * @throws RuntimeException the function's exception for the first element that failed
     */
    public static <T, R> List<R> map(List<T> work, Function<? super T, ? extends R> function)
            throws InterruptedException {
        ExecutorService cores = Executors.newFixedThreadPool(
                Math.min(work.size(), Runtime.getRuntime().availableProcessors()));
        try {
            List<Future<R>> futures = work.stream()
                    .map(each -> cores.<R>submit(() -> function.apply(each)))
                    .toList();
            List<R> results = new ArrayList<>();
            for (Future<R> future : futures) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new IllegalStateException(e.getCause());
        } finally {
            cores.shutdownNow();
        }
    }
}
