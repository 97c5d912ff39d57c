package laconic.compress;

import laconic.math.Formula;
import laconic.math.Kernels;

/** An encoded vector with random access: any range of its coordinates can be decoded and added to an array. */
interface Ranged {

    /**
     * {@code v[at + j] += rate · value} of the entry {@code from + j}, up to the entry {@code to} − 1.
     *
     * @param at the index in v of the entry {@code from}
     */
    void addTo(double[] v, int at, double rate, int from, int to);

    /** The same, with each sum rounded to float32. */
    default void addTo(float[] v, int at, double rate, int from, int to) {
        Kernels kernels = Kernels.of(Math.max(v.length, to)); // v may be only a block of a long vector.
        double[] wide = new double[Math.min(Formula.PART, to - from)];
        for (int done = 0; done < to - from; done += wide.length) {
            int count = Math.min(wide.length, to - from - done);
            kernels.widen(v, at + done, count, wide, 0);
            addTo(wide, 0, rate, from + done, from + done + count);
            kernels.narrow(wide, 0, count, v, at + done);
        }
    }

    /** As {@link Payload#squaredNorm(int, int, boolean)}. */
    default double squaredNorm(int from, int to, boolean countsZeros) {
        return Double.NaN;
    }

    /** As {@link Payload#asSigns}. */
    default SignMessage asSigns() {
        return null;
    }
}
