package laconic.compress;

import java.util.Arrays;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/** The wire format of {@link PowerSgd}'s low-rank matrix P Qᵀ: the rank, the columns of P, the columns of Q. */
final class LowRankCode implements Code {

    /** A bound on the entries of an orthonormal column, with room for rounding. */
    private static final double UNIT = 1.001;

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int rows = PowerSgd.rows(m);
        int cols = PowerSgd.cols(m);
        int r = in.count(1, Math.min(PowerSgd.RANK_MAX, cols));
        in.source.require((long) r * (rows + cols) * in.wire.bits() / 8);
        double[][] p = columns(in, r, rows, UNIT);
        double[][] q = columns(in, r, cols, Double.MAX_VALUE / (2 * r));
        Input.refuseIf(Arrays.stream(q).allMatch(column -> Norm.LINF.of(column) == 0), "a zero vector written out");
        for (int a = 0; v != null && a < r; a++) {
            for (int i = 0; i < rows; i++) {
                double factor = rate * p[a][i];
                int width = Math.min(cols, m - i * cols);
                for (int j = 0; j < width; j++) {
                    v[offset + i * cols + j] += factor * q[a][j];
                }
            }
        }
        return (double) r * (rows + cols) * in.wire.bits();
    }

    private static double[][] columns(Input in, int r, int length, double bound) throws DecodeException {
        double[][] columns = new double[r][length];
        for (double[] column : columns) {
            for (int i = 0; i < length; i++) {
                column[i] = in.value();
                if (Math.abs(column[i]) > bound) {
                    throw new DecodeException("an entry of " + column[i] + " beyond " + bound);
                }
            }
        }
        return columns;
    }
}
