package laconic.report.directory;

import java.util.Locale;
import laconic.node.Report;

/** How a run has ended: the field {@code outcome} of {@code summary.json}. */
public enum RunEnd {
    FINISHED,
    /** By a signal or {@code laconic stop}. */
    INTERRUPTED,
    DIVERGED,
    FAILED;

    /** @param end null if the hub has reported none */
    public static RunEnd of(Report.Finished end, boolean isInterrupted) {
        if (end == null) {
            return isInterrupted ? INTERRUPTED : FAILED;
        }
        return switch (end.outcome()) {
            case STOPPED -> FINISHED;
            case DIVERGED -> DIVERGED;
            case FAILED -> FAILED;
        };
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Up to release 88ec26c3 a finished run has the word "stopped", and an interrupted one "failed". */
    static String current(String stored, Report.Finished.Cause cause) {
        if (cause == Report.Finished.Cause.INTERRUPTED) {
            return INTERRUPTED.word();
        }
        return stored.equals("stopped") ? FINISHED.word() : stored;
    }
}
