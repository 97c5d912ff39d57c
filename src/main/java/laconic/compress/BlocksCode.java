package laconic.compress;

import java.util.Arrays;
import java.util.function.IntPredicate;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/**
 * The wire format of a vector compressed in blocks, each a nested part. The header has the common block size; or else 0, the number of
 * blocks and their sizes. Listed sizes are not all equal but for a shorter last one.
 */
final class BlocksCode implements Code {

    /** The sizes of blocks of {@code size} ≤ m of m coordinates; the last holds the rest. */
    static int[] uniform(int size, int m) {
        int[] sizes = new int[(m - 1) / size + 1];
        Arrays.fill(sizes, size);
        sizes[sizes.length - 1] = m - size * (sizes.length - 1);
        return sizes;
    }

    private static boolean uniform(int[] size) {
        int last = size.length - 1;
        return size[last] <= size[0] && Arrays.stream(size, 0, last).allMatch(each -> each == size[0]);
    }

    private static void write(int[] size, Output out) {
        out.tag(Kind.BLOCKS);
        if (uniform(size)) {
            out.sink.varint(size[0]);
            return;
        }
        out.sink.varint(0);
        out.sink.varint(size.length);
        for (int s : size) {
            out.sink.varint(s);
        }
    }

    /** Writes the blocks, each sent one with its encoder. Returns false if all are zero. */
    static boolean write(
            int[] size, NodeEncoder[] part, IntPredicate sent, double[] x, int offset, Draw draw, Output out) {
        write(size, out);
        boolean any = false;
        int start = offset;
        for (int b = 0; b < size.length; b++) {
            int mark = out.sink.position();
            if (sent.test(b) && part[b].write(x, start, size[b], draw.part(b), out)) {
                any = true;
            } else {
                ZeroCode.write(mark, out);
            }
            start += size[b];
        }
        return any;
    }

    private static int[] sizes(Input in, int m) throws DecodeException {
        int common = in.count(0, m);
        if (common > 0) {
            in.source.require((m - 1) / common + 1);
            return uniform(common, m);
        }
        int count = in.count(2, m);
        in.source.require(count);
        int[] size = new int[count];
        int left = m;
        for (int b = 0; b < count; b++) {
            size[b] = in.count(1, left);
            left -= size[b];
        }
        Input.refuseIf(left != 0 || uniform(size), "blocks that are not as written");
        return size;
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int[] size = sizes(in, m);
        boolean any = false;
        int start = offset;
        double bits = 0;
        for (int b = 0; b < size.length; b++) {
            double part = in.read(size[b], draw.part(b), v, start, rate);
            any |= part != ZeroCode.BITS;
            bits += part;
            start += size[b];
        }
        Input.refuseIf(!any, "a zero vector written out");
        return bits;
    }

    @Override
    public Ranged ranged(Input in, int m) throws DecodeException {
        int[] size = sizes(in, m);
        int[] start = new int[size.length + 1];
        Ranged[] part = new Ranged[size.length];
        for (int b = 0; b < size.length; b++) {
            start[b + 1] = start[b] + size[b];
            part[b] = in.ranged(size[b]);
            if (part[b] == null) {
                return null;
            }
        }
        return (v, at, rate, from, to) -> {
            int found = Arrays.binarySearch(start, from);
            int next = from;
            for (int b = found < 0 ? -found - 2 : found; next < to; b++) {
                int end = Math.min(to, start[b + 1]);
                part[b].addTo(v, at + next - from, rate, next - start[b], end - start[b]);
                next = end;
            }
        };
    }
}
