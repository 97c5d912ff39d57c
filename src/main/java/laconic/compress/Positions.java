package laconic.compress;

import laconic.coding.DecodeException;
import laconic.math.Draw;

/** The ways in which a receiver rebuilds a sparsifier's positions from shared random numbers, so that no indices are sent. */
enum Positions {
    /** k of m from the sender's own draw; the header has k. */
    SUBSET,
    /** k of m from the draw that all members share; the header has k. */
    COMMON_SUBSET,
    /** A member's share of the permutation that all members share; the header has the number of members and this member's index. */
    PERMUTED,
    /** The coordinates that their own coins selected; the header has the probability. */
    BERNOULLI;

    /** Reads the head and rebuilds the positions, each in 0 … m-1. */
    int[] read(Input in, int m, Draw draw) throws DecodeException {
        return switch (this) {
            case SUBSET -> draw.subset(in.count(1, m), m);
            case COMMON_SUBSET -> draw.common().subset(in.count(1, m), m);
            case PERMUTED -> {
                int n = in.count(1, Math.max(m, PermK.MEMBERS_MAX));
                yield PermK.positions(in.count(0, n - 1), n, m, draw);
            }
            case BERNOULLI -> Bernoulli.positions(m, in.parameter(0, 1), draw);
        };
    }

    /** Bits that the papers count for the positions of m. */
    double theory(int m) {
        return this == BERNOULLI ? m : 0;
    }
}
