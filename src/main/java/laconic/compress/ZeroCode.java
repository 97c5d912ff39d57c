package laconic.compress;

import laconic.math.Draw;

/** The wire format of the zero vector, for every compressor: a tag alone. */
enum ZeroCode implements Code {
    INSTANCE;

    /** The bits that the papers count for a zero vector. No other vector has this count. */
    static final double BITS = 1;

    /** Forgets what was written from {@code mark} on and writes the zero vector. */
    static void write(int mark, Output out) {
        out.sink.rewind(mark);
        out.levels.forget(mark);
        out.tag(Kind.ZERO);
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) {
        return BITS;
    }

    @Override
    public Entries entries(Input in, int m, Draw draw) {
        return Entries.NONE;
    }

    @Override
    public Ranged ranged(Input in, int m) {
        return Entries.NONE;
    }
}
