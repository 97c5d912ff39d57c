package laconic.job.actor;

/** For tests without threads of their own. */
public final class DirectCalls {

    private DirectCalls() {}

    /** Each of these calls has returned before its caller gets the future. */
    public static Calls create() {
        return new Calls(Runnable::run);
    }
}
