package laconic.job.training;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import laconic.experiment.BadInputException;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.network.ClusterException;
import laconic.node.DismissalCause;
import laconic.report.directory.InvalidRunException;
import laconic.store.CheckpointException;

/** Turns an exception into a sentence and an exit code. */
public final class Failures {

    private Failures() {}

    /** Other machines may read only the cluster's reasons, which quote no site's data. Only an error in Laconic stays as the cause. */
    public static Failure of(Throwable e) {
        boolean isWrapped = e instanceof CompletionException
                || e instanceof ExecutionException
                || e instanceof UncheckedIOException;
        if (isWrapped && e.getCause() != null) {
            return of(e.getCause());
        }
        return switch (e) {
            case BadInputException _, InvalidRunException _, CheckpointException _ ->
                new Failure(Ending.badInput(e.getMessage()));
            case InvalidPathException path ->
                new Failure(Ending.badInput("'" + path.getInput()
                        + "' is no file name in this locale; LC_ALL=C.UTF-8 allows all characters"));
            case ClusterException cluster ->
                Failure.shared(new Ending(cluster.exitCode(), DismissalCause.OTHER, e.getMessage()));
            case IOException disk -> new Failure(Ending.unfinished("the run could not finish: " + reason(disk)));
            case OutOfMemoryError _ ->
                new Failure(Ending.unfinished("out of memory: Java may use "
                        + (Runtime.getRuntime().maxMemory() >> 20) + " MiB; JDK_JAVA_OPTIONS=-Xmx16g allows 16 GiB"));
            case null, default -> Failure.of(e);
        };
    }

    /** The message of a special exception may be only a path. */
    public static String reason(IOException e) {
        return e.getClass() == IOException.class ? e.getMessage() : e.toString();
    }

    /** Prints the error, and returns the exit code. */
    public static int print(Throwable e, PrintWriter err) {
        Failure failure = of(e);
        if (!failure.ending().reason().isEmpty()) {
            err.println("laconic: " + failure.getMessage());
        }
        if (failure.getCause() != null) {
            failure.getCause().printStackTrace(err);
        }
        err.flush();
        return failure.ending().exitCode();
    }
}
