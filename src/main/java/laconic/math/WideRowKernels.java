package laconic.math;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.VectorSpecies;

/** The SIMD {@link RowKernels}. The plain loops handle the remainder of each row. */
final class WideRowKernels extends RowKernels {

    /** It must be the width of {@link WideKernels}, which says why. */
    private static final VectorSpecies<Double> DOUBLES = DoubleVector.SPECIES_256;

    private static final int N = DOUBLES.length();

    @Override
    void addFour(double[] matrix, int at, int stride, double[] weights, int first, int count, double[] v, int to) {
        int whole = count - count % N;
        DoubleVector w0 = DoubleVector.broadcast(DOUBLES, weights[first]);
        DoubleVector w1 = DoubleVector.broadcast(DOUBLES, weights[first + 1]);
        DoubleVector w2 = DoubleVector.broadcast(DOUBLES, weights[first + 2]);
        DoubleVector w3 = DoubleVector.broadcast(DOUBLES, weights[first + 3]);
        for (int j = 0; j < whole; j += N) {
            w0.mul(DoubleVector.fromArray(DOUBLES, matrix, at + j))
                    .add(w1.mul(DoubleVector.fromArray(DOUBLES, matrix, at + stride + j)))
                    .add(w2.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 2 * stride + j)))
                    .add(w3.mul(DoubleVector.fromArray(DOUBLES, matrix, at + 3 * stride + j)))
                    .add(DoubleVector.fromArray(DOUBLES, v, to + j))
                    .intoArray(v, to + j);
        }
        if (whole < count) {
            super.addFour(matrix, at + whole, stride, weights, first, count - whole, v, to + whole);
        }
    }

    @Override
    void addOne(double[] row, int at, double weight, int count, double[] v, int to) {
        int whole = count - count % N;
        for (int j = 0; j < whole; j += N) {
            DoubleVector.fromArray(DOUBLES, row, at + j)
                    .mul(weight)
                    .add(DoubleVector.fromArray(DOUBLES, v, to + j))
                    .intoArray(v, to + j);
        }
        if (whole < count) {
            super.addOne(row, at + whole, weight, count - whole, v, to + whole);
        }
    }
}
