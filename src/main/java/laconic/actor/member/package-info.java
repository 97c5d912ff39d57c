/** A cluster's members: a server with its runs, and hosts of workers and peers. Begin with {@link laconic.actor.member.ClusterMember}. */
package laconic.actor.member;
