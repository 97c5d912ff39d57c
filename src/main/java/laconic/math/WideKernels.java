package laconic.math;

import java.util.Arrays;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * The SIMD {@link Kernels}, written with Java's Vector API; {@link PlainKernels} handles the remainder of each array. No SIMD vector is
 * passed to a method of ours: a call that is not inlined would allocate an object for it.
 */
final class WideKernels implements Kernels {

    /**
     * Four lanes, also where the registers have eight. The signs need four. With two widths in one JVM, the compiler of JDK 17 allocates
     * the vectors of both, and the passes take up to ten times as long.
     */
    static final VectorSpecies<Double> DOUBLES = DoubleVector.SPECIES_256;

    static final int N = DOUBLES.length();
    /** Whether one instruction multiplies longs, as with AVX-512. Without it products are faster one by one. */
    private static final boolean MULTIPLIES = LongVector.SPECIES_PREFERRED.length() >= 8;
    /** The shape of a float32 vector with as many lanes as {@link #DOUBLES}. */
    private static final VectorShape HALF = VectorShape.forBitSize(DOUBLES.vectorBitSize() / 2);

    private static final VectorSpecies<Float> FLOATS = HALF.withLanes(float.class);
    private static final VectorSpecies<Byte> BYTES = HALF.withLanes(byte.class);
    /** Only for storing. {@link WideFloatSignKernels} computes with wider vectors of integers, and a second width would slow both. */
    private static final VectorSpecies<Integer> INTS = HALF.withLanes(int.class);

    static final VectorSpecies<Long> LONGS = DOUBLES.vectorShape().withLanes(long.class);
    /** 2^52. Doubles of this size are spaced by 1, so their low bits hold an integer. */
    private static final double ONES = 0x1p52;

    /** The bits of the double 1.0. */
    private static final long ONE = 0x3FF0000000000000L;

    private static final long LAST_BITS = (1L << 52) - 1;
    private static final long EXPONENT_UNIT = 1L << 52;
    private static final long GAMMA = SeededRandomness.GAMMA;
    /** The multiples 1γ, 2γ, … of the counter's increment. */
    private static final LongVector COUNTER =
            LongVector.zero(LONGS).addIndex(1).add(1).mul(GAMMA);

    /**
     * Adding a vector to this one changes no bit. JDK 17 may not know the class of a sum that a loop carries. A call on such a sum then makes
     * it allocate the sum in every iteration, so the sum is only an argument.
     */
    static final DoubleVector NOTHING = DoubleVector.broadcast(DOUBLES, -0.0);

    static final LongVector NO_BITS = LongVector.zero(LONGS);

    static final LongVector INDICES = LongVector.zero(LONGS).addIndex(1);

    /** How far each lane is from the last. */
    static final LongVector TO_LAST = LongVector.broadcast(LONGS, N - 1).sub(INDICES);

    /** Room for a digest's unfinished hashes. It fits the first-level cache. */
    private static final ThreadLocal<long[]> HASHES = ThreadLocal.withInitial(() -> new long[512]);

