package laconic.node.event;

/** Parts of sentences that cannot change. Earlier releases decide by them, and {@code laconic.compat} reads them in released formats. */
public final class Wording {

    /** Separates who has left from why. */
    public static final String LEFT = " left: ";

    public static final String LOOP_OVER = "its training loop is over";
    public static final String EARLY = "ended early";
    public static final String INTERRUPTED = "interrupted";
    public static final String TRAINING_OVER = "the training is over and its model is saved";
    public static final String FIRST_STOPPED = "the first machine was stopped";
    public static final String ONLY_FOR_LOOPS = "a run chooses its settings only for a script";

    /** The end of the sentence with which a machine refuses a former first machine. */
    public static final String FORMER_FIRST = "; --new on the first machine begins another run";

    private Wording() {}
}
