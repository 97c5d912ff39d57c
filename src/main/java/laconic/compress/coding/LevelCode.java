package laconic.compress.coding;

import java.util.Arrays;

/**
 * An entropy coder (rANS) for a vector of m small signed integers, such as quantisation levels. They must not all be zero. The size is
 * within a few permille of the order-0 entropy.
 *
 * <p>The number N of non-zeros comes first. Where 8 N &lt; m, an {@link IndexSet} gives their positions, and only they are coded; otherwise
 * every entry is. A magnitude v ≥ 1 becomes a token (v - 1 itself below 16, in long vectors below 64, then four tokens an octave) with raw
 * extra bits; signs are raw bits; tokens go through rANS (Duda 2013, in the 16-bit word form of Giesen 2014) with a static table made from
 * the exact counts of the tokens, which are sent in γ codes, the last one implied. The counts decide everything else, and where rANS ends
 * is fixed, so there is one byte string per vector.
 */
public final class LevelCode {

    static final int TOKENS = 168;

    private static final int LONG_FROM = 1 << 13;
    private static final int SCALE_BITS_MAX = 12;
    static final long LOWER = 1L << 16;

    private final int[] count = new int[TOKENS];
    /** Further histograms, so that equal neighbouring tokens do not wait for each other's increment. */
    private final int[][] lane = new int[3][TOKENS];

    private int used;
    private int most;
    private final int[] frequency = new int[TOKENS];
    private final int[] start = new int[TOKENS];
    private final long[] reciprocal = new long[TOKENS];
    private int[] index = new int[0];
    private int[] compact = new int[0];
    private int coded;

    /** Whether the non-zeros are so few that their positions are written. */
    public static boolean sparse(int nonZeros, int m) {
        return nonZeros < m - 7L * nonZeros;
    }

    /** Magnitudes up to 2^this are tokens of their own, a function of the vector's length. */
    static int directBits(int m) {
        return m < LONG_FROM ? 4 : 6;
    }

    /** The token of the magnitude v + 1 ≥ 1; token 0 is reserved for zero entries. */
    static int token(int v, int directBits) {
        if (v >>> directBits == 0) {
            return v + 1;
        }
        int e = 31 - Integer.numberOfLeadingZeros(v);
        return (1 << directBits) + 1 + 4 * (e - directBits) + (v >>> e - 2 & 3);
    }

    static int extra(int token, int directBits) {
        int beyond = token - 1 - (1 << directBits);
        return beyond < 0 ? 0 : (beyond >>> 2) + directBits - 2;
    }

    /** The lowest v of a token. */
    static int lowest(int token, int directBits) {
        int beyond = token - 1 - (1 << directBits);
        return beyond < 0 ? token - 1 : 4 + (beyond & 3) << extra(token, directBits);
    }

    /** rANS's table size as a power of two, a function of the number of coded symbols. */
    static int scaleBits(int symbols) {
        return Math.min(SCALE_BITS_MAX, 33 - Integer.numberOfLeadingZeros(symbols));
    }

    /** Whether rANS alternates between two states, which halves the wait of each symbol for the one before. */
    static boolean twoStates(int symbols) {
        return symbols >= LONG_FROM;
    }

    /** Shares 2^scaleBits out to the tokens 0 … last that occur: one each, the rest by count, what is left over to the most frequent. */
    static void normalise(int[] count, int last, int symbols, int scaleBits, int[] frequency, int[] start) {
        int present = 0;
        int most = 0;
        for (int t = 0; t <= last; t++) {
            present += count[t] > 0 ? 1 : 0;
            most = count[t] > count[most] ? t : most;
        }
        long share = (1L << scaleBits) - present;
        int left = 1 << scaleBits;
        for (int t = 0; t <= last; t++) {
            frequency[t] = count[t] == 0 ? 0 : 1 + (int) (count[t] * share / symbols);
            left -= frequency[t];
        }
        frequency[most] += left;
        int sum = 0;
        for (int t = 0; t <= last; t++) {
            start[t] = sum;
            sum += frequency[t];
        }
    }

    /** The largest magnitude if the last token that occurs stands for a single magnitude; else 0. */
    static int most(int last, int directBits) {
        return last <= 1 << directBits ? last : 0;
    }

    /** The largest magnitude that {@link #write(int[], int, Sink)} wrote last; 0 if it shares its token with other magnitudes. */
    public int most() {
        return most;
    }

    /** How many levels it coded: all, or those that are not zero. */
    public int coded() {
        return coded;
    }

    /** The positions of the coded levels, ascending, if not all levels were coded. */
    public int[] index() {
        return Arrays.copyOf(index, coded);
    }

    /** Writes {@code level[0 … m-1]}, magnitudes up to 2^30; false, with nothing written, when all are zero. */
    public boolean write(int[] level, int m, Sink out) {
        int nonZeros = nonZeros(level, m);
        if (nonZeros == 0) {
            return false;
        }
        coded = sparse(nonZeros, m) ? nonZeros : m;
        if (coded < m) {
            gather(level, m, nonZeros);
            write(index, compact, nonZeros, m, out);
        } else {
            out.varint(nonZeros);
            write(level, m, m, out);
        }
        most = most(used - 1, directBits(m));
        return true;
    }

    /**
     * Writes a vector whose non-zeros are few and already known.
     *
     * @param position the position of each non-zero, ascending
     * @param level the level of each non-zero
     */
    public void write(int[] position, int[] level, int nonZeros, int m, Sink out) {
        out.varint(nonZeros);
        IndexSet.write(position, nonZeros, m, out);
        write(level, nonZeros, m, out);
    }

