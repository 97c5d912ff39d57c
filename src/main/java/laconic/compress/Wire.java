package laconic.compress;

/** The floating-point type of values on the wire; state is always float64. */
public enum Wire {
    FLOAT32(32),
    FLOAT64(64);

    private final int bits;

    Wire(int bits) {
        this.bits = bits;
    }

    /** Bits of one value. */
    public int bits() {
        return bits;
    }

    /** The value that arrives when {@code value} is sent; infinite where it overflows the wire type. */
    public double round(double value) {
        return this == FLOAT32 ? (float) value : value;
    }
}
