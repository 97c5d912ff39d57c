package laconic.objective;

import laconic.math.Draw;
import laconic.math.Vectors;

/**
 * The synthetic objective f_i(x) = ½‖x − c_i‖², whose mean over the workers is least at the mean of their random vectors c_i. An entry is
 * the sum of three uniform numbers, with mean 0 and variance 1, drawn on demand; a worker caches c_i unless it is too large.
 *
 * <p>It serves one thread at a time.
 */
final class MeanEstimation implements TwiceDifferentiable {

    private static final int BLOCK = 512;
    private static final int BITS = 17;
    private static final long FIELD = (1L << BITS) - 1;
    private static final double UNIT = 0x1p-16;
    private static final double MIDDLE = 1.5 * FIELD;
    /** 2^52. Doubles of this size are spaced by 1, so their low bits hold an integer. */
    private static final double ONES = 0x1p52;

    private static final long ONES_BITS = Double.doubleToRawLongBits(ONES);

    private final int dimension;
    private final Draw draw;
    private final boolean caches;
    private final long[] drawn;
    private final double[] c;
    /** −c_i, if it is cached; set by the first gradient. */
    private double[] minusC;

    /**
     * @param draw of c_i
     * @param caches whether a worker caches c_i for its gradients; reading is faster than drawing
     */
    MeanEstimation(int dimension, Draw draw, boolean caches) {
        this.caches = caches;
        this.dimension = dimension;
        this.draw = draw;
        drawn = new long[Math.min(dimension, BLOCK)];
        c = new double[drawn.length];
    }

    /** Draws the entries {@code from} … {@code from + n - 1} of c_i into {@link #c}. It avoids a cast, which would be the slowest step. */
    private void center(int from, int n) {
        draw.integers(from, n, drawn);
        for (int j = 0; j < n; j++) {
            drawn[j] = ONES_BITS + (drawn[j] & FIELD) + (drawn[j] >>> BITS & FIELD) + (drawn[j] >>> 2 * BITS & FIELD);
        }
        for (int j = 0; j < n; j++) {
            c[j] = Double.longBitsToDouble(drawn[j]);
        }
        for (int j = 0; j < n; j++) {
            c[j] = (c[j] - ONES - MIDDLE) * UNIT;
        }
    }

    @Override
    public int dimension() {
        return dimension;
    }

    @Override
    public double value(double[] x) {
        double sum = 0;
        for (int from = 0; from < dimension; from += BLOCK) {
            int n = Math.min(BLOCK, dimension - from);
            center(from, n);
            double part = 0;
            for (int j = 0; j < n; j++) {
                part += (x[from + j] - c[j]) * (x[from + j] - c[j]);
            }
            sum += part;
        }
        return sum / 2;
    }

    @Override
    public void gradient(double[] x, double[] into) {
        if (!caches) {
            draw(x, into);
            return;
        }
        if (minusC == null) {
            minusC = new double[dimension];
            draw(minusC, minusC);
        }
        for (int j = 0; j < dimension; j++) {
            into[j] = x[j] + minusC[j];
        }
    }

    /** Draws c_i instead of caching it: only evaluations call this, and they are rare. */
    @Override
    public double valueAndGradient(double[] x, double[] into) {
        draw(x, into);
        return value(x);
    }

    /** x − c_i. */
    private void draw(double[] x, double[] into) {
        for (int from = 0; from < dimension; from += BLOCK) {
            int n = Math.min(BLOCK, dimension - from);
            center(from, n);
            for (int j = 0; j < n; j++) {
                into[from + j] = x[from + j] - c[j];
            }
        }
    }

    @Override
    public Objective fresh() {
        return new MeanEstimation(dimension, draw, caches);
    }

    @Override
    public Curvature hessian(double[] x) {
        return hessianCeiling();
    }

    @Override
    public Curvature hessianCeiling() {
        return new Curvature() {
            @Override
            public int dimension() {
                return dimension;
            }

            @Override
            public void addTimes(double scale, double[] v, double[] into) {
                Vectors.axpy(scale, v, into);
            }
        };
    }

    @Override
    public Curvature hessianFloor() {
        return hessianCeiling();
    }

    @Override
    public boolean constantHessian() {
        return true;
    }
}
