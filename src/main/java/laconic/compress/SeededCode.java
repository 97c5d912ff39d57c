package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/** The wire format of a sparse vector whose positions both sides derive from the seed: only the values are sent, as a nested part. */
enum SeededCode implements Code {
    /** k of m from the sender's own draw; the header has k. */
    SUBSET,
    /** k of m from the draw that all members share; the header has k. */
    COMMON_SUBSET,
    /** A member's share of the permutation that all members share; the header has the number of members and this member's index. */
    PERMUTED,
    /** The coordinates that their own coins selected; the header has the probability. */
    BERNOULLI;

    /** Reads the head and rebuilds the positions, each in 0 … m-1. */
    private int[] positions(Input in, int m, Draw draw) throws DecodeException {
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

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int[] position = positions(in, m, draw);
        int k = position.length;
        Input.refuseIf(k == 0, "a sparse vector without positions");
        double maskBits = this == BERNOULLI ? m : 0; // as the papers count them
        if (v == null) {
            return maskBits + in.readNonZero(k, draw.part(1), null, 0, 0);
        }
        int plain = in.plain(k);
        double[] values = plain < 0 ? new double[k] : null;
        double bits = plain < 0 ? in.read(k, draw.part(1), values, 0, 1) : (double) k * in.wire.bits();
        for (int i = 0; i < k; i++) {
            v[offset + position[i]] += rate * (plain < 0 ? values[i] : in.plainValue(plain, i));
        }
        return maskBits + bits;
    }
}
