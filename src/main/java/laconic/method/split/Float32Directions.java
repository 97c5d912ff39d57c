package laconic.method.split;

import java.util.Arrays;
import laconic.math.FloatProductKernels;
import laconic.math.Rows;

/** The {@link Directions} in float32. */
final class Float32Directions extends Directions<float[]> {

    /** Each thread's steep parts of a block. They are zero between calls. */
    private static final ThreadLocal<float[]> STEEP = ThreadLocal.withInitial(() -> new float[0]);

    private final FloatProductKernels kernels;
    private final Rows basis;
    private final Rows product;

    Float32Directions(float[] sketches, int at, int rank, int columns, FloatProductKernels kernels) {
        super(sketches, at, rank, columns);
        this.kernels = kernels;
        basis = new Rows(new float[rank * stride], 0, stride, rank, columns);
        product = Rows.zeros(rank, columns);
        orthonormalise();
    }

    @Override
    double energy(int k) {
        return kernels.dot(sketches, at + k * columns, basis.array(), basis.start(k), columns);
    }

    @Override
    public void project(float[] rows, int count, double[] projections) {
        float[] products =
                kernels.project(Rows.of(rows, 0, count, columns), basis).array();
        for (int row = 0; row < count; row++) {
            for (int k = 0; k < rank; k++) {
                projections[row * PROJECTION + k] = products[row * rank + k];
            }
            projections[row * PROJECTION + ENERGY] = kernels.energy(rows, row * columns, columns);
        }
    }

    @Override
    public void addUnlessZero(double[] rates, float[] rows, double[] projections, float[] v, int to) {
        if (STEEP.get().length < rates.length * columns) {
            STEEP.set(new float[rates.length * columns]);
        }
        float[] steep = STEEP.get();
        kernels.addProduct(weights(projections, rates.length), basis, Rows.of(steep, 0, rates.length, columns));
        for (int row = 0; row < rates.length; row++) {
            kernels.drainUnlessZero((float) rates[row], rows, steep, row * columns, columns, v, to + row * columns);
        }
    }

    @Override
    public void addProduct(double[] projections, float[] rows, int count) {
        kernels.addProduct(weights(projections, count).transposed(), Rows.of(rows, 0, count, columns), product);
    }

    private Rows weights(double[] projections, int count) {
        Rows weights = Rows.zeros(count, rank);
        for (int row = 0; row < count; row++) {
            for (int k = 0; k < rank; k++) {
                weights.array()[row * rank + k] = (float) projections[row * PROJECTION + k];
            }
        }
        return weights;
    }

    @Override
    void learn(double energy) {
        if (energy < Float.MIN_NORMAL) {
            return;
        }
        kernels.add((float) MEMORY - 1, sketches, at, rank * columns, sketches, at);
        kernels.add((float) (1 / energy), product.array(), 0, rank * columns, sketches, at);
        orthonormalise();
    }

    private void orthonormalise() {
        float[] array = basis.array();
        for (int k = 0; k < Math.min(rank, columns / 4); k++) {
            int first = basis.start(k);
            System.arraycopy(sketches, at + k * columns, array, first, columns);
            if (kernels.orthonormalise(basis, k, NEW_ENERGY_MIN)) {
                continue;
            }
            for (int j = 0; j < columns; j++) {
                array[first + j] = (float) standIn(k, j);
            }
            if (!kernels.orthonormalise(basis, k, NEW_ENERGY_MIN)) {
                Arrays.fill(array, first, first + columns, 0);
            }
        }
    }
}
