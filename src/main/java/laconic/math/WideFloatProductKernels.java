package laconic.math;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * The SIMD {@link FloatProductKernels}. The products take two rows at once, so that each load serves two multiplications.
 */
final class WideFloatProductKernels extends FloatProductKernels {

    private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_PREFERRED;
    private static final int N = FLOATS.length();

    /** As {@link WideKernels#NOTHING}. */
    private static final FloatVector NOTHING = FloatVector.broadcast(FLOATS, -0f);

    /**
     * A cast to this class tells the compiler a vector's width. In a long kernel it would else also expect the narrow vectors of
     * {@link WideKernels}, and allocate each vector that is stored.
     */
    static final Class<? extends FloatVector> EXACT = NOTHING.getClass();

    @Override
    public float dot(float[] x, int from, float[] y, int at, int count) {
        int whole = count & -2 * N;
        FloatVector even = FloatVector.broadcast(FLOATS, 0f);
        FloatVector odd = even;
        for (int j = 0; j < whole; j += 2 * N) {
            even = EXACT.cast(FloatVector.fromArray(FLOATS, x, from + j))
                    .fma(EXACT.cast(FloatVector.fromArray(FLOATS, y, at + j)), even);
            odd = EXACT.cast(FloatVector.fromArray(FLOATS, x, from + N + j))
                    .fma(EXACT.cast(FloatVector.fromArray(FLOATS, y, at + N + j)), odd);
        }
        float sum = NOTHING.add(even).add(odd).reduceLanes(VectorOperators.ADD);
        return sum + super.dot(x, from + whole, y, at + whole, count - whole);
    }

    @Override
    public void add(float weight, float[] x, int from, int count, float[] v, int to) {
        int whole = count & -N;
        for (int j = 0; j < whole; j += N) {
            EXACT.cast(EXACT.cast(FloatVector.fromArray(FLOATS, x, from + j))
                            .mul(weight)
                            .add(EXACT.cast(FloatVector.fromArray(FLOATS, v, to + j))))
                    .intoArray(v, to + j);
        }
        super.add(weight, x, from + whole, count - whole, v, to + whole);
    }

    @Override
    public void drainUnlessZero(float rate, float[] x, float[] y, int from, int count, float[] v, int to) {
        int whole = count & -N;
        FloatVector rates = FloatVector.broadcast(FLOATS, rate);
        FloatVector zero = FloatVector.broadcast(FLOATS, 0f);
        for (int j = 0; j < whole; j += N) {
            FloatVector value = EXACT.cast(FloatVector.fromArray(FLOATS, x, from + j));
            EXACT.cast(value.fma(rates, EXACT.cast(FloatVector.fromArray(FLOATS, y, from + j)))
                            .blend(zero, value.eq(zero))
                            .add(EXACT.cast(FloatVector.fromArray(FLOATS, v, to + j))))
                    .intoArray(v, to + j);
            EXACT.cast(zero).intoArray(y, from + j);
        }
        super.drainUnlessZero(rate, x, y, from + whole, count - whole, v, to + whole);
    }

