package laconic.job.training;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import laconic.experiment.BadInputException;
import laconic.network.ClusterException;
import laconic.node.Report;
import laconic.report.directory.InvalidRunException;
import laconic.store.CheckpointException;

/** The process exit codes of the {@code laconic} command. */
public final class ExitCodes {

    /** A stop criterion was met. */
    public static final int DONE = 0;
    /** A claim, invariant or target failed, or the run diverged. */
    public static final int FAILED = 1;

    public static final int BAD_INPUT = 2;
    /** The run could not be finished. */
    public static final int UNFINISHED = 3;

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

    /** Prints the error and returns the exit code. */
    public static int failed(Exception e, PrintWriter err) {
        if (e instanceof BadInputException || e instanceof InvalidRunException || e instanceof CheckpointException) {
            err.println("laconic: " + e.getMessage());
            return ExitCodes.BAD_INPUT;
        }
        if (e instanceof InvalidPathException path) {
            err.println("laconic: '" + path.getInput()
                    + "' is no file name in this locale; LC_ALL=C.UTF-8 allows all characters");
            return ExitCodes.BAD_INPUT;
        }
        if (e instanceof ClusterException cluster) {
            err.println("laconic: " + e.getMessage());
            return cluster.exitCode();
        }
        if (e instanceof UncheckedIOException unchecked) {
            return failed(unchecked.getCause(), err);
        }
        if (e instanceof IOException) {
            String reason = e.getClass() == IOException.class ? e.getMessage() : e.toString();
            err.println("laconic: the run could not finish: " + reason);
            return ExitCodes.UNFINISHED;
        }
        err.println("laconic: internal error: " + e);
        e.printStackTrace(err);
        return ExitCodes.UNFINISHED;
    }
}
