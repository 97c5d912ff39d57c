package laconic.math;

import static laconic.math.SignKernels.SIGNS;
import static laconic.math.WideFloatProductKernels.EXACT;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** The SIMD {@link FloatSignKernels}. JDK 17 has no instruction between a vector's mask and its bits, so shifts take that place. */
final class WideFloatSignKernels extends FloatSignKernels {

    private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_PREFERRED;
    private static final VectorSpecies<Integer> INTS = IntVector.SPECIES_PREFERRED;
    private static final int N = FLOATS.length();

    /** As {@link WideKernels#NOTHING}. */
    private static final FloatVector NOTHING = FloatVector.broadcast(FLOATS, -0f);

    private static final IntVector NO_BITS = IntVector.zero(INTS);

    /** How far each lane's bit of a mask is from the sign bit. */
    private static final IntVector TO_SIGN =
            IntVector.broadcast(INTS, Integer.SIZE - 1).sub(NO_BITS.addIndex(1));

    /** The same for the next vector. */
    private static final IntVector NEXT_TO_SIGN = TO_SIGN.sub(N);

    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

    @Override
    public void signs(float[] x, int from, int[] below, Magnitudes found) {
        measure(x, from, found);
        for (int j = 0; j < SIGNS; j += 2 * N) {
            int bits = FloatVector.fromArray(FLOATS, x, from + j)
                    .reinterpretAsInts()
                    .and(Integer.MIN_VALUE)
                    .lanewise(VectorOperators.LSHR, TO_SIGN)
                    .or(FloatVector.fromArray(FLOATS, x, from + N + j)
                            .reinterpretAsInts()
                            .and(Integer.MIN_VALUE)
                            .lanewise(VectorOperators.LSHR, NEXT_TO_SIGN))
                    .reduceLanes(VectorOperators.OR);
            below[j >> 5] = 2 * N == Integer.SIZE ? bits : below[j >> 5] >>> 2 * N | bits << Integer.SIZE - 2 * N;
        }
    }

    private static void measure(float[] x, int from, Magnitudes found) {
        FloatVector sum = FloatVector.broadcast(FLOATS, 0f);
        IntVector largest = IntVector.broadcast(INTS, 0);
        IntVector least = IntVector.broadcast(INTS, 1);
        for (int j = 0; j < SIGNS; j += N) {
            FloatVector magnitude = FloatVector.fromArray(FLOATS, x, from + j).abs();
            IntVector bits = magnitude.reinterpretAsInts();
            sum = magnitude.add(sum);
            largest = bits.max(largest);
            least = bits.min(least);
        }
        found.sum = NOTHING.add(sum).reduceLanes(VectorOperators.ADD);
        found.largest = Float.intBitsToFloat(NO_BITS.or(largest).reduceLanes(VectorOperators.MAX));
        found.hasZero = NO_BITS.or(least).reduceLanes(VectorOperators.AND) == 0;
    }

    @Override
    public int zeros(float[] x, int from) {
        int word = 0;
        for (int j = 0; j < Integer.SIZE; j += N) {
            IntVector less = FloatVector.fromArray(FLOATS, x, from + j)
                    .abs()
                    .reinterpretAsInts()
                    .sub(1);
            word |= less.and(Integer.MIN_VALUE)
                            .lanewise(VectorOperators.LSHR, TO_SIGN)
                            .reduceLanes(VectorOperators.OR)
                    << j;
        }
        return word;
    }

    @Override
    public void addSigns(byte[] below, int at, float step, float[] v, int to) {
        int bits = Float.floatToRawIntBits(step);
        for (int k = 0; k < SIGNS / Byte.SIZE; k += N / Byte.SIZE) {
            int signs = N == Byte.SIZE ? below[at + k] : (short) SHORT.get(below, at + k);
            FloatVector terms = IntVector.broadcast(INTS, signs)
                    .lanewise(VectorOperators.LSHL, TO_SIGN)
                    .and(Integer.MIN_VALUE)
                    .lanewise(VectorOperators.XOR, bits)
                    .reinterpretAsFloats();
            EXACT.cast(FloatVector.fromArray(FLOATS, v, to + k * Byte.SIZE).add(terms))
                    .intoArray(v, to + k * Byte.SIZE);
        }
    }
}
