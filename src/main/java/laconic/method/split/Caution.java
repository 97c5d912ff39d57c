package laconic.method.split;

/**
 * Remembers that the sum of the sites' updates has overshot in a matrix. Sites with different targets disagree even then, so their agreement
 * shows an overshoot only when that is large. Without a memory it would return in the next turn.
 *
 * @param state has at the index {@code at} how often the factor of the flat parts is halved
 * @param share of the matrix's rows that the tile has
 */
record Caution(double[] state, int at, double share) {

    private static final double HALVINGS_MAX = 4;

    /** So many turns without an overshoot undo one halving. */
    private static final double TURNS = 16;

    /** Takes a tile's result, and returns the factor for its flat parts. */
    double after(boolean hasOvershot) {
        state[at] = Math.min(HALVINGS_MAX, Math.max(0, state[at] + (hasOvershot ? share : -share / TURNS)));
        return StrictMath.pow(2, -state[at]);
    }
}
