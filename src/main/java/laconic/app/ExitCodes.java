package laconic.app;

import laconic.node.Report;

/** The process exit codes of the {@code laconic} command. */
final class ExitCodes {

    /** A stop criterion was met. */
    static final int DONE = 0;
    /** A claim, invariant or target failed, or the run diverged. */
    static final int FAILED = 1;

    static final int BAD_INPUT = 2;
    /** The run could not be finished. */
    static final int UNFINISHED = 3;

    private ExitCodes() {}

    static int of(Report.Finished finished) {
        if (finished == null) {
            return UNFINISHED;
        }
        return switch (finished.outcome()) {
            case STOPPED -> DONE;
            case DIVERGED -> FAILED;
            case FAILED -> UNFINISHED;
        };
    }
}
