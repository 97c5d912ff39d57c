package laconic.compress;

import laconic.compress.coding.DecodeException;

/** The wire format of {@link Dithering}: s and the norm's name, b unless it is two, the scale, the levels. */
final class DitheringCode extends LevelCode {

    private final boolean natural;

    DitheringCode(boolean natural) {
        this.natural = natural;
    }

    static void write(Dithering spec, double scale, Output out) {
        boolean natural = spec.base() == 2;
        out.tag(natural ? Kind.NATURAL_DITHERING : Kind.EXPONENTIAL_DITHERING);
        out.sink.varint(2 * spec.levels() + spec.norm().ordinal());
        if (!natural) {
            out.sink.float64(spec.base());
        }
        out.value(scale);
    }

    @Override
    Scale scale(Input in, int m) throws DecodeException {
        int levels = in.count(2, 2 * Dithering.LEVELS_MAX + 1) / 2;
        double base = natural ? 2 : in.parameter(Math.nextDown(Grid.RATIO_MIN), Grid.RATIO_MAX);
        Input.refuseIf(!natural && base == 2, "a natural dithering written as an exponential one");
        double scale = in.scale();
        return new GeometricScale(base, scale, new double[levels], in.wire);
    }

    /** The levels' values, computed when they are first asked for: {@code table[k]} is scale · b^-k. */
    private record GeometricScale(double base, double scale, double[] table, Wire wire) implements Scale {

        @Override
        public void values(int[] level, int n, double[] value) {
            for (int j = 0; j < n; j++) {
                int k = Math.abs(level[j]) - 1;
                if (k >= 0 && table[k] == 0) {
                    table[k] = scale * StrictMath.pow(base, -k);
                }
                value[j] = k < 0 ? 0 : level[j] < 0 ? -table[k] : table[k];
            }
        }

        @Override
        public double theoryBits(int m) {
            return wire.bits() + (double) m * (1 + Format.ceilLog2(table.length + 1));
        }

        @Override
        public void check(int most, boolean one) throws DecodeException {
            if (most > table.length) {
                throw new DecodeException("level " + most + " of " + table.length);
            }
        }
    }
}
