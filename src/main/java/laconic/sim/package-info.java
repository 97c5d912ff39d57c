/**
 * Runs nodes in virtual time, over a network whose faults a seed decides. Begin with {@link laconic.sim.Simulator};
 * {@link laconic.sim.PlainLoop} is the minimal host.
 */
package laconic.sim;
