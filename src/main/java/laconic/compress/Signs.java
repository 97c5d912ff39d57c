package laconic.compress;

import laconic.math.SignKernels;

/**
 * A decoded sign-compressed vector: one scale, and bit masks of the negative and the zero entries.
 *
 * @param below a bit for each entry, in words of 32: set for negative ones and for zeros
 * @param zero a bit for each entry that is 0
 * @param end where the code ends in its payload
 */
record Signs(double scale, int[] below, int[] zero, int end) implements Ranged {

    @Override
    public void addTo(double[] v, int at, double rate, int from, int to) {
        long step = Double.doubleToRawLongBits(rate * scale);
        int first = Math.min(to, from + 31 & -32);
        int words = (to - first) / 32;
        int last = first + 32 * words;
        few(v, at - from, step, from, first);
        SignKernels.of(Math.max(v.length, below.length * 32))
                .addSigns(below, zero, first / 32, words, step, v, at - from + first);
        few(v, at - from, step, last, to);
    }

    private void few(double[] v, int shift, long step, int from, int to) {
        for (int j = from; j < to; j++) {
            if ((zero[j >>> 5] >>> j & 1) == 0) {
                v[shift + j] += Double.longBitsToDouble(step ^ (long) (below[j >>> 5] >>> j) << 63);
            }
        }
    }
}
