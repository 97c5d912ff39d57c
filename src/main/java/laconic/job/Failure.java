package laconic.job;

import java.util.concurrent.CompletionException;

/** How a port's call fails. Any other exception is an error in Laconic. */
public class Failure extends RuntimeException {
    private final transient Ending ending;
    private final boolean mayBeShared;

    public Failure(Ending ending) {
        this(ending, false, null);
    }

    private Failure(Ending ending, boolean mayBeShared, Throwable cause) {
        super(ending.reason(), cause);
        this.ending = ending;
        this.mayBeShared = mayBeShared;
    }

    /** Other machines may read its reason, because that quotes no site's data. */
    public static Failure shared(Ending ending) {
        return new Failure(ending, true, null);
    }

    /** Only an error in Laconic has a cause. */
    public static Failure of(Throwable thrown) {
        Throwable cause = unwrapped(thrown);
        return cause instanceof Failure failure
                ? failure
                : new Failure(Ending.unfinished("internal error: " + cause), false, cause);
    }

    static Throwable unwrapped(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    public Ending ending() {
        return ending;
    }

    /** The end of the run, if this failure is the leader's. */
    Ending forOthers() {
        return Ending.ofRun(ending.exitCode(), mayBeShared ? ending.reason() : "");
    }
}
