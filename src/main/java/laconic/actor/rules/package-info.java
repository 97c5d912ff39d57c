/** State machines, free of Akka, that place a run's nodes on cluster members. Begin with {@link laconic.actor.rules.Placement}. */
package laconic.actor.rules;
