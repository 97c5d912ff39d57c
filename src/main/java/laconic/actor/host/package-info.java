/** Hosts nodes on actors, in one JVM or as part of a cluster. Begin with {@link laconic.actor.host.NodeActor}. */
package laconic.actor.host;
