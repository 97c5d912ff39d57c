package laconic.network.link;

/** What a link carries: a packet for an endpoint, or a signal for the link's other end. */
sealed interface LinkMessage permits Packet, Signal {}
