/** A cluster's members: a server with its runs, and hosts of workers and peers. Begin with {@link laconic.cluster.member.ClusterMember}. */
package laconic.cluster.member;
