package laconic.network.link;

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
    record Acknowledgement(long messages, long chunks, long room) implements Unnumbered {}

    /** The sender has ended the link, so nobody needs to wait for a time-out. */
    record Goodbye() implements Unnumbered {}

    record Ping() implements Signal {}

    record Pong() implements Signal {}

    /**
     * A packet of filler has arrived.
     *
     * @param sentNanos the packet's timestamp
     * @param queuedNanos how long the packet has waited in queues
     */
    record FillerReceipt(long length, long sentNanos, long queuedNanos) implements Signal {}
}
