package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/** The wire format of {@link Scaled}: a factor in (0, 1], then the compressed vector that it multiplies. */
final class ScaledCode implements Code {

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        return in.readNonZero(m, draw, v, offset, rate * factor(in));
    }

    @Override
    public Entries entries(Input in, int m, Draw draw) throws DecodeException {
        if (in.check) {
            return null;
        }
        double factor = factor(in);
        Entries part = in.entries(m, draw);
        return part == null || part.factor() != 1
                ? null
                : new Entries(part.position(), part.value(), factor, part.theoryBits());
    }

    private static double factor(Input in) throws DecodeException {
        double factor = in.scale();
        if (factor > 1) {
            throw new DecodeException("a factor of " + factor + " above 1");
        }
        return factor;
    }
}
