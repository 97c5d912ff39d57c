/**
 * Training without a server: peers on a graph, and their coordinator. Begin with {@link laconic.node.gossip.PeerNode} and
 * {@link laconic.node.gossip.TickingEdge}.
 */
package laconic.node.gossip;
