package laconic.network;

import laconic.node.Report.Finished.Cause;

/** A failure that ends a cluster member or client, with a one-sentence message for the user and an exit code. */
public final class ClusterException extends Exception {

    /** Bad input: a file, an option, a port. */
    public static final int BAD_INPUT = 2;

    /** The run or the membership could not start, or could not finish. */
    public static final int NOT_FINISHED = 3;

    private final int exitCode;
    private final boolean over;
    private final Cause runCause;

    public ClusterException(int exitCode, String message) {
        this(exitCode, message, null);
    }

    public ClusterException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        over = exitCode == BAD_INPUT;
        runCause = Cause.OTHER;
    }

    /** @param isOver whether no run is left to resume */
    public ClusterException(int exitCode, String message, boolean isOver) {
        this(exitCode, message, isOver, Cause.OTHER);
    }

    public ClusterException(int exitCode, String message, boolean isOver, Cause runCause) {
        super(message);
        this.exitCode = exitCode;
        over = isOver;
        this.runCause = runCause;
    }

    public static ClusterException badInput(String message) {
        return badInput(message, null);
    }

    public static ClusterException badInput(String message, Throwable cause) {
        return new ClusterException(BAD_INPUT, message, cause);
    }

    public static ClusterException notFinished(String message) {
        return new ClusterException(NOT_FINISHED, message);
    }

    /** Whether no run is left to resume. */
    public boolean isOver() {
        return over;
    }

    /** Why a server or a member has rejected the run. */
    public Cause runCause() {
        return runCause;
    }

    /** {@link #BAD_INPUT} or {@link #NOT_FINISHED}. */
    public int exitCode() {
        return exitCode;
    }
}
