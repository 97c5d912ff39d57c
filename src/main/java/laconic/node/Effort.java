package laconic.node;

/**
 * What a node has needed of its machine in a span of time, as its host has measured that.
 *
 * @param nanos the span's length
 * @param busyNanos the part in which the node handled events
 * @param coreNanos the part of that in which the node's thread had a core
 * @param sentBytes the frames to other machines
 * @param receivedBytes the frames from other machines
 */
public record Effort(long nanos, long busyNanos, long coreNanos, long sentBytes, long receivedBytes) {

    public static final Effort NONE = new Effort(0, 0, 0, 0, 0);

    public Effort plus(Effort later) {
        return new Effort(
                nanos + later.nanos,
                busyNanos + later.busyNanos,
                coreNanos + later.coreNanos,
                sentBytes + later.sentBytes,
                receivedBytes + later.receivedBytes);
    }
}
