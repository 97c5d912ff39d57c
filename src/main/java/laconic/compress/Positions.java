package laconic.compress;

import laconic.coding.DecodeException;
import laconic.math.Draw;

/** The ways in which a receiver rebuilds a sparsifier's positions from shared random numbers, so that no indices are sent. */
enum Positions {
    /** k of m from the sender's own draw; the header has k. */
    SUBSET {
        @Override
        int[] read(Input in, int m, Draw draw) throws DecodeException {
            return draw.subset(in.count(1, m), m);
        }
    },
    /** k of m from the draw that all members share; the header has k. */
    COMMON_SUBSET {
        @Override
        int[] read(Input in, int m, Draw draw) throws DecodeException {
            return draw.common().subset(in.count(1, m), m);
        }
    },
    /** A member's share of the permutation that all members share; the header has the number of members and this member's index. */
    PERMUTED {
        @Override
        int[] read(Input in, int m, Draw draw) throws DecodeException {
            int n = in.count(1, Math.max(m, PermK.MEMBERS_MAX));
            return PermK.positions(in.count(0, n - 1), n, m, draw);
        }
    },
    /** The coordinates that their own coins selected; the header has the probability. */
    BERNOULLI {
        @Override
        int[] read(Input in, int m, Draw draw) throws DecodeException {
            return Bernoulli.positions(m, in.parameter(0, 1), draw);
        }

        @Override
        double theory(int m) {
            return m;
        }
    };

    /** Reads the head and rebuilds the positions, each in 0 … m-1. */
    abstract int[] read(Input in, int m, Draw draw) throws DecodeException;

    /** Bits that the papers count for the positions of m. */
    double theory(int m) {
        return 0;
    }
}
