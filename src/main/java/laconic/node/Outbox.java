package laconic.node;

/** A node's interface to its host: send messages, set timers, report, store state and read the clock. No call blocks or throws. */
public interface Outbox {

    /** Sends a message, which is delivered at most once. A message to a node that no longer exists is dropped silently. */
    void send(int to, Message message);

    /**
     * Stores a checkpoint or log entry for {@link Node#restore}. Messages sent afterwards leave only when it is durable. A host without a
     * disk does nothing.
     */
    default void persist(Durable part) {}

    /**
     * Schedules {@link Node#onTimer} after {@code nanos} ≥ 0 on the host's clock. A timer cannot be cancelled. With 0 it fires as soon as
     * all events that have arrived are handled.
     */
    void wakeAfter(long nanos, Timer timer);

    /** Schedules {@link Node#onTimer} for when the future may be done. The wake-up can be spurious. Other events continue meanwhile. */
    void wakeWhenDone(NodeFuture future, Timer timer);

    /** Returns a task that any thread may run to trigger {@link Node#onTimer}. In virtual time the task has no effect. */
    default Runnable alarm(Timer timer) {
        return () -> {};
    }

    void report(Report report);

    /** The host's clock in nanoseconds since the run started: virtual time in the simulator. */
    long nanos();

    /** The clock of injected faults. It is negative until the first step, if they count from there. */
    default long faultNanos() {
        return nanos();
    }

    /** Bytes that this node's transport has sent and received so far; -1 where there is no transport. */
    long wireBytes();

    /** This node's effort since the last call. A host in virtual time measures none. */
    default Effort takeEffort() {
        return Effort.NONE;
    }
}
