package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.IndexSet;
import laconic.math.Draw;

/** The wire format of a sparse vector with explicit positions: its k values as a nested part, and the index set. */
final class IndexedCode implements Code {

    /** A vector is decoded to {@link Entries} only if at most one coordinate in this many has a value. */
    private static final int FEW = 4;

    /** Writes {@code x[offset + position[i]]}, i < k, of m coordinates; false when they are zero. */
    static boolean write(double[] x, int offset, int m, int[] position, int k, Part part, Draw draw, Output out) {
        if (k == 0) {
            return false;
        }
        out.tag(Kind.INDEXED);
        out.sink.varint(k);
        if (!part.write(x, offset, position, k, 1, draw, out)) {
            return false;
        }
        IndexSet.write(position, k, m, out.sink);
        return true;
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int k = in.count(1, m);
        if (v == null) {
            double bits = in.readNonZero(k, draw.part(1), null, 0, 0);
            IndexSet.check(in.source, k, m);
            return Format.subsetBits(m, k) + bits;
        }
        int plain = in.plain(k);
        double[] values = plain < 0 ? new double[k] : null;
        double bits = plain < 0 ? in.read(k, draw.part(1), values, 0, 1) : (double) k * in.wire.bits();
        IndexSet.Reader positions = new IndexSet.Reader(in.source, k, m);
        int[] position = new int[Math.min(k, IndexSet.BLOCK)];
        for (int from = 0; from < k; from += IndexSet.BLOCK) {
            int n = Math.min(IndexSet.BLOCK, k - from);
            positions.read(position, n);
            if (values == null) {
                for (int i = 0; i < n; i++) {
                    v[offset + position[i]] += rate * in.plainValue(plain, from + i);
                }
            } else {
                for (int i = 0; i < n; i++) {
                    v[offset + position[i]] += rate * values[from + i];
                }
            }
        }
        positions.close(in.source);
        return Format.subsetBits(m, k) + bits;
    }

    /** Compressed values are validated first, which usually caches their levels for the read that follows. */
    @Override
    public Entries entries(Input in, int m, Draw draw) throws DecodeException {
        int k = in.count(1, m);
        if (k > Math.max(1, m / FEW)) {
            return null;
        }
        int plain = in.plain(k);
        if (plain < 0 && in.check) {
            int values = in.source.position();
            in.readNonZero(k, draw.part(1), null, 0, 0);
            in.source.position(values);
        }
        double[] value = new double[k];
        double bits = plain < 0 ? in.read(k, draw.part(1), value, 0, 1) : (double) k * in.wire.bits();
        for (int i = 0; plain >= 0 && i < k; i++) {
            value[i] = in.plainValue(plain, i);
        }
        int[] position = new int[k];
        if (in.check) {
            IndexSet.check(in.source, k, m, position);
        } else {
            new IndexSet.Reader(in.source, k, m).read(position, k);
        }
        return new Entries(position, value, 1, Format.subsetBits(m, k) + bits);
    }
}
