package laconic.node;

/** Why a machine's command ends. The names are part of the wire format. */
public enum DismissalCause {
    FINISHED,
    /** The run has failed or diverged. */
    FAILED,
    /** A signal or {@code laconic stop} has stopped the run, and its checkpoint is written. */
    STOPPED,
    /** The run is stopped without a new checkpoint. */
    INTERRUPTED,
    /** Nothing is known of the run's end: this machine is refused, or gives up. */
    OTHER;

    public static DismissalCause ofEnd(int exitCode) {
        return exitCode == 0 ? FINISHED : FAILED;
    }

    public static DismissalCause ofStop(boolean hasCheckpoint) {
        return hasCheckpoint ? STOPPED : INTERRUPTED;
    }

    public boolean isStop() {
        return this == STOPPED || this == INTERRUPTED;
    }
}
