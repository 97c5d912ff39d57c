package laconic.compress;

/** The floating-point type of values on the wire; state is always float64. */
public enum Wire {
    FLOAT32,
    FLOAT64;

    /** Bits of one value. */
    public int bits() {
        return this == FLOAT32 ? Float.SIZE : Double.SIZE;
    }

    /** The value that arrives when {@code value} is sent; infinite where it overflows the wire type. */
    public double round(double value) {
        return this == FLOAT32 ? (float) value : value;
    }
}