    private void write(int[] coded, int symbols, int m, Sink out) {
        int direct = directBits(m);
        int last = histogram(coded, symbols, direct);
        out.u8(last);
        for (int t = 1; t < last; t++) {
            out.gamma(count[t] + 1);
        }
        writeRaw(coded, symbols, direct, out);
        out.align();
        if (count[last] < symbols) {
            writeTokens(coded, symbols, last, direct, out);
        }
    }

    private static int nonZeros(int[] level, int m) {
        int sum = 0;
        for (int j = 0; j < m; j++) {
            sum += (level[j] | -level[j]) >>> 31;
        }
        return sum;
    }

    /** Counts the tokens; returns the last that occurs. */
    private int histogram(int[] level, int m, int direct) {
        int[] first = count;
        int[] second = lane[0];
        int[] third = lane[1];
        int[] fourth = lane[2];
        Arrays.fill(first, 0, used, 0);
        Arrays.fill(second, 0, used, 0);
        Arrays.fill(third, 0, used, 0);
        Arrays.fill(fourth, 0, used, 0);
        int limit = 1 << direct;
        int most = 0;
        int j = 0;
        for (; j + 3 < m; j += 4) {
            int a = Math.abs(level[j]);
            int b = Math.abs(level[j + 1]);
            int c = Math.abs(level[j + 2]);
            int d = Math.abs(level[j + 3]);
            most = Math.max(most, Math.max(Math.max(a, b), Math.max(c, d)));
            first[a <= limit ? a : token(a - 1, direct)]++;
            second[b <= limit ? b : token(b - 1, direct)]++;
            third[c <= limit ? c : token(c - 1, direct)]++;
            fourth[d <= limit ? d : token(d - 1, direct)]++;
        }
        for (; j < m; j++) {
            int a = Math.abs(level[j]);
            most = Math.max(most, a);
            first[a <= limit ? a : token(a - 1, direct)]++;
        }
        int last = most == 0 ? 0 : token(most - 1, direct);
        for (int t = 0; t <= last; t++) {
            first[t] += second[t] + third[t] + fourth[t];
        }
        used = last + 1;
        return last;
    }

    /** Writes every position down, and the next one over it if the level is zero: a branch on that would often be mispredicted. */
    private void gather(int[] level, int m, int nonZeros) {
        if (index.length <= nonZeros) {
            index = new int[Math.max(nonZeros + 1, Math.min(m, 2 * index.length))];
            compact = new int[index.length];
        }
        int[] index = this.index;
        int at = 0;
        for (int j = 0; j < m; j++) {
            index[at] = j;
            at += (level[j] | -level[j]) >>> 31;
        }
        for (int i = 0; i < nonZeros; i++) {
            compact[i] = level[index[i]];
        }
    }

    /** Writes the signs of non-zeros and the extra bits, in order. A branch on the sign would be mispredicted. */
    private static void writeRaw(int[] coded, int symbols, int direct, Sink out) {
        int limit = 1 << direct;
        long word = 0;
        int filled = 0;
        for (int j = 0; j < symbols; j++) {
            int level = coded[j];
            int magnitude = Math.abs(level);
            int sign = level >>> 31;
            if (magnitude > limit) {
                out.bits((int) word, filled);
                int token = token(magnitude - 1, direct);
                word = (long) (magnitude - 1 - lowest(token, direct)) << 1 | sign;
                filled = extra(token, direct) + 1;
            } else {
                word |= (long) sign << filled;
                filled += -magnitude >>> 31;
            }
            if (filled >= 32) {
                out.bits((int) word, 32);
                word >>>= 32;
                filled -= 32;
            }
        }
        out.bits((int) word, filled);
    }

    private void writeTokens(int[] coded, int symbols, int last, int direct, Sink out) {
        int scaleBits = scaleBits(symbols);
        normalise(count, last, symbols, scaleBits, frequency, start);
        for (int t = 0; t <= last; t++) {
            reciprocal[t] = frequency[t] == 0 ? 0 : ((1L << 44) + frequency[t] - 1) / frequency[t];
        }
        boolean two = twoStates(symbols);
        int room = 2 * symbols + 10;
        byte[] bytes = out.reserve(room);
        int end = out.position() + room;
        int at = end;
        int limit = 1 << direct;
        long size = 1L << scaleBits;
        long state = LOWER;
        long other = LOWER;
        for (int j = symbols - 1; j >= 0; j--) {
            int magnitude = Math.abs(coded[j]);
            int token = magnitude <= limit ? magnitude : token(magnitude - 1, direct);
            long f = frequency[token];
            Sink.SHORT.set(bytes, at - 2, (short) state);
            int full = (int) ((f << 32 - scaleBits) - 1 - state >>> 63);
            at -= full << 1;
            state >>>= full << 4;
            long quotient = Math.multiplyHigh(state << 20, reciprocal[token]);
            long next = state + start[token] + quotient * (size - f);
            state = two ? other : next;
            other = two ? next : other;
        }
        if (two) {
            at -= 4;
            Sink.INT.set(bytes, at, (int) state);
            state = other;
        }
        at -= 4;
        Sink.INT.set(bytes, at, (int) state);
        System.arraycopy(bytes, at, bytes, out.position(), end - at);
        out.skip(end - at);
    }
}
