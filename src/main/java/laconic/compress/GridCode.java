package laconic.compress;

import laconic.compress.coding.DecodeException;

/** The wire format of {@link GridRounding}: the grid, the largest point, then 1 + each entry's steps below that point. */
final class GridCode extends LevelCode {

    private static final int CACHE = 256;

    private final boolean exponential;

    GridCode(boolean exponential) {
        this.exponential = exponential;
    }

    @Override
    Scale scale(Input in, int m) throws DecodeException {
        Grid grid = exponential ? Grid.readBase(in) : Grid.readPoints(in);
        int most = in.source.zigzag();
        double largest = Math.abs(most) > 1 << 24 ? Double.NaN : grid.value(most);
        double least = in.wire == Wire.FLOAT32 ? Float.MIN_VALUE : Double.MIN_VALUE;
        if (!(largest >= least && largest <= Grid.largest(in.wire))) {
            throw new DecodeException("grid point " + most + " outside " + in.wire);
        }
        return new GridScale(grid, most, least, NaturalCode.exponentBits(in.wire), new double[CACHE]);
    }

    /** @param cache the magnitudes by their steps below the largest; 0 until one is needed */
    private record GridScale(Grid grid, int most, double least, double bits, double[] cache) implements Scale {

        @Override
        public double theoryBits(int m) {
            return bits * m;
        }

        @Override
        public void values(int[] level, int n, double[] value) {
            for (int j = 0; j < n; j++) {
                int steps = Math.abs(level[j]) - 1;
                double magnitude = steps < 0 ? 0 : steps < CACHE ? cached(steps) : grid.value(most - steps);
                value[j] = level[j] < 0 ? -magnitude : magnitude;
            }
        }

        @Override
        public void check(int furthest, boolean one) throws DecodeException {
            int steps = furthest - 1;
            Input.refuseIf(
                    steps > 1 << 24 || grid.value(most - steps) < least, "a grid point below the wire type's range");
            Input.refuseIf(!one, "a largest grid point that no entry has");
        }

        private double cached(int steps) {
            if (cache[steps] == 0) {
                cache[steps] = grid.value(most - steps);
            }
            return cache[steps];
        }
    }
}
