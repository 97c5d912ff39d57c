/** Gossip topologies: graphs, and the weights with which peers average. Begin with {@link laconic.method.topology.MixingMatrix}. */
package laconic.method.topology;
