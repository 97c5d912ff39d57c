package laconic.cluster.protocol;

/** Says in one sentence why this process cannot go on, and with which exit code it should end. */
public final class ClusterException extends Exception {

    private static final long serialVersionUID = 1;

    /** Bad input: a file, an option, a port. */
    public static final int BAD_INPUT = 2;

    /** The run, or the membership, could not be finished or not be begun. */
    public static final int NOT_FINISHED = 3;

    private final int exitCode;
    private final boolean over;

    public ClusterException(int exitCode, String message) {
        this(exitCode, message, null);
    }

    public ClusterException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        over = exitCode == BAD_INPUT;
    }

    public ClusterException(Control.Rejected rejected) {
        super(rejected.reason());
        exitCode = rejected.exitCode();
        over = rejected.over();
    }

    /** Whether there is no run to go on with. */
    public boolean isOver() {
        return over;
    }

    /** {@link #BAD_INPUT} or {@link #NOT_FINISHED}. */
    public int exitCode() {
        return exitCode;
    }

    /** Refuses an experiment that, with all its defaults, is longer than a cluster takes. */
    public static void checkLength(String experiment) throws ClusterException {
        if (experiment.length() > Control.EXPERIMENT_MAX) {
            throw new ClusterException(
                    BAD_INPUT,
                    "the experiment has " + experiment.length() + " characters; a cluster takes "
                            + Control.EXPERIMENT_MAX);
        }
    }
}
