package laconic.compress;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import laconic.coding.DecodeException;
import laconic.coding.LevelCode;
import laconic.coding.LevelReader;
import laconic.math.ParallelPasses;

/**
 * Caches a payload's quantisation levels, because entropy decoding is slow and most payloads are read two or three times. A level takes one
 * byte, and four more for its position where few are coded.
 */
final class Levels {

    /** Fewer levels are not cached, because decoding them again is fast. */
    private static final int LEAST = 512;
    /** The most levels that one payload caches, to limit the memory. */
    private static final int ALL_MOST = 1 << 20;

    /**
     * The cached levels of one part of the payload.
     *
     * @param index the positions of the coded levels; null if all are coded
     * @param most the largest magnitude
     * @param end where the part ends in the payload
     */
    private record Part(int[] index, byte[] level, int most, int end) {}

    /** The cached parts, by the byte position at which their code begins. */
    private final Map<Integer, Part> parts = new HashMap<>();

    private int cachedLevels;

    /** The cached parts of signs, by the byte position at which their code begins. */
    private final Map<Integer, Signs> signs = new HashMap<>();

    private void put(int begin, Part part) {

        parts.put(begin, part);
        cachedLevels += part.level.length;
    }

    /** Drops the cached parts from this byte position on, because those bytes are being rewritten. */
    void forget(int from) {
        parts.keySet().removeIf(begin -> begin >= from);
        signs.keySet().removeIf(begin -> begin >= from);
    }

    /** Caches the signs of the part whose code starts at {@code begin}. */
    void cache(int begin, Signs read) {

        signs.put(begin, read);
    }

    /** The cached signs of the part whose code starts at {@code begin}; null if they are not cached. */
    Signs signs(int begin) {
        return signs.get(begin);
    }

    /** Writes levels to a payload, and caches them where that pays. */
    boolean write(LevelCode code, int[] level, int m, Output out) {
        int begin = out.sink.position();
        if (!code.write(level, m, out.sink)) {
            return false;
        }
        if (code.most() > 0 && hasRoom(code.coded())) {
            int[] index = code.coded() < m ? code.index() : null;
            byte[] own = new byte[code.coded()];
            if (index == null) {
                narrow(level, m, own, 0);
            } else {
                for (int i = 0; i < own.length; i++) {
                    own[i] = (byte) level[index[i]];
                }
            }
            put(begin, new Part(index, own, code.most(), out.sink.position()));
        }
        return true;
    }

    private static void narrow(int[] level, int n, byte[] into, int at) {
        for (int j = 0; j < n; j++) {
            into[at + j] = (byte) level[j];
        }
    }

    private boolean hasRoom(int levels) {
        return levels >= LEAST && levels <= ALL_MOST - cachedLevels;
    }

    /** Starts reading the levels of the next part, from the cache or from the bytes. */
    Pass pass(Input in, int m) throws DecodeException {
        int begin = in.source.position();
        Part known = parts.get(begin);
        if (known == null) {
            return new Pass(in, begin, new LevelReader(in.source, m, in.check));
        }
        in.source.position(known.end);
        return new Pass(known);
    }

    /** An iterator over the levels of one part. */
    final class Pass {

        private final Input in;
        private final int begin;
        /** Null if the levels are cached. */
        private final LevelReader reader;

        private final int[] index;
        private final byte[] level;
        private final int most;
        private final int symbols;
        private int at;

        private Pass(Part known) {
            in = null;
            begin = 0;
            reader = null;
            index = known.index;
            level = known.level;
            most = known.most;
            symbols = level.length;
        }

        private Pass(Input in, int begin, LevelReader reader) {
            this.in = in;
            this.begin = begin;
            this.reader = reader;
            index = reader.index();
            symbols = reader.symbols();
            most = reader.most();
            level = most > 0 && hasRoom(symbols) ? new byte[symbols] : null;
        }

        /** Whether the levels are cached, and so need no decoding. */
        boolean known() {
            return reader == null;
        }

        int symbols() {
            return symbols;
        }

        /** The positions of the coded levels, ascending; null if all are coded. */
        int[] index() {
            return index;
        }

        /** Reads the next {@code n} levels. */
        void next(int n, int[] into) throws DecodeException {
            reader.next(n, into);
            if (level != null) {
                narrow(into, n, level, at);
            }
            at += n;
        }

        /** Call after the last level. Refuses levels that contradict the header or have no value. */
        void close(laconic.compress.LevelCode.Scale scale) throws DecodeException {
            reader.close();
            scale.check(reader.largest(), reader.hasOne());
            if (level != null) {
                put(begin, new Part(index, level, most, in.source.position()));
            }
        }

        /** Adds the values of the cached levels: {@code v[offset + j] += rate · value_j}. */
        void addTo(double[] v, int offset, double rate, laconic.compress.LevelCode.Scale scale) {
            double[] value = values(scale);
            Arrays.setAll(value, k -> rate * value[k]);
            ParallelPasses.each(symbols, (from, to) -> {
                if (index == null) {
                    for (int j = from; j < to; j++) {
                        v[offset + j] += value[most + level[j]];
                    }
                } else {
                    for (int j = from; j < to; j++) {
                        v[offset + index[j]] += value[most + level[j]];
                    }
                }
            });
        }

        /** The value of each cached level. */
        double[] each(laconic.compress.LevelCode.Scale scale) {
            double[] value = values(scale);
            double[] each = new double[symbols];
            Arrays.setAll(each, j -> value[most + level[j]]);
            return each;
        }

        /** The values of the levels −most … most. */
        private double[] values(laconic.compress.LevelCode.Scale scale) {
            int[] all = new int[2 * most + 1];
            Arrays.setAll(all, k -> k - most);
            double[] value = new double[all.length];
            scale.values(all, all.length, value);
            return value;
        }
    }
}
