package laconic.compress;

import laconic.math.Draw;
import laconic.math.Formula;
import laconic.math.ParallelPasses;
import laconic.math.Quantisation;

/**
 * QSGD: a quantiser that rounds each entry at random to one of s evenly spaced levels of the norm. C(x)_j = ‖x‖ sign(x_j) ⌊s |x_j| / ‖x‖ +
 * u_j⌋ / s (Alistarh et al. 2017, section 3.1); with ‖·‖_∞ and one level it is TernGrad (Wen et al. 2017).
 *
 * <p>Unbiased; with ‖·‖₂ ω = min(d/s², √d/s) (lemma 3.1), with ‖·‖_∞ ω = (√(1 + (d-1)/s²) - 1)/2, which is attained.
 *
 * @param levels s in 1 … 2^20
 * @param norm by which the vector is scaled
 */
public record Qsgd(int levels, Norm norm) implements Compressor.Unbiased {

    static final int LEVELS_MAX = 1 << 20;

    public Qsgd {
        if (levels < 1 || levels > LEVELS_MAX) {
            throw new IllegalArgumentException("levels = " + levels + " is not in 1 … " + LEVELS_MAX);
        }
    }

    /** TernGrad: values in {-1, 0, 1} · ‖x‖_∞. */
    public static Qsgd ternGrad() {
        return new Qsgd(1, Norm.LINF);
    }

    /**
     * With ‖·‖_∞, the largest entry is exact and the others, with fractional parts p of s|x|/‖x‖_∞, have variance p (1-p)
     * ‖x‖²_∞/s² at |x| ≥ p ‖x‖_∞/s; the worst vector has equal p, and the maximum over p is as stated; (√d - 1)/2 at s = 1.
     */
    @Override
    public double omega(int dimension) {
        double d = dimension;
        double s = levels;
        if (norm == Norm.L2) {
            return Math.min(d / (s * s), Math.sqrt(d) / s);
        }
        return (Math.sqrt(1 + (d - 1) / (s * s)) - 1) / 2;
    }

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        return new QsgdEncoder(dimension, wire);
    }

    private final class QsgdEncoder extends LevelEncoder {

        private final Quantisation quantisation = new Quantisation(dimension);
        private final long[] integer = new long[Math.min(dimension, BLOCK)];

        QsgdEncoder(int dimension, Wire wire) {
            super(dimension, wire);
        }

        @Override
        boolean write(double[] x, int offset, int m, Draw draw, Output out) {
            return write(norm.of(x, offset, m), x, offset, m, draw, out);
        }

        @Override
        boolean write(Formula formula, double[] x, Draw draw, Output out) {
            return write(norm.of(formula, x, 0, x.length), x, 0, x.length, draw, out);
        }

        private boolean write(double norm, double[] x, int offset, int m, Draw draw, Output out) {
            double scale = out.round(norm);
            if (scale == 0) {
                return false;
            }
            FewLevels few = mostlyZero(m) ? FewLevels.of(x, offset, m, levels, scale, draw) : null;
            if (few != null) {
                QsgdCode.write(levels, Qsgd.this.norm, scale, out);
                return few.write(code, out);
            }
            int[] level = level(); // Allocates the buffer before other threads use it.
            if (ParallelPasses.shares(m)) {
                ParallelPasses.each(m, (from, to) -> {
                    Quantisation own = new Quantisation(BLOCK);
                    quantise(x, offset, from, to, scale, draw, own, new long[BLOCK]);
                });
            } else {
                quantise(x, offset, 0, m, scale, draw, quantisation, integer);
            }
            QsgdCode.write(levels, Qsgd.this.norm, scale, out);
            return out.levels.write(code, level, m, out);
        }

        /** Whether few non-zero levels are expected: with the 2-norm there are at most s √m. */
        private boolean mostlyZero(int m) {
            return ParallelPasses.shares(m) && Qsgd.this.norm == Norm.L2 && 16 * levels * Math.sqrt(m) < m;
        }

        private void quantise(
                double[] x, int offset, int from, int to, double scale, Draw draw, Quantisation own, long[] integer) {
            for (int at = from; at < to; at += BLOCK) {
                int n = Math.min(BLOCK, to - at);
                draw.integers(at, n, integer);
                own.even(x, offset + at, n, levels, scale, integer, level(), at);
            }
        }
    }
}
