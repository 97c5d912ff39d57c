package laconic.compress;

/** An encoded vector with random access: any range of its coordinates can be decoded and added to an array. */
interface Ranged {

    /**
     * {@code v[at + j] += rate · value} of the entry {@code from + j}, up to the entry {@code to} − 1.
     *
     * @param at where v has the first of them
     */
    void addTo(double[] v, int at, double rate, int from, int to);
}
