/**
 * The interface between the protocol and its hosts, and the messages between nodes. Begin with {@link laconic.node.Node} and
 * {@link laconic.node.Outbox}, then {@link laconic.node.Message}, whose records name their sender and receiver.
 *
 * <p>The nodes themselves are in {@code server}, {@code slice} and {@code gossip}. They share {@code evaluation}, and report the records of
 * {@code event}.
 */
package laconic.node;
