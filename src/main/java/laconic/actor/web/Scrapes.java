package laconic.actor.web;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Notes the requests for a member's metrics, so that a process can stay until Prometheus has read how its run has ended. */
public final class Scrapes {

    /** A little more than Prometheus' default interval. */
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(65);

    private final LongSupplier clock;
    private long lastNanos;
    private CompletableFuture<Void> next = new CompletableFuture<>();

    public Scrapes(LongSupplier clock) {
        this.clock = clock;
        lastNanos = clock.getAsLong() - INTERVAL_MAX.toNanos();
    }

    /** Answers one request. */
    public synchronized String serve(Supplier<String> metrics) {
        String text = metrics.get();
        lastNanos = clock.getAsLong();
        next.complete(null);
        next = new CompletableFuture<>();
        return text;
    }

    /** Completes with the next request, or when that is overdue. It is complete at once if nobody has been scraping. */
    public synchronized CompletableFuture<Void> next() {
        long left = INTERVAL_MAX.toNanos() - (clock.getAsLong() - lastNanos);
        return left <= 0
                ? CompletableFuture.completedFuture(null)
                : next.completeOnTimeout(null, left, TimeUnit.NANOSECONDS);
    }
}
