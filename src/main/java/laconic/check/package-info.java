/**
 * Verifies that a simulated run under faults computes the method exactly: reference implementations, invariants, and fault generation and
 * shrinking. Begin with {@link laconic.check.Invariants}.
 */
package laconic.check;
