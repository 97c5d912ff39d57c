package laconic.network.link;

import laconic.network.connection.Connection;

/** What the two ends of a link tell each other on the control connection. An earlier release takes each signal for a heartbeat. */
sealed interface Signal extends LinkMessage {

    record Heartbeat() implements Signal {}

    /** The sender reads deflated packets, and answers pings. */
    record Offer() implements Signal {}

    record Ping() implements Signal {}

    record Pong() implements Signal {}

    /** The sender sees the control connection on the loopback. */
    record Loopback(Connection.Ports ports) implements Signal {}

    /**
     * A packet of filler has arrived.
     *
     * @param sentNanos the packet's timestamp
     * @param queuedNanos how long the packet has waited in queues
     */
    record FillerReceipt(int length, long sentNanos, long queuedNanos) implements Signal {}
}
