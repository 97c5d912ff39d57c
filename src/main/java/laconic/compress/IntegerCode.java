package laconic.compress;

import laconic.compress.coding.DecodeException;

/** The wire format of {@link IntegerRounding}: the factor χ, then the integers, which the reader divides by χ. */
final class IntegerCode extends LevelCode {

    @Override
    Scale scale(Input in, int m) throws DecodeException {
        double chi = in.source.float64();
        if (!IntegerRounding.valid(chi)) {
            throw new DecodeException("χ = " + chi);
        }
        return new IntegerScale(chi, in.wire);
    }

    private record IntegerScale(double chi, Wire wire) implements Scale {

        @Override
        public void values(int[] level, int n, double[] value) {
            for (int j = 0; j < n; j++) {
                value[j] = level[j] / chi;
            }
        }

        @Override
        public void check(int most, boolean one) {}

        /** The papers count one value of the wire type for each entry. */
        @Override
        public double theoryBits(int m) {
            return (double) m * wire.bits();
        }
    }
}
