package laconic.process;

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
}
