/** Kernels over plain arrays, and counter-based random numbers. Begin with {@link laconic.math.Randomness}. */
package laconic.math;
