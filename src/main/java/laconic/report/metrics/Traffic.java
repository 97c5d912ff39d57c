package laconic.report.metrics;

/** The enums that tag network metrics: direction, purpose of a frame, cause of a loss, and exceeded limit. */
public final class Traffic {

    /** Who sends to whom. */
    public enum Direction {
        UP,
        DOWN,
        GOSSIP
    }

    /** What carries a frame to another member. */
    public enum Transport {
        AKKA,
        DIRECT
    }

    /** What a frame is for. */
    public enum Phase {
        /** Increments, for the first time. */
        DATA,
        /** Increments again, or a whole state. */
        RESYNC,
        /** Everything else. */
        CONTROL
    }

    /** Why a message was lost. */
    public enum Loss {
        /** Too many wait for a slow receiver. */
        QUEUE,
        /** It is larger than a frame may be. */
        OVERSIZED,
        /** Its bytes cannot be decoded. */
        UNDECODABLE,
        /** Akka dropped it. */
        TRANSPORT,
        /** A fault that the experiment asks for. */
        INJECTED
    }

    /** The limits that protect a member from overload. */
    public enum Bound {
        /** Experiments submitted a second. */
        SUBMISSIONS,
        /** Runs that a member hosts nodes of at once. */
        SESSIONS,
        /** Nodes that join a run a second. */
        JOINS
    }

    private Traffic() {}
}
