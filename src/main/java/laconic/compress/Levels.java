package laconic.compress;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import laconic.compress.LevelCode.Scale;
import laconic.compress.coding.LevelCode;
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
    record Part(int[] index, byte[] level, int most, int end) {
        /** Adds the values of the cached levels: {@code v[offset + j] += rate · value_j}. */
        void addTo(double[] v, int offset, double rate, Scale scale) {
            double[] value = values(scale);
            Arrays.setAll(value, k -> rate * value[k]);
            ParallelPasses.each(level.length, (from, to) -> {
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
        double[] each(Scale scale) {
            double[] value = values(scale);
            double[] each = new double[level.length];
            Arrays.setAll(each, j -> value[most + level[j]]);
            return each;
        }

        /** The values of the levels −most … most. */
        private double[] values(Scale scale) {
            int[] all = new int[2 * most + 1];
            Arrays.setAll(all, k -> k - most);
            double[] value = new double[all.length];
            scale.values(all, all.length, value);
            return value;
        }
    }

    /** The cached parts, by the byte position at which their code begins. */
    private final Map<Integer, Part> parts = new HashMap<>();

    private int cachedLevels;

    /** The cached parts of signs, by the byte position at which their code begins. */
    private final Map<Integer, Signs> signs = new HashMap<>();

    void put(int begin, Part part) {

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

    static void narrow(int[] level, int n, byte[] into, int at) {
        for (int j = 0; j < n; j++) {
            into[at + j] = (byte) level[j];
        }
    }

    boolean hasRoom(int levels) {
        return levels >= LEAST && levels <= ALL_MOST - cachedLevels;
    }

    /** The cached levels at the cursor, which then moves behind them; null if they are not cached. */
    Part skipCached(Input in) {
        Part known = parts.get(in.source.position());
        if (known != null) {
            in.source.position(known.end);
        }
        return known;
    }
}
