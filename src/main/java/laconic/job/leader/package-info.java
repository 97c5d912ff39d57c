/** A leader's server and run directory. Begin with {@link laconic.job.leader.LocalServer}. */
package laconic.job.leader;
