/**
 * Deals a run's steps and batches to the workers: as fast as each can take them, by the sites' shares, or equally. Begin with
 * {@link laconic.script.deal.Dealer}. The dealer and the hands have no clock and no thread, so a simulation runs them under faults.
 */
package laconic.script.deal;
