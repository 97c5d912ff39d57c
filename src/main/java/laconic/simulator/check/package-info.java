/**
 * Verifies that a simulated run under faults computes the method exactly: reference implementations, invariants, and fault generation and
 * shrinking. Begin with {@link laconic.simulator.check.Invariants}.
 */
package laconic.simulator.check;
