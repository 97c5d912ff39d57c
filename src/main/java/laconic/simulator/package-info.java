/**
 * Runs nodes in virtual time, over a network whose faults a seed decides. Begin with {@link laconic.simulator.Simulator};
 * {@link laconic.simulator.PlainLoop} is the minimal host.
 */
package laconic.simulator;
