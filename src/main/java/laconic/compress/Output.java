package laconic.compress;

import laconic.compress.coding.Sink;
import laconic.math.Vectors;

/** Writes one compressed vector's bytes: a buffer that knows the payload's wire type and writes its header. */
final class Output {

    final Sink sink = new Sink();
    final Wire wire;
    /** The cache of levels for the payload that is being written. */
    Levels levels = new Levels();

    private final int dimension;

    Output(int dimension, Wire wire) {
        this.dimension = dimension;
        this.wire = wire;
    }

    /** Writes a part's tag, and behind the first one the payload's dimension. */
    void tag(Kind kind) {
        boolean first = sink.position() == 0;
        sink.u8(Format.VERSION << 6 | wire.ordinal() << 5 | kind.ordinal());
        if (first) {
            sink.varint(dimension);
        }
    }

    /** Writes a value that is of the wire type already. */
    void value(double value) {
        if (wire == Wire.FLOAT32) {
            sink.float32((float) value);
        } else {
            sink.float64(value);
        }
    }

    double round(double value) {
        return finite(wire.round(value));
    }

    double finite(double value) {
        if (!Double.isFinite(value)) {
            throw new NonFiniteException("a value, norm or scale that is to travel is not finite in " + wire);
        }
        return value;
    }

    /** Refuses infinities and NaN among {@code x[offset … offset+m-1]}, for compressors that may not read every entry. */
    void finite(double[] x, int offset, int m) {
        if (!Vectors.finite(x, offset, offset + m)) {
            finite(Double.NaN);
        }
    }
}
