package laconic.compress;

import java.util.BitSet;
import laconic.math.Draw;

/**
 * PermK: n sparsifiers that share one permutation and send disjoint coordinates, so that their mean output for one vector is that vector. θ
 * = 0. Source: Szlendak, Tyurin, Richtárik 2110.03300, definitions 2 and 3.
 *
 * <p>n ≤ d: the coordinates, padded to D = n ⌈d/n⌉, are permuted, and member i sends the i-th block of D/n, scaled by n; each has ω = n -
 * 1. n > d: with n = q d + r, coordinate j goes to m_j members (q + 1 of them for j &lt; r, else q) in permuted order, scaled by n/m_j; ω ≤
 * n/q - 1.
 */
public record PermK() implements Sparsifier, Compressor.Unbiased {

    /** The largest number of members where that exceeds d: the permutation is then of the members. */
    static final int MEMBERS_MAX = 1 << 16;

    /** The largest ω of any member, for any n. {@code member(i, n)} gives the exact ω. */
    @Override
    public double omega(int dimension) {
        return 2.0 * dimension - 2;
    }

    @Override
    public double theta(int dimension, int n) {
        return 0;
    }

    @Override
    public int kept(int dimension) {
        return dimension;
    }

    @Override
    public Encoder encoder(int dimension, Wire wire, Compressor inner) {
        throw new IllegalStateException("perm-k is a collection: ask one of its members for an encoder");
    }

    @Override
    public Member member(int node, int n) {
        return new Member(node, n);
    }

    /** Member i of n. */
    public record Member(int i, int n) implements Sparsifier, Compressor.Unbiased {

        public Member {
            if (n < 1 || i < 0 || i >= n) {
                throw new IllegalArgumentException("member " + i + " of " + n + " does not exist");
            }
        }

        @Override
        public double omega(int dimension) {
            return n <= dimension ? n - 1.0 : (double) n / (n / dimension) - 1;
        }

        @Override
        public Member member(int node, int members) {
            return new Member(node, members);
        }

        @Override
        public double theta(int dimension, int members) {
            return 0;
        }

        @Override
        public int kept(int dimension) {
            return (dimension + n - 1) / n;
        }

        @Override
        public Encoder encoder(int dimension, Wire wire, Compressor inner) {
            Part part = new Part(inner, kept(dimension), wire);
            return new NodeEncoder(dimension, wire, part.depth()) {
                @Override
                boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                    if (n > Math.max(m, MEMBERS_MAX)) {
                        throw new IllegalArgumentException("perm-k has " + n + " members where at most "
                                + Math.max(m, MEMBERS_MAX) + " are allowed");
                    }
                    out.finite(x, offset, m);
                    int[] position = positions(i, n, m, draw);
                    if (position.length == 0) {
                        return false;
                    }
                    out.tag(Kind.PERMUTED);
                    out.sink.varint(n);
                    out.sink.varint(i);
                    double factor = n <= m ? n : (double) n / sharers(position[0], n, m);
                    return part.write(x, offset, position, position.length, factor, draw, out);
                }
            };
        }
    }

    /** How many of n > m members send coordinate j. */
    private static int sharers(int j, int n, int m) {
        return n / m + (j < n % m ? 1 : 0);
    }

    /** The coordinates, out of m, that member i of n sends; ascending. */
    static int[] positions(int i, int n, int m, Draw draw) {
        return n <= m ? block(i, n, m, draw) : new int[] {single(i, n, m, draw)};
    }

    private static int[] block(int i, int n, int m, Draw draw) {
        int width = (m + n - 1) / n;
        int[] order = draw.common().permutation(Math.multiplyExact(width, n));
        BitSet own = new BitSet(order.length); // Several times faster than sorting the block.
        for (int place = i * width; place < (i + 1) * width; place++) {
            own.set(order[place]);
        }
        own.clear(m, order.length);
        int[] positions = new int[own.cardinality()];
        for (int k = 0, j = own.nextSetBit(0); j >= 0; j = own.nextSetBit(j + 1)) {
            positions[k++] = j;
        }
        return positions;
    }

    private static int single(int i, int n, int m, Draw draw) {
        int[] order = draw.common().permutation(n);
        int place = 0;
        while (order[place] != i) {
            place++;
        }
        int more = n % m * (n / m + 1);
        return place < more ? place / (n / m + 1) : n % m + (place - more) / (n / m);
    }
}
