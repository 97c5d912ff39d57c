/** The actors that host nodes, in one JVM or on an Akka cluster. Begin with {@link laconic.actor.host.NodeActor}, then {@link laconic.actor.member.ClusterMember}. */
package laconic.actor;
