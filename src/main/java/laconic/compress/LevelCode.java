package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.LevelReader;
import laconic.math.Draw;

/** The base of the quantisers' wire formats: a header, then a small signed integer (level) for each coordinate. Level 0 means zero. */
abstract class LevelCode implements Code {

    private static final int BLOCK = 512;

    /** Maps the levels of one payload to values. */
    interface Scale {

        /** Replaces levels by values: {@code value[j]} for {@code level[j]}, j < n; all checked. */
        void values(int[] level, int n, double[] value);

        /** Bits that the papers count for m coordinates. */
        double theoryBits(int m);

        /**
         * Refuses levels that have no value, and a header that does not match the levels.
         *
         * @param most the largest magnitude
         * @param one whether the magnitude 1 occurs
         */
        void check(int most, boolean one) throws DecodeException;
    }

    /** Reads the header that precedes the levels. */
    abstract Scale scale(Input in, int m) throws DecodeException;

    @Override
    public final double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        Scale scale = scale(in, m);
        Levels.Part known = in.levels.skipCached(in);
        if (known != null) {
            if (v != null) {
                known.addTo(v, offset, rate, scale);
            }
            return scale.theoryBits(m);
        }
        int begin = in.source.position();
        LevelReader reader = new LevelReader(in.source, m, in.check);
        int symbols = reader.symbols();
        int most = reader.most();
        byte[] cached = most > 0 && in.levels.hasRoom(symbols) ? new byte[symbols] : null;
        int[] index = reader.index();
        int[] level = new int[Math.min(symbols, BLOCK)];
        double[] value = new double[level.length];
        for (int from = 0; from < symbols; from += BLOCK) {
            int n = Math.min(BLOCK, symbols - from);
            reader.next(n, level);
            if (cached != null) {
                Levels.narrow(level, n, cached, from);
            }
            if (v != null) {
                scale.values(level, n, value);
                add(value, n, index, from, rate, v, offset);
            }
        }
        reader.close();
        scale.check(reader.largest(), reader.hasOne());
        if (cached != null) {
            in.levels.put(begin, new Levels.Part(index, cached, most, in.source.position()));
        }
        return scale.theoryBits(m);
    }

    /** Adds n values from the {@code from}-th coded one on. */
    private static void add(double[] value, int n, int[] index, int from, double rate, double[] v, int offset) {
        if (index == null) {
            for (int j = 0; j < n; j++) {
                v[offset + from + j] += rate * value[j];
            }
        } else {
            for (int j = 0; j < n; j++) {
                v[offset + index[from + j]] += rate * value[j];
            }
        }
    }

    @Override
    public Entries entries(Input in, int m, Draw draw) throws DecodeException {
        if (in.check) {
            return null;
        }
        Scale scale = scale(in, m);
        if (!LevelReader.isSparse(in.source, m)) {
            return null;
        }
        Levels.Part known = in.levels.skipCached(in);
        if (known != null) {
            return new Entries(known.index(), known.each(scale), 1, scale.theoryBits(m));
        }
        LevelReader reader = new LevelReader(in.source, m, false);
        double[] value = new double[reader.symbols()];
        int[] level = new int[Math.min(value.length, BLOCK)];
        double[] some = new double[level.length];
        for (int from = 0; from < value.length; from += BLOCK) {
            int n = Math.min(BLOCK, value.length - from);
            reader.next(n, level);
            scale.values(level, n, some);
            System.arraycopy(some, 0, value, from, n);
        }
        return new Entries(reader.index(), value, 1, scale.theoryBits(m));
    }
}
