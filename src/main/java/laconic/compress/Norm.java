package laconic.compress;

import laconic.math.Formula;

/** The norm by which QSGD and dithering scale a vector before they quantise it. */
public enum Norm {
    /** ‖x‖₂. */
    L2 {
        @Override
        double of(Formula formula, double[] x, int offset, int m) {
            double[] sums = new double[4];
            for (int from = offset; from < offset + m; from += Formula.PART) {
                formula.write(x, from, Math.min(offset + m, from + Formula.PART), sums);
            }
            double square = sums[0] + sums[1] + sums[2] + sums[3];
            return square > 1e-280 && square < 1e300 ? Math.sqrt(square) : scaled(x, offset, m);
        }

        /** Computes the norm with scaled entries, for squares that would leave float64's range. */
        private double scaled(double[] x, int offset, int m) {
            double most = LINF.of(x, offset, m);
            if (most == 0 || !Double.isFinite(most)) {
                return most;
            }
            double square = 0;
            for (int j = offset; j < offset + m; j++) {
                square += x[j] / most * (x[j] / most);
            }
            return most * Math.sqrt(square);
        }
    },
    /** ‖x‖_∞. */
    LINF {
        @Override
        double of(Formula formula, double[] x, int offset, int m) {
            double most = 0;
            for (int from = offset; from < offset + m; from += Formula.PART) {
                int end = Math.min(offset + m, from + Formula.PART);
                formula.write(x, from, end);
                for (int j = from; j < end; j++) {
                    most = Math.max(most, Math.abs(x[j]));
                }
            }
            return most;
        }
    };

    /** The norm of x; not finite where an entry is not. */
    public double of(double[] x) {
        return of(x, 0, x.length);
    }

    /** The norm of {@code x[offset … offset+m-1]}; not finite where an entry is not. */
    double of(double[] x, int offset, int m) {
        return of(Formula.written(), x, offset, m);
    }

    /** The norm of entries that the formula computes into x in the same pass. */
    abstract double of(Formula formula, double[] x, int offset, int m);
}
