package laconic.compress;

import laconic.coding.DecodeException;
import laconic.math.Draw;

/** The wire format of a sparse vector whose positions both sides derive from the seed: only the values are sent, as a nested part. */
record SeededCode(Positions positions) implements Code {

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int[] position = positions.read(in, m, draw);
        int k = position.length;
        if (k == 0) {
            throw new DecodeException("a sparse vector without positions");
        }
        if (v == null) {
            return positions.theory(m) + in.readNonZero(k, draw.part(1), null, 0, 0);
        }
        int plain = in.plain(k);
        double[] values = plain < 0 ? new double[k] : null;
        double bits = plain < 0 ? in.read(k, draw.part(1), values, 0, 1) : (double) k * in.wire.bits();
        for (int i = 0; i < k; i++) {
            v[offset + position[i]] += rate * (plain < 0 ? values[i] : in.plainValue(plain, i));
        }
        return positions.theory(m) + bits;
    }
}
