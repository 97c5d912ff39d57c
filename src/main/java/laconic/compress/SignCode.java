package laconic.compress;

import laconic.compress.coding.BitReader;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.IndexSet;
import laconic.compress.coding.Source;
import laconic.math.Draw;
import laconic.math.ParallelPasses;

/** The wire format of {@link ScaledSign}: the scale, the set of zeros, and one sign bit for every other entry. */
final class SignCode implements Code {

    /** Shorter vectors are not cached, because decoding them again is fast. */
    private static final int CACHED_FROM = 512;

    /** Writes signs; the words are those of {@link Signs}. */
    static void write(int m, double scale, int[] below, int[] zero, Output out) {
        out.tag(Kind.SIGN);
        int begin = out.sink.position();
        out.value(scale);
        int zeros = 0;
        for (int word : zero) {
            zeros += Integer.bitCount(word);
        }
        out.sink.varint(zeros);
        if (zeros > 0) {
            IndexSet.write(positions(zero, zeros), zeros, m, out.sink);
        }
        int copied = copied(m, zeros);
        out.sink.ints(below, copied);
        for (int w = copied; w < below.length; w++) {
            int size = Math.min(Integer.SIZE, m - Integer.SIZE * w);
            out.sink.bits(without(zero[w], below[w]), size - Integer.bitCount(zero[w]));
        }
        out.sink.align();
        if (m >= CACHED_FROM) {
            out.levels.cache(begin, new Signs(scale, below, zero, out.sink.position()));
        }
    }

    /** The number of sign words that can be copied unchanged: all whole words if there are no zeros, else none. */
    private static int copied(int m, int zeros) {
        return zeros == 0 ? m / Integer.SIZE : 0;
    }

    private static int[] positions(int[] zero, int zeros) {
        int[] position = new int[zeros];
        int count = 0;
        for (int w = 0; w < zero.length; w++) {
            for (int bits = zero[w]; bits != 0; bits &= bits - 1) {
                position[count++] = w * Integer.SIZE + Integer.numberOfTrailingZeros(bits);
            }
        }
        return position;
    }

    /** Removes the bits named by {@code holes} from a word, the highest first; the bits above move down. */
    private static int without(int holes, int word) {
        if (holes == -1) {
            return 0;
        }
        int left = word;
        for (int rest = holes; rest != 0; ) {
            int bit = Integer.highestOneBit(rest);
            left = left & bit - 1 | left >>> 1 & -bit;
            rest ^= bit;
        }
        return left;
    }

    /** Puts ones where {@link #without} has taken bits out, the lowest first. */
    private static int with(int holes, int word) {
        if (holes == -1) {
            return -1;
        }
        int whole = word;
        for (int rest = holes; rest != 0; rest &= rest - 1) {
            int bit = Integer.lowestOneBit(rest);
            int under = whole & bit - 1;
            whole = whole - under << 1 | bit | under;
        }
        return whole;
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        Signs signs = signs(in, m);
        if (v != null) {
            ParallelPasses.each(m, (from, to) -> signs.addTo(v, offset + from, rate, from, to));
        }
        return in.wire.bits() + (double) m;
    }

    @Override
    public Ranged ranged(Input in, int m) throws DecodeException {
        return signs(in, m);
    }

    /** Reads the next part's signs, from the cache or from the bytes. */
    private static Signs signs(Input in, int m) throws DecodeException {
        int begin = in.source.position();
        Signs known = in.levels.signs(begin);
        if (known != null) {
            in.source.position(known.end());
            return known;
        }
        double scale = in.scale();
        int zeros = in.count(0, m - 1);
        in.source.require((m - zeros) / 8);
        int[] zero = new int[(m + Integer.SIZE - 1) / Integer.SIZE];
        if (zeros > 0) {
            for (int j : positions(in.source, zeros, m)) {
                zero[j >>> 5] |= 1 << j;
            }
        }
        int[] below = new int[zero.length];
        int copied = copied(m, zeros);
        in.source.ints(below, copied);
        BitReader bits = new BitReader(in.source);
        for (int w = copied; w < below.length; w++) {
            int size = Math.min(Integer.SIZE, m - Integer.SIZE * w);
            below[w] = with(zero[w], bits.bits(size - Integer.bitCount(zero[w])));
        }
        bits.close(in.source);
        Signs read = new Signs(scale, below, zero, in.source.position());
        if (m >= CACHED_FROM) {
            in.levels.cache(begin, read);
        }
        return read;
    }

    private static int[] positions(Source source, int zeros, int m) throws DecodeException {
        int[] position = new int[zeros];
        if (zeros <= m / 2) {
            IndexSet.check(source, zeros, m, position);
            return position;
        }
        IndexSet.check(source.here(), zeros, m);
        IndexSet.Reader reader = new IndexSet.Reader(source, zeros, m);
        reader.read(position, zeros);
        reader.close(source);
        return position;
    }
}
