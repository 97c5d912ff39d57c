package laconic.node.event;

/** Parts of sentences that cannot change. {@code laconic.compat} reads them in run directories and in the logs of earlier servers. */
public final class Wording {

    /** Separates who has left from why. */
    public static final String LEFT = " left: ";

    public static final String LOOP_OVER = "its training loop is over";
    public static final String EARLY = "ended early";
    public static final String INTERRUPTED = "interrupted";
    public static final String TRAINING_OVER = "the training is over and its model is saved";
    public static final String REMOVED = "its machine was removed";

    private Wording() {}
}
