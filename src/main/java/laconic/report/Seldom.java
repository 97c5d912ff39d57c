package laconic.report;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** Thins a recurring line of the log. The first one is due. The pauses then are a tenth of the time since, from 30 s to 30 min. */
public final class Seldom {

    private static final long LEAST_SECONDS = 30;
    private static final long MOST_SECONDS = 1800;
    private static final int PARTS = 10;

    private final Clock clock;

    /** Null before the first line. */
    private Instant first;

    private Instant next = Instant.MIN;

    public Seldom(Clock clock) {
        this.clock = clock;
    }

    /** If the answer is true, the next pause begins. */
    public boolean isDue() {
        Instant now = clock.instant();
        if (now.isBefore(next)) {
            return false;
        }
        first = first == null ? now : first;
        next = now.plusSeconds(
                Math.clamp(Duration.between(first, now).toSeconds() / PARTS, LEAST_SECONDS, MOST_SECONDS));
        return true;
    }
}
