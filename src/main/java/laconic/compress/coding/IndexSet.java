package laconic.compress.coding;

/**
 * Encodes and decodes a set of k of the indices 0 … m-1, as Rice codes of the gaps. Both sides know k and m. The Rice parameter (Golomb
 * 1966, Rice 1979) is the cheapest of five around the mean gap. When k > m/2 the complement is coded. With parameter 0 that is a bitmap, so
 * no set takes more than m bits.
 *
 * <p>A byte with the parameter and the bits; nothing when k = m. The choice is a function of the set, and {@link #check} accepts no other.
 */
public final class IndexSet {

    /** Readers that work in blocks take about this many members at a time. */
    public static final int BLOCK = 512;

    private static final int PARAMETER_MAX = 31;

    private IndexSet() {}

    /** The exact cost in bits of every candidate Rice parameter. */
    private static final class Costs {

        private static final int CANDIDATES = 5;

        private final int first;
        private final int members;
        /** For each candidate parameter, the sum of the gaps' quotients. */
        private final long[] sum = new long[CANDIDATES];
        /** Partial sums in independent lanes, for speed; null for a short set. A set's gaps add up to less than 2^31. */
        private final int[][] lanes;

        Costs(int members, int size) {
            int mean = Math.max(1, (size - members) / members);
            this.first = Math.max(0, 31 - Integer.numberOfLeadingZeros(mean) - 3);
            this.members = members;
            lanes = members < BLOCK ? null : new int[CANDIDATES][BLOCK];
        }

        void add(int[] gap, int n) {
            for (int c = 0; c < CANDIDATES; c++) {
                if (lanes != null) {
                    add(gap, n, first + c, lanes[c]);
                    continue;
                }
                for (int i = 0; i < n; i++) {
                    sum[c] += gap[i] >>> first + c;
                }
            }
        }

        private static void add(int[] gap, int n, int parameter, int[] lanes) {
            for (int i = 0; i < n; i++) {
                lanes[i] += gap[i] >>> parameter;
            }
        }

        /** The parameter of the shortest code, the lowest of equals. */
        int best() {
            int best = 0;
            long least = Long.MAX_VALUE;
            for (int c = 0; c < CANDIDATES; c++) {
                long cost = (long) c * members + sum[c];
                for (int i = 0; lanes != null && i < BLOCK; i++) {
                    cost += lanes[c][i];
                }
                best = cost < least ? c : best;
                least = Math.min(least, cost);
            }
            return first + best;
        }
    }

    /** Writes the set {@code index[0 … k-1]}, ascending, of 0 … m-1. */
    public static void write(int[] index, int k, int m, Sink out) {
        if (k == m) {
            return;
        }
        boolean complement = k > m / 2;
        int members = complement ? m - k : k;
        int[] coded = complement ? complement(index, k, m) : index;
        int[] gap = new int[Math.min(members, BLOCK)];
        Costs costs = new Costs(members, m);
        for (int from = 0; from < members; from += BLOCK) {
            costs.add(gap, gaps(coded, from, members, gap));
        }
        int parameter = costs.best();
        out.u8(parameter);
        for (int from = 0; from < members; from += BLOCK) {
            out.rice(parameter, gap, gaps(coded, from, members, gap));
        }
        out.align();
    }

    /** The gaps before the members from {@code from} on, a block of them; returns how many. */
    private static int gaps(int[] coded, int from, int members, int[] gap) {
        int n = Math.min(BLOCK, members - from);
        gap[0] = from == 0 ? coded[0] : coded[from] - coded[from - 1] - 1;
        for (int i = 1; i < n; i++) {
            gap[i] = coded[from + i] - coded[from + i - 1] - 1;
        }
        return n;
    }

    private static int[] complement(int[] index, int k, int m) {
        int[] others = new int[m - k];
        int at = 0;
        int next = 0;
        for (int i = 0; i < k; i++) {
            while (next < index[i]) {
                others[at++] = next++;
            }
            next++;
        }
        while (next < m) {
            others[at++] = next++;
        }
        return others;
    }

    /** A cursor over the members of a set in ascending order; {@link #read} exactly k of them, then close. */
    public static final class Reader {

        private final BitReader bits;
        private final int m;
        private final int parameter;
        private final boolean complement;
        private int left;
        private int next;
        private final int[] one = new int[1];
        private int hole = -1;
        private int candidate;

        public Reader(Source in, int k, int m) throws DecodeException {
            this.m = m;
            this.complement = k > m / 2;
            this.left = complement ? m - k : k;
            this.parameter = k == m ? 0 : in.u8();
            if (parameter > PARAMETER_MAX) {
                throw new DecodeException("no Rice parameter " + parameter);
            }
            this.bits = new BitReader(in);
        }

        /** Writes the next n members to {@code into}. */
        public void read(int[] into, int n) throws DecodeException {
            if (complement) {
                readAround(into, n);
                return;
            }
            gaps(into, n);
            members(into, n, into, 0);
        }

        private void readAround(int[] into, int n) throws DecodeException {
            hole = hole < 0 ? nextHole() : hole;
            for (int i = 0; i < n; i++) {
                while (candidate == hole) {
                    candidate++;
                    hole = nextHole();
                }
                into[i] = candidate++;
            }
        }

        private int nextHole() throws DecodeException {
            return left == 0 ? m : member();
        }

        private int member() throws DecodeException {
            gaps(one, 1);
            members(one, 1, one, 0);
            return one[0];
        }

        /** Writes the next n gaps of what is coded, the set or its complement; {@link #members} is to follow. */
        private void gaps(int[] into, int n) throws DecodeException {
            bits.rice(parameter, into, n);
            left -= n;
        }

        /** Writes the members behind n gaps, which may be the same array, from {@code at} on. */
        private void members(int[] gap, int n, int[] into, int at) throws DecodeException {
            long end = next;
            for (int i = 0; i < n; i++) {
                end += gap[i];
                into[at + i] = (int) end + i;
            }
            end += n;
            if (end > m) {
                throw new DecodeException("an index of " + (end - 1) + " or more of " + m);
            }
            next = (int) end;
        }

        /** Ends the reading behind the set's last byte. */
        public void close(Source in) throws DecodeException {
            while (left > 0) {
                member();
            }
            bits.close(in);
        }
    }

    /** Reads a set and refuses it unless it is what {@link #write} makes of its members. */
    public static void check(Source in, int k, int m) throws DecodeException {
        check(in, k, m, null);
    }

    /**
     * Checks a set like the other {@code check}, and writes its members to {@code into}.
     *
     * @param k at most m / 2, or {@code into} is null
     */
    public static void check(Source in, int k, int m, int[] into) throws DecodeException {
        Reader reader = new Reader(in, k, m);
        if (k == m) {
            return;
        }
        Costs costs = new Costs(reader.left, m);
        int[] gap = new int[Math.min(reader.left, BLOCK)];
        for (int from = 0; reader.left > 0; from += BLOCK) {
            int n = Math.min(reader.left, BLOCK);
            reader.gaps(gap, n);
            costs.add(gap, n); // Before the members overwrite the gaps.
            reader.members(gap, n, into == null ? gap : into, into == null ? 0 : from);
        }
        if (costs.best() != reader.parameter) {
            throw new DecodeException("Rice parameter " + reader.parameter + " where " + costs.best() + " is due");
        }
        reader.bits.close(in);
    }
}
