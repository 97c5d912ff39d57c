/** State machines, free of Akka, that place a run's nodes on cluster members. Begin with {@link laconic.cluster.rules.Placement}. */
package laconic.cluster.rules;
