/** Submits runs to a cluster and follows them, without joining it. Begin with {@link laconic.cluster.client.ClusterSubmission}. */
package laconic.cluster.client;
