package laconic.math;

/**
 * What a pass saw of float32 values.
 *
 * @param pieces the sum of what {@link Kernels} says of pieces
 */
public record Float32Summary(long pieces) {

    /** Whether one is not zero. */
    public boolean any() {
        return (int) pieces != 0;
    }

    /** Whether none is infinite or NaN. */
    public boolean finite() {
        return pieces >>> 32 == 0;
    }
}
