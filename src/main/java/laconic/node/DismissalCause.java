package laconic.node;

/** Why a machine's command ends. */
public enum DismissalCause {
    FINISHED,
    /** The run has failed or diverged. */
    FAILED,
    /** A signal has stopped the run, and its checkpoint is written. */
    STOPPED,
    /** The run is stopped, and its leader knows of no new checkpoint. */
    INTERRUPTED,
    /** Nothing is known of the run's end: this machine is refused, or gives up. */
    OTHER,
    /** As {@link #STOPPED}, but by {@code laconic stop}. So no machine is about to vanish. */
    REQUESTED;

    public static DismissalCause ofStop(boolean hasCheckpoint) {
        return hasCheckpoint ? STOPPED : INTERRUPTED;
    }

    public boolean isStop() {
        return hasCheckpoint() || this == INTERRUPTED;
    }

    public boolean hasCheckpoint() {
        return this == STOPPED || this == REQUESTED;
    }
}