    @Override
    void addFour(float[] weights, int first, float[] matrix, int at, int stride, int count, float[] v, int to) {
        int whole = count & -N;
        FloatVector w0 = FloatVector.broadcast(FLOATS, weights[first]);
        FloatVector w1 = FloatVector.broadcast(FLOATS, weights[first + 1]);
        FloatVector w2 = FloatVector.broadcast(FLOATS, weights[first + 2]);
        FloatVector w3 = FloatVector.broadcast(FLOATS, weights[first + 3]);
        for (int j = 0; j < whole; j += N) {
            EXACT.cast(w0.mul(EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + j)))
                            .add(w1.mul(EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + stride + j))))
                            .add(w2.mul(EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 2 * stride + j))))
                            .add(w3.mul(EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 3 * stride + j))))
                            .add(EXACT.cast(FloatVector.fromArray(FLOATS, v, to + j))))
                    .intoArray(v, to + j);
        }
        super.addFour(weights, first, matrix, at + whole, stride, count - whole, v, to + whole);
    }

    @Override
    void projectTwoOnFour(Rows x, int i, Rows basis, int k, int from, int count, float[] result) {
        int whole = count & -N;
        project(
                x.array(),
                x.start(i) + from,
                x.start(i + 1) + from,
                basis.array(),
                basis.start(k) + from,
                basis.stride(),
                whole,
                result,
                i * basis.count() + k,
                (i + 1) * basis.count() + k);
        if (whole < count) {
            PLAIN.projectTwoOnFour(x, i, basis, k, from + whole, count - whole, result);
        }
    }

    /** The two rows begin at a and b, and their results at {@code toA} and {@code toB}. */
    private static void project(
            float[] x, int a, int b, float[] basis, int at, int stride, int count, float[] result, int toA, int toB) {
        FloatVector a0 = FloatVector.broadcast(FLOATS, 0f);
        FloatVector a1 = a0;
        FloatVector a2 = a0;
        FloatVector a3 = a0;
        FloatVector b0 = a0;
        FloatVector b1 = a0;
        FloatVector b2 = a0;
        FloatVector b3 = a0;
        for (int j = 0; j < count; j += N) {
            FloatVector ofA = EXACT.cast(FloatVector.fromArray(FLOATS, x, a + j));
            FloatVector ofB = EXACT.cast(FloatVector.fromArray(FLOATS, x, b + j));
            FloatVector d0 = EXACT.cast(FloatVector.fromArray(FLOATS, basis, at + j));
            a0 = ofA.fma(d0, a0);
            b0 = ofB.fma(d0, b0);
            FloatVector d1 = EXACT.cast(FloatVector.fromArray(FLOATS, basis, at + stride + j));
            a1 = ofA.fma(d1, a1);
            b1 = ofB.fma(d1, b1);
            FloatVector d2 = EXACT.cast(FloatVector.fromArray(FLOATS, basis, at + 2 * stride + j));
            a2 = ofA.fma(d2, a2);
            b2 = ofB.fma(d2, b2);
            FloatVector d3 = EXACT.cast(FloatVector.fromArray(FLOATS, basis, at + 3 * stride + j));
            a3 = ofA.fma(d3, a3);
            b3 = ofB.fma(d3, b3);
        }
        result[toA] += NOTHING.add(a0).reduceLanes(VectorOperators.ADD);
        result[toA + 1] += NOTHING.add(a1).reduceLanes(VectorOperators.ADD);
        result[toA + 2] += NOTHING.add(a2).reduceLanes(VectorOperators.ADD);
        result[toA + 3] += NOTHING.add(a3).reduceLanes(VectorOperators.ADD);
        result[toB] += NOTHING.add(b0).reduceLanes(VectorOperators.ADD);
        result[toB + 1] += NOTHING.add(b1).reduceLanes(VectorOperators.ADD);
        result[toB + 2] += NOTHING.add(b2).reduceLanes(VectorOperators.ADD);
        result[toB + 3] += NOTHING.add(b3).reduceLanes(VectorOperators.ADD);
    }

    @Override
    void addEightToTwo(Rows weights, Rows matrix, int k, Rows v, int i, int from, int count) {
        int whole = count & -N;
        addEight(
                weights.array(),
                weights.start(i) + k,
                weights.start(i + 1) + k,
                matrix.array(),
                matrix.start(k) + from,
                matrix.stride(),
                whole,
                v.array(),
                v.start(i) + from,
                v.start(i + 1) + from);
        if (whole < count) {
            PLAIN.addEightToTwo(weights, matrix, k, v, i, from + whole, count - whole);
        }
    }

    /** The weights of the two rows begin at a and b, and the rows at {@code toA} and {@code toB}. */
    private static void addEight(
            float[] weights, int a, int b, float[] matrix, int at, int stride, int count, float[] v, int toA, int toB) {
        FloatVector a0 = FloatVector.broadcast(FLOATS, weights[a]);
        FloatVector a1 = FloatVector.broadcast(FLOATS, weights[a + 1]);
        FloatVector a2 = FloatVector.broadcast(FLOATS, weights[a + 2]);
        FloatVector a3 = FloatVector.broadcast(FLOATS, weights[a + 3]);
        FloatVector a4 = FloatVector.broadcast(FLOATS, weights[a + 4]);
        FloatVector a5 = FloatVector.broadcast(FLOATS, weights[a + 5]);
        FloatVector a6 = FloatVector.broadcast(FLOATS, weights[a + 6]);
        FloatVector a7 = FloatVector.broadcast(FLOATS, weights[a + 7]);
        FloatVector b0 = FloatVector.broadcast(FLOATS, weights[b]);
        FloatVector b1 = FloatVector.broadcast(FLOATS, weights[b + 1]);
        FloatVector b2 = FloatVector.broadcast(FLOATS, weights[b + 2]);
        FloatVector b3 = FloatVector.broadcast(FLOATS, weights[b + 3]);
        FloatVector b4 = FloatVector.broadcast(FLOATS, weights[b + 4]);
        FloatVector b5 = FloatVector.broadcast(FLOATS, weights[b + 5]);
        FloatVector b6 = FloatVector.broadcast(FLOATS, weights[b + 6]);
        FloatVector b7 = FloatVector.broadcast(FLOATS, weights[b + 7]);
        for (int j = 0; j < count; j += N) {
            FloatVector m0 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + j));
            FloatVector m1 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + stride + j));
            FloatVector m2 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 2 * stride + j));
            FloatVector m3 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 3 * stride + j));
            FloatVector m4 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 4 * stride + j));
            FloatVector m5 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 5 * stride + j));
            FloatVector m6 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 6 * stride + j));
            FloatVector m7 = EXACT.cast(FloatVector.fromArray(FLOATS, matrix, at + 7 * stride + j));
            FloatVector ofA = m3.fma(
                    a3, m2.fma(a2, m1.fma(a1, m0.fma(a0, EXACT.cast(FloatVector.fromArray(FLOATS, v, toA + j))))));
            FloatVector ofB = m3.fma(
                    b3, m2.fma(b2, m1.fma(b1, m0.fma(b0, EXACT.cast(FloatVector.fromArray(FLOATS, v, toB + j))))));
            EXACT.cast(m7.fma(a7, m6.fma(a6, m5.fma(a5, m4.fma(a4, ofA))))).intoArray(v, toA + j);
            EXACT.cast(m7.fma(b7, m6.fma(b6, m5.fma(b5, m4.fma(b4, ofB))))).intoArray(v, toB + j);
        }
    }
}
