/** Gossip topologies: graphs, and the weights with which peers average. Begin with {@link laconic.topology.MixingMatrix}. */
package laconic.topology;
