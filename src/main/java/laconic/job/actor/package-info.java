/** The typed actors that host a job's state machines, and the dispatcher for calls that block. Begin with {@link laconic.job.actor.JobActor}. */
package laconic.job.actor;
