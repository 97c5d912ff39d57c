package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/**
 * Validates and decodes the bytes of a {@link Payload}, a compressed vector, in version 1 of the wire format.
 *
 * <p>A payload is one part. A part begins with a tag byte (version in two bits, wire type in one, kind in five), in the first
 * part followed by the varint d; then what the kind needs, which may be further parts, to depth 6. A zero vector is always
 * the kind ZERO. Decoding is total: bytes are a payload of exactly one form or a {@link DecodeException}; it adds into the
 * caller's array, allocates no more than the bytes that are there or d justify, and takes time linear in both.
 *
 * <p>Theoretical bits follow the usual counts: F a value, ⌈log₂ C(d,k)⌉ an index set that travels, F + d (1 + ⌈log₂(s+1)⌉) a
 * dithering of s levels, F + d log₂ 3 TernGrad, 9 d (float32) or 12 d natural compression, F + d a scaled sign, 1 a zero
 * vector; a composition adds its parts.
 */
final class Format {

    static final int VERSION = 1;
    static final int DEPTH_MAX = 6;

    private Format() {}

    /** Validates a sparse payload and returns its entries. Null if they are slow to decode; the payload may still be valid. */
    static Entries checked(byte[] bytes, int dimension, Draw draw, Levels levels) throws DecodeException {
        Input in = new Input(bytes, dimension, true, levels);
        Entries entries = in.entries(dimension, draw);
        return entries != null && in.source.remaining() == 0 ? entries : null;
    }

    /** Refuses bytes that are not a payload of {@code dimension} coordinates; returns its theoretical bits. */
    static double check(byte[] bytes, int dimension, Draw draw, Levels levels) throws DecodeException {
        Input in = new Input(bytes, dimension, true, levels);
        double bits = in.read(dimension, draw, null, 0, 0);
        if (in.source.remaining() != 0) {
            throw new DecodeException(in.source.remaining() + " bytes behind the end of the payload");
        }
        return bits;
    }

    /** v += rate · (the payload's vector); the bytes have been checked. Returns its theoretical bits. */
    static double addTo(byte[] bytes, int dimension, Draw draw, Levels levels, double rate, double[] v) {
        if (v.length != dimension) {
            throw new IllegalArgumentException(
                    "a vector of " + v.length + " coordinates where " + dimension + " are due");
        }
        return read(bytes, dimension, levels, in -> in.read(dimension, draw, v, 0, rate));
    }

    interface Reading<T> {
        T from(Input in) throws DecodeException;
    }

    static <T> T read(byte[] checked, int dimension, Levels levels, Reading<T> reading) {
        try {
            return reading.from(new Input(checked, dimension, false, levels));
        } catch (DecodeException e) {
            throw new IllegalStateException("a payload that was checked does not decode", e);
        }
    }

    /** ⌈log₂ v⌉ for v ≥ 1. */
    static int ceilLog2(long v) {
        return 64 - Long.numberOfLeadingZeros(v - 1);
    }

    /** Caches the last result of {@link #subsetBits}, whose arguments rarely change. */
    private record Subset(int m, int k, double bits) {}

    private static volatile Subset lastSubset = new Subset(1, 1, 0);

    /** ⌈log₂ C(m,k)⌉, by Stirling's series, which is off by less than 1e-9 of a bit. */
    static double subsetBits(int m, int k) {
        Subset last = lastSubset;
        if (last.m != m || last.k != k) {
            last = new Subset(m, k, k == 1 ? ceilLog2(m) : StrictMath.ceil(log2Binomial(m, k) - 1e-9));
            lastSubset = last;
        }
        return last.bits;
    }

    /** log₂ C(m,k). */
    static double log2Binomial(int m, int k) {
        if (k == 0 || k == m) {
            return 0;
        }
        return (lnFactorial(m) - lnFactorial(k) - lnFactorial(m - k)) / StrictMath.log(2);
    }

    private static double lnFactorial(int n) {
        if (n < 16) {
            double product = 1;
            for (int j = 2; j <= n; j++) {
                product *= j;
            }
            return StrictMath.log(product);
        }
        double x = n + 1.0;
        double inverse = 1 / (x * x);
        double series = (1.0 / 12 - inverse * (1.0 / 360 - inverse * (1.0 / 1260 - inverse / 1680))) / x;
        return (x - 0.5) * StrictMath.log(x) - x + 0.5 * StrictMath.log(2 * Math.PI) + series;
    }
}
