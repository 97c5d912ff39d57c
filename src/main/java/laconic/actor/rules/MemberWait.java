package laconic.actor.rules;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Consumer;

/** Limits the time for which a run that cannot go on waits for members, and tells the user whom it waits for and until when. */
public final class MemberWait {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss z", Locale.ROOT);

    /** Machines that are started or stopped together are about so far apart. A shorter wait is no news. */
    private static final Duration SILENT = Duration.ofSeconds(5);

    private final String waits;
    private final Duration timeout;
    private final Consumer<String> notices;
    /** Null while the run does not wait. */
    private String awaited;

    /** Null unless the user knows of this wait. */
    private String announced;

    private long since;
    private String until;

    public MemberWait(Duration timeout, Consumer<String> notices) {
        this("the run has too few workers; it waits", timeout, notices);
    }

    /** The wait of a continued run for its members, which is no fault. */
    public static MemberWait beforeContinuing(Duration timeout, Consumer<String> notices) {
        return new MemberWait("to continue, the run waits", timeout, notices);
    }

    private MemberWait(String waits, Duration timeout, Consumer<String> notices) {
        this.waits = waits;
        this.timeout = timeout;
        this.notices = notices;
    }

    /** A machine is on its way, so the time begins anew. */
    public void renew() {
        awaited = null;
    }

    /**
     * Returns the reason to end the run; null while it may wait, or does not.
     *
     * @param missing whom the run waits for; null if it goes on
     * @param nanos the time of any clock
     * @param now the time of day, for the user
     */
    public String update(String missing, long nanos, ZonedDateTime now) {
        if (awaited == null) {
            since = nanos;
            until = TIME.format(now.plus(timeout));
        }
        if (missing != null && !missing.equals(announced) && nanos - since >= SILENT.toNanos()) {
            announced = missing;
            notices.accept(waits + " until " + until + " (LACONIC_MEMBERS_TIMEOUT) for " + missing);
        } else if (missing == null && announced != null) {
            announced = null;
            notices.accept("the run has enough workers again");
        }
        awaited = missing;
        return missing != null && nanos - since >= timeout.toNanos()
                ? "it has too few workers, and has waited " + timeout.toSeconds() + " s for " + missing
                : null;
    }
}
