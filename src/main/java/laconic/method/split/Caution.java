package laconic.method.split;

import laconic.math.StateVector;

/**
 * Remembers that the sum of the sites' updates has overshot in a matrix. Sites with different targets disagree even then, so their agreement
 * shows an overshoot only when that is large. Without a memory it would return in the next turn.
 *
 * @param state has at the index {@code at} how often the factor of the flat parts is halved
 * @param share of the matrix's rows that the tile has
 */
record Caution(StateVector state, int at, double share) {

    private static final double HALVINGS_MAX = 4;

    /** So many turns without an overshoot undo one halving. */
    private static final double TURNS = 16;

    /** Takes a tile's result, and returns the factor for its flat parts. */
    double after(boolean hasOvershot) {
        double[] halvings = new double[1];
        state.read(at, 1, halvings, 0);
        halvings[0] = Math.min(HALVINGS_MAX, Math.max(0, halvings[0] + (hasOvershot ? share : -share / TURNS)));
        state.write(at, 1, halvings, 0);
        return StrictMath.pow(2, -halvings[0]);
    }
}
