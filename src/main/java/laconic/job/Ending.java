package laconic.job;

import laconic.node.DismissalCause;
import laconic.process.ExitCodes;

/**
 * Why a command or a run ends.
 *
 * @param reason a sentence for the user; empty if the user has read it already
 */
public record Ending(int exitCode, DismissalCause cause, String reason) {

    public static Ending unfinished(String reason) {
        return new Ending(ExitCodes.UNFINISHED, DismissalCause.OTHER, reason);
    }

    public static Ending badInput(String reason) {
        return new Ending(ExitCodes.BAD_INPUT, DismissalCause.OTHER, reason);
    }

    /**
     * What the leader tells the other machines at the run's end.
     *
     * @param failure empty if only the leader's user may read it, because it may quote a site's data
     */
    public static Ending ofRun(int exitCode, String failure) {
        if (exitCode == ExitCodes.DONE) {
            return finished(exitCode);
        }
        String reason = failure.isEmpty() ? "; the first machine says why" : ": " + failure;
        return new Ending(exitCode, DismissalCause.FAILED, "the run has ended with exit code " + exitCode + reason);
    }

    /** The run has its result, and nothing continues it. That result may have suffered. */
    public static Ending finished(int exitCode) {
        String reason = exitCode == ExitCodes.DONE
                ? "the run has ended"
                : "the run has finished with exit code " + exitCode + ", and its summary.json says why";
        return new Ending(exitCode, DismissalCause.FINISHED, reason);
    }

    public boolean isFinished() {
        return exitCode == ExitCodes.DONE || cause == DismissalCause.FINISHED;
    }

    public Ending withReason(String sentence) {
        return new Ending(exitCode, cause, sentence);
    }

    Ending withoutReason() {
        return new Ending(exitCode, cause, "");
    }
}
