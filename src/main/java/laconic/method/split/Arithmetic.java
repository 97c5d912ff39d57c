package laconic.method.split;

import java.util.Arrays;
import laconic.compress.Payload;
import laconic.math.FloatProductKernels;
import laconic.math.ProductKernels;
import laconic.math.Span;
import laconic.math.StateVector;

/**
 * The type of number in which the rule computes.
 *
 * @param <A> an array of such numbers
 */
public interface Arithmetic<A> {

    /** So many decoded entries fit the processor's first-level cache. */
    int BLOCK = 2048;

    /** The rows of a matrix that are decoded at a time. */
    int blockRows(int columns);

    /** One of this thread's two blocks, which begins with so many zeros. New blocks for each tile would pass through the whole cache. */
    A zeros(int which, int count);

    /** Adds a multiple of a payload's part to v, where the part begins at the index {@code at}. */
    void add(Payload payload, Span part, double rate, A v, int at);

    /** The energy of a payload's part; NaN if it must be decoded for that. */
    double energy(Payload payload, int from, int to);

    StateVector view(A array);

    /** As {@link ProductKernels#drainSquares}. */
    double drainSquares(A x, int from, int count, A v);

    Directions<A> directions(A sketches, int at, int rank, int columns);

    /** For fixed settings: every processor gives the same bits. */
    record Float64(ProductKernels kernels) implements Arithmetic<double[]> {

        private static final ThreadLocal<double[][]> BLOCKS = ThreadLocal.withInitial(() -> new double[2][0]);

        @Override
        public int blockRows(int columns) {
            return Math.max(4, BLOCK / columns);
        }

        @Override
        public double[] zeros(int which, int count) {
            double[][] blocks = BLOCKS.get();
            blocks[which] = blocks[which].length < count ? new double[count] : blocks[which];
            Arrays.fill(blocks[which], 0, count, 0);
            return blocks[which];
        }

        @Override
        public void add(Payload payload, Span part, double rate, double[] v, int at) {
            payload.addTo(v, at, rate, part.from(), part.to());
        }

        @Override
        public double energy(Payload payload, int from, int to) {
            return payload.squaredNorm(from, to);
        }

        @Override
        public StateVector view(double[] array) {
            return StateVector.of(array);
        }

        @Override
        public double drainSquares(double[] x, int from, int count, double[] v) {
            return kernels.drainSquares(x, from, count, v);
        }

        @Override
        public Directions<double[]> directions(double[] sketches, int at, int rank, int columns) {
            return new Float64Directions(sketches, at, rank, columns, kernels);
        }
    }

    /** For the automatic settings. Only the answer's bytes must agree between machines, not the sum from which they are made. */
    record Float32(FloatProductKernels kernels) implements Arithmetic<float[]> {

        private static final ThreadLocal<float[][]> BLOCKS = ThreadLocal.withInitial(() -> new float[2][0]);

        @Override
        public int blockRows(int columns) {
            return Directions.FEW * Math.max(1, 2 * BLOCK / Directions.FEW / columns);
        }

        @Override
        public float[] zeros(int which, int count) {
            float[][] blocks = BLOCKS.get();
            blocks[which] = blocks[which].length < count ? new float[count] : blocks[which];
            Arrays.fill(blocks[which], 0, count, 0);
            return blocks[which];
        }

        @Override
        public void add(Payload payload, Span part, double rate, float[] v, int at) {
            payload.addTo(v, at, rate, part.from(), part.to());
        }

        @Override
        public double energy(Payload payload, int from, int to) {
            return payload.squaredNorm(from, to, true);
        }

        @Override
        public StateVector view(float[] array) {
            return StateVector.of(array);
        }

        @Override
        public double drainSquares(float[] x, int from, int count, float[] v) {
            double energy = kernels.energy(x, from, count);
            kernels.add(1, x, from, count, v, from);
            Arrays.fill(x, from, from + count, 0);
            return energy;
        }

        @Override
        public Directions<float[]> directions(float[] sketches, int at, int rank, int columns) {
            return new Float32Directions(sketches, at, rank, columns, kernels);
        }
    }
}
