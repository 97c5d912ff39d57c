package laconic.network.link;

import java.util.List;

/** What the two ends of a link tell each other on the control connection. */
sealed interface Signal extends LinkMessage {

    /** These signals are about one connection. They have no number, and are not sent again after an outage. */
    sealed interface Unnumbered extends Signal {}

    /**
     * The first message on a control connection.
     *
     * @param next the number of the message that follows
     * @param ends a hash of the connection's two addresses, as the sender sees them
     */
    record Start(long next, long ends) implements Unnumbered {}

    /**
     * Says what need not be sent again. It is also the heartbeat.
     *
     * @param messages how many numbered messages have arrived
     * @param chunks how many chunks have been read
     * @param room how many chunks beyond those may be sent
     */
    record Acknowledgement(long messages, long chunks, long room, Timing timing) implements Unnumbered {}

    /**
     * The part of an acknowledgement from which the other end learns its rate.
     *
     * @param millis when the acknowledgement was written
     * @param arrivals since the last acknowledgement
     */
    record Timing(long millis, List<Arrivals.Arrival> arrivals) {}

    /** The sender has ended the link, so nobody needs to wait for a time-out. */
    record Goodbye() implements Unnumbered {}

    record Ping() implements Signal {}

    record Pong() implements Signal {}

    /**
     * A packet of filler has arrived.
     *
     * @param queuedNanos how long the packet has waited in queues
     */
    record FillerReceipt(long length, long queuedNanos) implements Signal {}
}
