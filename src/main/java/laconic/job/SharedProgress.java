package laconic.job;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides when a leader sends its progress line to the other machines. */
final class SharedProgress {

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The leader's link carries the line once for each machine. So many machines get it less often. */
    private static final Duration INTERVAL_FOR_EACH = Duration.ofMillis(500);

    private String sent = "";
    private long sentAt;

    SharedProgress(long now) {
        sentAt = now;
    }

    /** The line to send now, if any. */
    Optional<String> due(Supplier<Optional<String>> line, int machines, long now) {
        if (now - sentAt < Math.max(INTERVAL.toNanos(), machines * INTERVAL_FOR_EACH.toNanos())) {
            return Optional.empty();
        }
        sentAt = now;
        Optional<String> news = line.get().filter(text -> !text.equals(sent));
        sent = news.orElse(sent);
        return news;
    }
}
