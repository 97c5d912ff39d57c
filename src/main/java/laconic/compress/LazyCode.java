package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/** The wire format of lazy {@link Bernoulli} compression: a sent vector is one nested part, a skipped vector is the zero vector. */
final class LazyCode implements Code {

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        return 1 + in.readNonZero(m, draw.part(1), v, offset, rate);
    }
}