    @Override
    public long put(double factor, double[] x, int from, int count, byte[] bytes, int at) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector value = DoubleVector.fromArray(DOUBLES, x, from + j).mul(factor);
            FloatVector narrow = (FloatVector) value.convertShape(VectorOperators.D2F, FLOATS, 0);
            narrow.reinterpretAsBytes().intoArray(bytes, at + 4 * j);
        }
        PLAIN.put(factor, x, from + whole, count - whole, bytes, at + 4 * whole);
        return scan(bytes, at, count);
    }

    @Override
    public long put(double[] x, double[] y, int from, int count, byte[] bytes, int at) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector value =
                    DoubleVector.fromArray(DOUBLES, x, from + j).sub(DoubleVector.fromArray(DOUBLES, y, from + j));
            FloatVector narrow = (FloatVector) value.convertShape(VectorOperators.D2F, FLOATS, 0);
            narrow.reinterpretAsBytes().intoArray(bytes, at + 4 * j);
        }
        PLAIN.put(x, y, from + whole, count - whole, bytes, at + 4 * whole);
        return scan(bytes, at, count);
    }

    @Override
    public long scan(byte[] bytes, int at, int count) {
        int whole = count - count % N;
        LongVector some = LongVector.zero(LONGS);
        LongVector carry = some;
        for (int j = 0; j < whole; j += N) {
            DoubleVector value = (DoubleVector) ByteVector.fromArray(BYTES, bytes, at + 4 * j)
                    .reinterpretAsFloats()
                    .convertShape(VectorOperators.F2D, DOUBLES, 0);
            LongVector magnitude = value.abs().reinterpretAsLongs();
            some = magnitude.or(some);
            carry = magnitude.add(EXPONENT_UNIT).or(carry);
        }
        long any = NO_BITS.or(some).reduceLanes(VectorOperators.OR) == 0 ? 0 : SOME;
        long notFinite = NO_BITS.or(carry).reduceLanes(VectorOperators.OR) >= 0 ? 0 : NOT_FINITE;
        return any + notFinite + PLAIN.scan(bytes, at + 4 * whole, count - whole);
    }

    @Override
    public long add(byte[] bytes, int at, int count, double rate, double[] v, int to) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector value = (DoubleVector) ByteVector.fromArray(BYTES, bytes, at + 4 * j)
                    .reinterpretAsFloats()
                    .convertShape(VectorOperators.F2D, DOUBLES, 0);
            DoubleVector.fromArray(DOUBLES, v, to + j).add(value.mul(rate)).intoArray(v, to + j);
        }
        return PLAIN.add(bytes, at + 4 * whole, count - whole, rate, v, to + whole);
    }

    @Override
    public void addRounded(double[] z, int from, int count, float[] x, int to) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector sum = DoubleVector.fromArray(DOUBLES, z, from + j)
                    .add(FloatVector.fromArray(FLOATS, x, to + j).convertShape(VectorOperators.F2D, DOUBLES, 0));
            ((FloatVector) sum.convertShape(VectorOperators.D2F, FLOATS, 0)).intoArray(x, to + j);
        }
        PLAIN.addRounded(z, from + whole, count - whole, x, to + whole);
    }

    @Override
    public void narrow(double[] z, int from, int count, float[] x, int to) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector wide = DoubleVector.fromArray(DOUBLES, z, from + j);
            ((FloatVector) wide.convertShape(VectorOperators.D2F, FLOATS, 0)).intoArray(x, to + j);
        }
        PLAIN.narrow(z, from + whole, count - whole, x, to + whole);
    }

    @Override
    public void round(double[] x, int from, int to) {
        int whole = to - (to - from) % N;
        for (int j = from; j < whole; j += N) {
            DoubleVector rounded = (DoubleVector) DoubleVector.fromArray(DOUBLES, x, j)
                    .convertShape(VectorOperators.D2F, FLOATS, 0)
                    .convertShape(VectorOperators.F2D, DOUBLES, 0);
            rounded.intoArray(x, j);
        }
        PLAIN.round(x, whole, to);
    }

    @Override
    public long widen(float[] x, int from, int count, double[] into, int to) {
        int whole = count - count % N;
        LongVector carry = LongVector.zero(LONGS);
        for (int j = 0; j < whole; j += N) {
            DoubleVector value = (DoubleVector)
                    FloatVector.fromArray(FLOATS, x, from + j).convertShape(VectorOperators.F2D, DOUBLES, 0);
            carry = value.abs().reinterpretAsLongs().add(EXPONENT_UNIT).or(carry);
            value.intoArray(into, to + j);
        }
        return (NO_BITS.or(carry).reduceLanes(VectorOperators.OR) >= 0 ? 0 : NOT_FINITE)
                | PLAIN.widen(x, from + whole, count - whole, into, to + whole);
    }

    @Override
    public void drain(double[] part, int count, double inverse, double rate, double[] v, int to) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector step =
                    DoubleVector.fromArray(DOUBLES, part, j).mul(inverse).mul(rate);
            DoubleVector.fromArray(DOUBLES, v, to + j).add(step).intoArray(v, to + j);
            DoubleVector.zero(DOUBLES).intoArray(part, j);
        }
        for (int j = whole; j < count; j++) {
            v[to + j] += rate * (part[j] * inverse);
            part[j] = 0;
        }
    }

    /** Tests 64 entries against the bound without a branch, because a branch would be mispredicted. */
    @Override
    public int collect(
            double[] x, int offset, int from, int to, long bound, int[] position, long[] magnitude, int found) {
        int count = found;
        int start = from;
        for (; start + Long.SIZE <= to && count + Long.SIZE <= position.length; start += Long.SIZE) {
            for (long bits = reach(x, offset + start, bound); bits != 0; bits &= bits - 1) {
                int j = start + Long.numberOfTrailingZeros(bits);
                position[count] = j;
                magnitude[count++] = Double.doubleToRawLongBits(x[offset + j]) & Long.MAX_VALUE;
            }
        }
        return PLAIN.collect(x, offset, start, to, bound, position, magnitude, count);
    }

    /** Bit j is set if the magnitude of {@code x[from + j]} reaches a bound. */
    private static long reach(double[] x, int from, long bound) {
        LongVector below = LongVector.broadcast(LONGS, bound - 1);
        LongVector bits = LongVector.zero(LONGS);
        for (int j = 0; j < Long.SIZE; j += N) {
            LongVector magnitudes = DoubleVector.fromArray(DOUBLES, x, from + j)
                    .reinterpretAsLongs()
                    .and(Long.MAX_VALUE);
            bits = bits.lanewise(VectorOperators.LSHR, N)
                    .or(below.sub(magnitudes).and(Long.MIN_VALUE));
        }
        return bits.lanewise(VectorOperators.LSHR, TO_LAST).reduceLanes(VectorOperators.OR);
    }

    /** Adds 2^52 to round, which leaves the integers in the low bits. On JDK 17 a conversion would be a call for every entry. */
    @Override
    public boolean even(double[] x, int from, int n, double factor, int most, long[] uniform, int[] level, int to) {
        int whole = n - n % N;
        for (int j = 0; j < whole; j += N) {
            LongVector integer = LongVector.fromArray(LONGS, uniform, j);
            DoubleVector u = integer.lanewise(VectorOperators.LSHR, 32)
                    .or(Quantisation.HIGH)
                    .reinterpretAsDoubles()
                    .sub(Quantisation.HIGH_AND_LOW)
                    .add(integer.and(Quantisation.LOW_BITS).or(Quantisation.LOW).reinterpretAsDoubles());
            DoubleVector entry = DoubleVector.fromArray(DOUBLES, x, from + j);
            DoubleVector value = entry.abs().mul(factor).add(u);
            DoubleVector rounded = value.add(ONES);
            VectorMask<Long> up =
                    rounded.sub(ONES).compare(VectorOperators.GT, value).cast(LONGS);
            LongVector magnitude =
                    rounded.reinterpretAsLongs().and(LAST_BITS).sub(1, up).min(most);
            LongVector sign = entry.reinterpretAsLongs().lanewise(VectorOperators.ASHR, 63);
            magnitude
                    .lanewise(VectorOperators.XOR, sign)
                    .sub(sign)
                    .convertShape(VectorOperators.L2I, INTS, 0)
                    .reinterpretAsInts()
                    .intoArray(level, to + j);
        }
        for (int j = whole; j < n; j++) {
            int magnitude = Math.min((int) (Math.abs(x[from + j]) * factor + uniform[j] * 0x1p-53), most);
            level[to + j] = x[from + j] < 0 ? -magnitude : magnitude;
        }
        return true;
    }

    /**
     * Tests groups of N entries at once, and ignores the low bits of u that the hash's last step makes. It returns every group in which |x|
     * factor + u may reach 1, and the incomplete last group.
     */
    @Override
    public int[] reaching(double[] x, int offset, int from, int to, double factor, long key) {
        if (!MULTIPLIES) {
            return PLAIN.reaching(x, offset, from, to, factor, key);
        }
        int whole = to - (to - from) % N;
        int[] group = new int[Formula.PART / N];
        int[] found = new int[Formula.PART];
        int count = 0;
        for (int start = from; start < whole; start += Formula.PART) {
            int groups = 0;
            for (int j = start; j < Math.min(whole, start + Formula.PART); j += N) {
                LongVector z = COUNTER.add(key + j * GAMMA);
                z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 30))
                        .mul(SeededRandomness.FIRST);
                z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 27))
                        .mul(SeededRandomness.SECOND);
                DoubleVector aboveOne =
                        z.lanewise(VectorOperators.LSHR, 12).or(ONE).reinterpretAsDoubles();
                DoubleVector value = DoubleVector.fromArray(DOUBLES, x, offset + j)
                        .abs()
                        .mul(factor)
                        .add(aboveOne);
                group[groups] = j;
                groups += value.compare(VectorOperators.GE, 2 - 0x1p-30).anyTrue() ? 1 : 0;
            }
            found = found.length < count + N * groups ? Arrays.copyOf(found, 2 * found.length) : found;
            for (int g = 0; g < groups; g++) {
                for (int j = group[g]; j < group[g] + N; j++) {
                    found[count++] = j;
                }
            }
        }
        found = Arrays.copyOf(found, count + to - whole);
        for (int j = whole; j < to; j++) {
            found[count++] = j;
        }
        return found;
    }

    @Override
    public long digest(double[] x, int start, int end) {
        int whole = end - (end - start) % N;
        if (!MULTIPLIES) {
            long[] hashes = HASHES.get();
            long sum = PLAIN.digest(x, whole, end);
            for (int from = start; from < whole; from += hashes.length) {
                sum += digest(x, from, Math.min(hashes.length, whole - from), hashes);
            }
            return sum;
        }
        LongVector sum = LongVector.zero(LONGS);
        for (int from = start; from < whole; from += N) {
            LongVector z = DoubleVector.fromArray(DOUBLES, x, from)
                    .reinterpretAsLongs()
                    .add(COUNTER.add(from * GAMMA));
            z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 30))
                    .mul(SeededRandomness.FIRST);
            z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 27))
                    .mul(SeededRandomness.SECOND);
            sum = sum.add(z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 31)));
        }
        return sum.reduceLanes(VectorOperators.ADD) + PLAIN.digest(x, whole, end);
    }

    /** Multiplies one by one, and leaves the hash's first and last steps to SIMD. That takes two thirds of the plain loop's time. */
    private static long digest(double[] x, int from, int count, long[] hashes) {
        LongVector counter = COUNTER.add(from * GAMMA);
        for (int j = 0; j < count; j += N) {
            LongVector z = DoubleVector.fromArray(DOUBLES, x, from + j)
                    .reinterpretAsLongs()
                    .add(counter);
            z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 30))
                    .intoArray(hashes, j);
            counter = counter.add(N * GAMMA);
        }
        for (int j = 0; j < count; j += 2) { // In pairs, so that the compiler does not vectorize this loop.
            long one = hashes[j] * SeededRandomness.FIRST;
            hashes[j] = (one ^ one >>> 27) * SeededRandomness.SECOND;
            long other = hashes[j + 1] * SeededRandomness.FIRST;
            hashes[j + 1] = (other ^ other >>> 27) * SeededRandomness.SECOND;
        }
        LongVector sum = LongVector.zero(LONGS);
        for (int j = 0; j < count; j += N) {
            LongVector z = LongVector.fromArray(LONGS, hashes, j);
            sum = sum.add(z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 31)));
        }
        return sum.reduceLanes(VectorOperators.ADD);
    }
}
