package laconic.compress;

import laconic.compress.coding.DecodeException;

/** The wire format of {@link Qsgd}: s and the norm's name, the scale, then the levels, which count multiples of scale / s. */
final class QsgdCode extends LevelCode {

    private static final double TERNARY_BITS = StrictMath.log(3) / StrictMath.log(2);

    static void write(int levels, Norm norm, double scale, Output out) {
        out.tag(Kind.QSGD);
        out.sink.varint(2 * levels + norm.ordinal());
        out.value(scale);
        out.finite((levels + 1) * scale);
    }

    @Override
    Scale scale(Input in, int m) throws DecodeException {
        int head = in.count(2, 2 * Qsgd.LEVELS_MAX + 1);
        int levels = head / 2;
        double scale = in.scale();
        Input.finite((levels + 1) * scale);
        boolean ternary = head == 2 + Norm.LINF.ordinal();
        double each = ternary ? TERNARY_BITS : 1 + Format.ceilLog2(levels + 1);
        return new EvenScale(levels, scale, in.wire.bits(), each);
    }

    /**
     * @param scaleBits the bits that the papers count for the scale
     * @param levelBits the bits that the papers count for a level
     */
    private record EvenScale(int levels, double scale, int scaleBits, double levelBits) implements Scale {

        private static final int TABLE_MAX = 16;

        @Override
        public void values(int[] level, int n, double[] value) {
            if (levels <= TABLE_MAX && n > 4 * levels) {
                double[] table = new double[2 * levels + 3];
                for (int k = 0; k < table.length; k++) {
                    table[k] = (k - levels - 1) * scale / levels;
                }
                for (int j = 0; j < n; j++) {
                    value[j] = table[level[j] + levels + 1];
                }
                return;
            }
            for (int j = 0; j < n; j++) {
                value[j] = level[j] * scale / levels;
            }
        }

        @Override
        public double theoryBits(int m) {
            return scaleBits + m * levelBits;
        }

        @Override
        public void check(int most, boolean one) throws DecodeException {
            if (most > levels + 1) {
                throw new DecodeException("level " + most + " of " + levels);
            }
        }
    }
}
