/** Puts a real machine together: its identity, its network and its ports. Begin with {@link laconic.job.machine.Joining}. */
package laconic.job.machine;
