/** Submits runs to a cluster and follows them, without joining it. Begin with {@link laconic.actor.client.ClusterSubmission}. */
package laconic.actor.client;
