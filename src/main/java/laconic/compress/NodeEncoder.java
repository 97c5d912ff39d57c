package laconic.compress;

import laconic.math.Draw;
import laconic.math.FloatSource;
import laconic.math.Formula;
import laconic.math.Span;

/** The base of the compressors' encoders, which can nest their output in another encoder's payload. It owns buffers for one length. */
abstract class NodeEncoder implements Compressor.Encoder {

    /** The largest number of coordinates. */
    final int dimension;

    private final Output out;

    /** The buffer for x − y; null until it is needed. */
    private double[] difference;

    /** The nesting depth of this encoder's payloads, including its own level. */
    final int depth;

    NodeEncoder(int dimension, Wire wire) {
        this(dimension, wire, 0);
    }

    /** An encoder whose nested parts have the depth {@code inner}. */
    NodeEncoder(int dimension, Wire wire, int inner) {
        if (dimension < 1) {
            throw new IllegalArgumentException("dimension = " + dimension + " is not a count of at least 1");
        }
        if (inner >= Format.DEPTH_MAX) {
            throw new IllegalArgumentException("compressors within compressors go to depth " + Format.DEPTH_MAX);
        }
        this.depth = inner + 1;
        this.dimension = dimension;
        this.out = new Output(dimension, wire);
    }

    /** The encoder of a compressor that is used within another. */
    static NodeEncoder of(Compressor compressor, int dimension, Wire wire) {
        if (compressor.encoder(dimension, wire) instanceof NodeEncoder encoder) {
            return encoder;
        }
        throw new IllegalArgumentException(compressor + " cannot be a part of another compressor");
    }

    /**
     * Writes C(x) for the m ≤ dimension coordinates {@code x[offset … offset+m-1]}. Returns false if the result is the zero vector; the
     * caller must then discard what was written.
     */
    abstract boolean write(double[] x, int offset, int m, Draw draw, Output out);

    /** The same for a span of a float32 vector. */
    boolean write(FloatSource x, Span span, Draw draw, Output out) {
        return write(x.widened(span.from(), span.length()), 0, span.length(), draw, out);
    }

    /** Writes C(x) for a whole vector that the formula computes into x. Returns false if the result is zero. */
    boolean write(Formula formula, double[] x, Draw draw, Output out) {
        formula.write(x);
        return write(x, 0, dimension, draw, out);
    }

    /** Writes C(x − y). Returns false if the result is zero. */
    boolean write(double[] x, double[] y, Draw draw, Output out) {
        if (difference == null) {
            difference = new double[dimension];
        }
        return write(Formula.difference(x, y), difference, draw, out);
    }

    @Override
    public final Payload encode(double[] x, Draw draw) {
        return encode(Formula.written(), x, draw);
    }

    @Override
    public final Payload encode(Formula formula, double[] x, Draw draw) {
        begin(x);
        return end(write(formula, x, draw, out), draw);
    }

    @Override
    public final Payload encode(double[] x, double[] y, Draw draw) {
        begin(x);
        return end(write(x, y, draw, out), draw);
    }

    /** Compresses a span that is shorter than x. The payload is zero elsewhere. */
    final Payload encode(double[] x, Span span, Draw draw) {
        begin(x);
        FragmentCode.write(span, out);
        return end(write(x, span.from(), span.length(), draw, out), draw);
    }

    final Payload encode(FloatSource x, Span span, Draw draw) {
        begin();
        if (span.length() < dimension) {
            FragmentCode.write(span, out);
        }
        return end(write(x, span, draw, out), draw);
    }

    private void begin(double[] x) {
        if (x.length != dimension) {
            throw new IllegalArgumentException(
                    "a vector of " + x.length + " coordinates where " + dimension + " are due");
        }
        begin();
    }

    private void begin() {
        out.sink.rewind(0);
        out.levels = new Levels();
    }

    private Payload end(boolean any, Draw draw) {
        if (!any) {
            ZeroCode.write(0, out);
        }
        return new Payload(out.sink.toBytes(), dimension, draw, out.levels);
    }
}
