package laconic.objective;

import java.util.stream.IntStream;
import laconic.math.Draw;

/** Generates standard normal random numbers by the Box–Muller transform (1958), with the same bits on every JDK. */
public final class Normal {
    private Normal() {}

    /** The {@code index}-th N(0, 1) of a draw, index from 0 to 2^30 − 1; it uses the uniforms 2·index and 2·index + 1. */
    public static double of(Draw draw, int index) {
        return draw.gaussian(index);
    }

    /** The first {@code count} N(0, 1) of a draw. */
    public static double[] vector(Draw draw, int count) {
        return IntStream.range(0, count).mapToDouble(draw::gaussian).toArray();
    }
}
