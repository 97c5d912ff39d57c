package laconic.math;

import static laconic.math.WideKernels.DOUBLES;
import static laconic.math.WideKernels.N;
import static laconic.math.WideKernels.NOTHING;

import jdk.incubator.vector.DoubleVector;

/** The SIMD {@link ProductKernels}, with the vectors of {@link WideKernels}. */
final class WideProductKernels extends ProductKernels {

    @Override
    public void project(double[] matrix, int at, int stride, double[] x, int from, int count, double[] sums, int to) {
        int whole = count - count % N;
        DoubleVector s0 = DoubleVector.fromArray(DOUBLES, sums, to);
        DoubleVector s1 = DoubleVector.fromArray(DOUBLES, sums, to + N);
        DoubleVector s2 = DoubleVector.fromArray(DOUBLES, sums, to + 2 * N);
        DoubleVector s3 = DoubleVector.fromArray(DOUBLES, sums, to + 3 * N);
        DoubleVector s4 = DoubleVector.fromArray(DOUBLES, sums, to + 4 * N);
        for (int j = 0; j < whole; j += N) {
            DoubleVector value = DoubleVector.fromArray(DOUBLES, x, from + j);
            s0 = value.mul(DoubleVector.fromArray(DOUBLES, matrix, at + j)).add(s0);
            s1 = value.mul(DoubleVector.fromArray(DOUBLES, matrix, at + stride + j))
                    .add(s1);
            s2 = value.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 2 * stride + j))
                    .add(s2);
            s3 = value.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 3 * stride + j))
                    .add(s3);
            s4 = value.mul(value).add(s4);
        }
        NOTHING.add(s0).intoArray(sums, to);
        NOTHING.add(s1).intoArray(sums, to + N);
        NOTHING.add(s2).intoArray(sums, to + 2 * N);
        NOTHING.add(s3).intoArray(sums, to + 3 * N);
        NOTHING.add(s4).intoArray(sums, to + 4 * N);
        if (whole < count) {
            PLAIN.project(matrix, at + whole, stride, x, from + whole, count - whole, sums, to);
        }
    }

    @Override
    public void combine(
            double[] matrix, int at, int stride, double[] weights, int first, int gap, int count, double[] v, int to) {
        int whole = count - count % N;
        DoubleVector w0 = DoubleVector.broadcast(DOUBLES, weights[first]);
        DoubleVector w1 = DoubleVector.broadcast(DOUBLES, weights[first + gap]);
        DoubleVector w2 = DoubleVector.broadcast(DOUBLES, weights[first + 2 * gap]);
        DoubleVector w3 = DoubleVector.broadcast(DOUBLES, weights[first + 3 * gap]);
        DoubleVector w4 = DoubleVector.broadcast(DOUBLES, weights[first + 4 * gap]);
        DoubleVector w5 = DoubleVector.broadcast(DOUBLES, weights[first + 5 * gap]);
        DoubleVector w6 = DoubleVector.broadcast(DOUBLES, weights[first + 6 * gap]);
        DoubleVector w7 = DoubleVector.broadcast(DOUBLES, weights[first + 7 * gap]);
        for (int j = 0; j < whole; j += N) {
            DoubleVector low = w0.mul(DoubleVector.fromArray(DOUBLES, matrix, at + j))
                    .add(w1.mul(DoubleVector.fromArray(DOUBLES, matrix, at + stride + j)))
                    .add(w2.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 2 * stride + j)))
                    .add(w3.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 3 * stride + j)));
            DoubleVector high = w4.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 4 * stride + j))
                    .add(w5.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 5 * stride + j)))
                    .add(w6.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 6 * stride + j)))
                    .add(w7.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 7 * stride + j)));
            DoubleVector.fromArray(DOUBLES, v, to + j).add(low).add(high).intoArray(v, to + j);
        }
        if (whole < count) {
            PLAIN.combine(matrix, at + whole, stride, weights, first, gap, count - whole, v, to + whole);
        }
    }

    @Override
    public void addUnlessZero(
            double[] matrix,
            int at,
            int stride,
            double[] weights,
            int first,
            double rate,
            double[] x,
            int from,
            int count,
            double[] v,
            int to) {
        int whole = count - count % N;
        DoubleVector w0 = DoubleVector.broadcast(DOUBLES, weights[first]);
        DoubleVector w1 = DoubleVector.broadcast(DOUBLES, weights[first + 1]);
        DoubleVector w2 = DoubleVector.broadcast(DOUBLES, weights[first + 2]);
        DoubleVector w3 = DoubleVector.broadcast(DOUBLES, weights[first + 3]);
        DoubleVector w4 = DoubleVector.broadcast(DOUBLES, weights[first + 4]);
        DoubleVector w5 = DoubleVector.broadcast(DOUBLES, weights[first + 5]);
        DoubleVector w6 = DoubleVector.broadcast(DOUBLES, weights[first + 6]);
        DoubleVector w7 = DoubleVector.broadcast(DOUBLES, weights[first + 7]);
        for (int j = 0; j < whole; j += N) {
            DoubleVector value = DoubleVector.fromArray(DOUBLES, x, from + j);
            DoubleVector sum = value.mul(rate)
                    .add(w0.mul(DoubleVector.fromArray(DOUBLES, matrix, at + j))
                            .add(w1.mul(DoubleVector.fromArray(DOUBLES, matrix, at + stride + j))))
                    .add(w2.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 2 * stride + j))
                            .add(w3.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 3 * stride + j))))
                    .add(w4.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 4 * stride + j))
                            .add(w5.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 5 * stride + j))))
                    .add(w6.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 6 * stride + j))
                            .add(w7.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 7 * stride + j))));
            DoubleVector before = DoubleVector.fromArray(DOUBLES, v, to + j);
            before.add(sum).blend(before, value.eq(0)).intoArray(v, to + j);
        }
        if (whole < count) {
            PLAIN.addUnlessZero(
                    matrix, at + whole, stride, weights, first, rate, x, from + whole, count - whole, v, to + whole);
        }
    }

    @Override
    public double drainSquares(double[] x, int from, int count, double[] v) {
        int whole = count - count % LANES;
        double[] sums = new double[LANES];
        DoubleVector zero = DoubleVector.fromArray(DOUBLES, sums, 0);
        DoubleVector sum = zero;
        for (int j = from; j < from + whole; j += N) {
            DoubleVector value = DoubleVector.fromArray(DOUBLES, x, j);
            sum = value.mul(value).add(sum);
            DoubleVector.fromArray(DOUBLES, v, j).add(value).intoArray(v, j);
            zero.intoArray(x, j);
        }
        NOTHING.add(sum).intoArray(sums, 0);
        return sums[0] + sums[1] + sums[2] + sums[3] + PLAIN.drainSquares(x, from + whole, count - whole, v);
    }
}
