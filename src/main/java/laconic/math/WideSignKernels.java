package laconic.math;

import static laconic.math.WideKernels.DOUBLES;
import static laconic.math.WideKernels.INDICES;
import static laconic.math.WideKernels.LONGS;
import static laconic.math.WideKernels.N;
import static laconic.math.WideKernels.NOTHING;
import static laconic.math.WideKernels.NO_BITS;
import static laconic.math.WideKernels.TO_LAST;

import java.util.stream.IntStream;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorOperators;

/** The SIMD {@link SignKernels}, with the vectors of {@link WideKernels}. */
final class WideSignKernels extends SignKernels {

    /** Four factors for each four bits of zeros and four of signs: 1, −1, or −0, which changes no sum. */
    private static final double[] FACTORS = IntStream.range(0, 4 * 256)
            .mapToDouble(i -> (i / 64 >> i % 4 & 1) == 1 ? -0.0 : (i / 4 >> i % 4 & 1) == 1 ? -1 : 1)
            .toArray();

    @Override
    public void addSigns(int[] below, int[] zero, int from, int count, long step, double[] v, int to) {
        double size = Math.abs(Double.longBitsToDouble(step));
        if (!Double.isFinite(size)) {
            PLAIN.addSigns(below, zero, from, count, step, v, to);
            return;
        }
        int flip = (int) (step >> 63);
        for (int w = 0; w < count; w++) {
            if (zero[from + w] == 0) {
                addSigns(below[from + w], step, v, to + w * Integer.SIZE);
            } else {
                addSigns(below[from + w] ^ flip, zero[from + w], size, v, to + w * Integer.SIZE);
            }
        }
    }

    /** Without zeros, each bit is shifted into the sign of the step. That takes half the time of a look-up. */
    private static void addSigns(int signs, long step, double[] v, int to) {
        LongVector bits = LongVector.broadcast(LONGS, signs).lanewise(VectorOperators.LSHR, INDICES);
        for (int b = 0; b < Integer.SIZE; b += 4) {
            bits.lanewise(VectorOperators.LSHL, Long.SIZE - 1)
                    .lanewise(VectorOperators.XOR, step)
                    .reinterpretAsDoubles()
                    .add(DoubleVector.fromArray(DOUBLES, v, to + b))
                    .intoArray(v, to + b);
            bits = bits.lanewise(VectorOperators.LSHR, 4);
        }
    }

    private static void addSigns(int signs, int zeros, double size, double[] v, int to) {
        for (int b = 0; b < Integer.SIZE; b += 4) {
            DoubleVector.fromArray(DOUBLES, FACTORS, (zeros >>> b << 6 | (signs >>> b & 15) << 2) & 0x3FC)
                    .mul(size)
                    .add(DoubleVector.fromArray(DOUBLES, v, to + b))
                    .intoArray(v, to + b);
        }
    }

    /** The method of {@link SignKernels#signs}, with one lane for each of the four sums. */
    @Override
    public void signs(double[] x, int from, int first, int count, int[] below, int[] zero, double[] sums) {
        DoubleVector sum = DoubleVector.fromArray(DOUBLES, sums, 0);
        for (int w = first; w < first + count; w++) {
            LongVector signs = LongVector.zero(LONGS);
            LongVector less = signs;
            for (int b = 0; b < Integer.SIZE; b += 4) {
                DoubleVector value = DoubleVector.fromArray(DOUBLES, x, from + w * Integer.SIZE + b);
                LongVector bits = value.reinterpretAsLongs();
                sum = sum.add(value.abs());
                signs = signs.lanewise(VectorOperators.LSHR, 4).or(bits.and(Long.MIN_VALUE));
                less = less.lanewise(VectorOperators.LSHR, 4).or(bits.sub(1).and(Long.MIN_VALUE));
            }
            long both = signs.or(less.lanewise(VectorOperators.LSHR, Integer.SIZE))
                    .lanewise(VectorOperators.LSHR, TO_LAST)
                    .reduceLanes(VectorOperators.OR);
            below[w] = (int) (both | both >>> Integer.SIZE);
            zero[w] = (int) (both ^ both >>> Integer.SIZE);
        }
        sum.intoArray(sums, 0);
    }

    @Override
    public boolean signsWithoutZeros(double[] x, int from, int[] below, double[] sums) {
        DoubleVector sum = DoubleVector.fromArray(DOUBLES, sums, 0);
        DoubleVector squares = sum;
        LongVector less = sum.reinterpretAsLongs();
        for (int w = 0; w < SIGNS / Long.SIZE; w++) {
            LongVector signs = LongVector.zero(LONGS);
            for (int b = 0; b < Long.SIZE; b += N) {
                DoubleVector value = DoubleVector.fromArray(DOUBLES, x, from + w * Long.SIZE + b);
                DoubleVector magnitude = value.abs();
                sum = magnitude.add(sum);
                squares = value.mul(value).add(squares);
                signs = signs.lanewise(VectorOperators.LSHR, N)
                        .or(value.reinterpretAsLongs().and(Long.MIN_VALUE));
                less = magnitude.reinterpretAsLongs().sub(1).or(less);
            }
            long words = signs.lanewise(VectorOperators.LSHR, TO_LAST).reduceLanes(VectorOperators.OR);
            below[2 * w] = (int) words;
            below[2 * w + 1] = (int) (words >>> Integer.SIZE);
        }
        NOTHING.add(sum).intoArray(sums, 0);
        NOTHING.add(squares).intoArray(sums, LANES);
        return NO_BITS.or(less).reduceLanes(VectorOperators.OR) >= 0;
    }

    @Override
    public boolean exceeds(double[] x, int from, int count, double bound) {
        DoubleVector bounds = DoubleVector.broadcast(DOUBLES, bound);
        LongVector signs = bounds.abs().reinterpretAsLongs();
        for (int j = from; j < from + count; j += N) {
            signs = bounds.sub(DoubleVector.fromArray(DOUBLES, x, j).abs())
                    .reinterpretAsLongs()
                    .or(signs);
        }
        return NO_BITS.or(signs).reduceLanes(VectorOperators.OR) < 0;
    }
}
