package laconic.compress;

import laconic.compress.coding.DecodeException;

/** The wire format of {@link NaturalCompression}: the largest exponent, then 1 + each exponent's distance below it, with signs. */
final class NaturalCode extends LevelCode {

    static int exponentMin(Wire wire) {
        return wire == Wire.FLOAT32 ? -149 : -1074;
    }

    static int exponentMax(Wire wire) {
        return wire == Wire.FLOAT32 ? Float.MAX_EXPONENT : Double.MAX_EXPONENT;
    }

    /** Bits of a sign and an exponent. */
    static double exponentBits(Wire wire) {
        return wire == Wire.FLOAT32 ? 9 : 12;
    }

    static void write(int most, Output out) {
        out.tag(Kind.NATURAL);
        out.sink.zigzag(most);
    }

    @Override
    Scale scale(Input in, int m) throws DecodeException {
        int most = in.source.zigzag();
        int least = exponentMin(in.wire);
        if (most < least || most > exponentMax(in.wire)) {
            throw new DecodeException("an exponent of " + most + " in " + in.wire);
        }
        return new PowerScale(most, in.wire);
    }

    private record PowerScale(int most, Wire wire) implements Scale {

        @Override
        public double theoryBits(int m) {
            return exponentBits(wire) * m;
        }

        @Override
        public void values(int[] level, int n, double[] value) {
            for (int j = 0; j < n; j++) {
                int e = most + 1 - Math.abs(level[j]);
                long sign = level[j] >> 31;
                long coded = -level[j] | level[j];
                if (e >= Double.MIN_EXPONENT) {
                    value[j] = Double.longBitsToDouble(((e + 1023L) << 52 | sign << 63) & coded >> 63);
                } else {
                    value[j] = Integer.signum(level[j]) * Math.scalb(1.0, e);
                }
            }
        }

        @Override
        public void check(int furthest, boolean one) throws DecodeException {
            if (most + 1 - furthest < exponentMin(wire)) {
                throw new DecodeException("an exponent of " + (most + 1 - furthest));
            }
            Input.refuseIf(!one, "a largest exponent that no entry has");
        }
    }
}
