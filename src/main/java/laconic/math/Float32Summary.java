package laconic.math;

/**
 * The result of scanning float32 values: whether any is non-zero, and whether all are finite.
 *
 * @param pieces the sum of the flags that {@link Kernels} returns for each piece
 */
public record Float32Summary(long pieces) {

    /** Whether any value is not zero. */
    public boolean any() {
        return (int) pieces != 0;
    }

    /** Whether none is infinite or NaN. */
    public boolean finite() {
        return pieces >>> 32 == 0;
    }
}
