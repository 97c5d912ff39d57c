package laconic.compress;

import java.util.function.IntToDoubleFunction;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Source;
import laconic.math.Draw;
import laconic.math.Float32Summary;

/** The wire format of an uncompressed vector: its m values as float32 or float64. */
final class DenseCode implements Code {

    /** Writes factor · x at the given positions (all m in order where null); false when every value rounds to zero. */
    static boolean write(double[] x, int offset, int[] position, int m, double factor, Output out) {
        if (out.wire != Wire.FLOAT32) {
            return write(m, j -> factor * x[offset + (position == null ? j : position[j])], out);
        }
        out.tag(Kind.DENSE);
        return any(
                position == null
                        ? out.sink.floats(factor, x, offset, m)
                        : out.sink.floats(factor, gathered(x, offset, position, m), 0, m),
                out);
    }

    /** Copies the values at these positions. The loop has only loads, so that their cache misses overlap. */
    private static double[] gathered(double[] x, int offset, int[] position, int m) {
        double[] values = new double[m];
        for (int j = 0; j < m; j++) {
            values[j] = x[offset + position[j]];
        }
        return values;
    }

    /** Writes x − y; false when every value rounds to zero. */
    static boolean write(double[] x, double[] y, Output out) {
        if (out.wire != Wire.FLOAT32) {
            return write(x.length, j -> x[j] - y[j], out);
        }
        out.tag(Kind.DENSE);
        return any(out.sink.floats(x, y), out);
    }

    private static boolean write(int m, IntToDoubleFunction values, Output out) {
        out.tag(Kind.DENSE);
        out.sink.last(Math.multiplyExact(m, out.wire.bits() / 8));
        boolean any = false;
        for (int j = 0; j < m; j++) {
            double value = out.round(values.applyAsDouble(j));
            any |= value != 0;
            out.value(value);
        }
        return any;
    }

    private static boolean any(Float32Summary seen, Output out) {
        if (!seen.finite()) {
            out.finite(Double.NaN);
        }
        return seen.any();
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        in.source.require((long) m * in.wire.bits() / 8);
        if (v == null && in.check) {
            check(in, m);
        } else if (v == null) {
            in.source.position(in.source.position() + m * in.wire.bits() / 8);
        } else if (in.wire == Wire.FLOAT32) {
            in.source.add(m, rate, v, offset);
        } else {
            for (int j = 0; j < m; j++) {
                v[offset + j] += rate * in.source.float64();
            }
        }
        return (double) m * in.wire.bits();
    }

    @Override
    public Ranged ranged(Input in, int m) {
        if (in.wire != Wire.FLOAT32) {
            return null;
        }
        Source values = in.source.here();
        in.source.position(values.position() + 4 * m);
        return (v, at, rate, from, to) -> values.add(from, to - from, rate, v, at);
    }

    private static void check(Input in, int m) throws DecodeException {
        boolean any = false;
        boolean finite = true;
        if (in.wire == Wire.FLOAT32) {
            Float32Summary seen = in.source.scanFloats(m);
            any = seen.any();
            finite = seen.finite();
        } else {
            for (int j = 0; j < m; j++) {
                double value = in.source.float64();
                any |= value != 0;
                finite &= Double.isFinite(value);
            }
        }
        if (!(finite && any)) {
            throw new DecodeException(finite ? "a zero vector written out" : "a value that is not finite");
        }
    }
}
