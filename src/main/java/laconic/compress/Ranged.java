package laconic.compress;

/** An encoded vector with random access: any range of its coordinates can be decoded and added to an array. */
interface Ranged {

    /**
     * {@code v[at + j] += rate · value} of the entry {@code from + j}, up to the entry {@code to} − 1.
     *
     * @param at the index in v of the entry {@code from}
     */
    void addTo(double[] v, int at, double rate, int from, int to);

    /** The sum of those entries' squares; NaN if only decoding them can tell. */
    default double squaredNorm(int from, int to) {
        return Double.NaN;
    }
}
