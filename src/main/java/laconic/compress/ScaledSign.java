package laconic.compress;

import laconic.math.Draw;
import laconic.math.Formula;
import laconic.math.SignKernels;

/**
 * Scaled sign compression: sends each entry's sign and one scale, (‖x‖₁ / d) sign(x), with sign(0) = 0. Source: Karimireddy et al. 2019.
 * Contractive: E‖C(x) - x‖² = (1 - α_x)‖x‖² at most, with α_x = ‖x‖₁² / (d ‖x‖₂²) ≥ 1/d.
 */
public record ScaledSign() implements Compressor.Contractive {

    @Override
    public double alpha(int dimension) {
        return 1.0 / dimension;
    }

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        return new NodeEncoder(dimension, wire) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                return writeSigns(Formula.written(), x, offset, m, out);
            }

            @Override
            boolean write(Formula formula, double[] x, Draw draw, Output out) {
                return writeSigns(formula, x, 0, x.length, out);
            }
        };
    }

    /** Computes the scale, the signs and the zeros in one pass. */
    private static boolean writeSigns(Formula formula, double[] x, int offset, int m, Output out) {
        int whole = m / Integer.SIZE;
        int[] below = new int[(m + Integer.SIZE - 1) / Integer.SIZE];
        int[] zero = new int[below.length];
        double[] lane = new double[4];
        for (int from = 0; from < m; from += Formula.PART) {
            int count = Math.min(Formula.PART, m - from);
            formula.write(x, offset + from, offset + from + count);
            SignKernels.of(x.length).signs(x, offset, from / Integer.SIZE, count / Integer.SIZE, below, zero, lane);
        }
        int fours = m & -4;
        for (int j = whole * Integer.SIZE; j < m; j++) {
            double value = x[offset + j];
            lane[j < fours ? j & 3 : 0] += Math.abs(value);
            below[whole] |= (value <= 0 ? 1 : 0) << j;
            zero[whole] |= (value == 0 ? 1 : 0) << j;
        }
        double scale = out.round((lane[0] + lane[1] + lane[2] + lane[3]) / m);
        if (scale == 0) {
            return false;
        }
        SignCode.write(m, scale, below, zero, out);
        return true;
    }
}
