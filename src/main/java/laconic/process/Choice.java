package laconic.process;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import laconic.compress.Compressor;
import laconic.compress.ExponentialRounding;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;

/**
 * The settings that a run chooses itself: the shortest rounds and the mildest compression that keep a training loop busy.
 *
 * @param steps of a round
 * @param ratio the share of the entries that a message has; 1 for no compression
 */
public record Choice(int steps, double ratio) {

    /** With which a run begins: it suits the slowest link. */
    public static final Choice FIRST = new Choice(1, 0.0025);

    /** Above it the positions hardly save anything. */
    static final double RATIO_MAX = 0.5;

    /** Below it an entry waits too long for its turn, and longer rounds are better. */
    private static final double RATIO_MIN = 0.01;

    /** The share of a round that its exchange may take. */
    private static final double FULL = 0.9;

    /** Rounds may be so many times as long if that makes compression needless. */
    private static final int LONGER_IF_DENSE = 2;

    /** Of an entry, besides log₂(1 / ratio): the rest of its position, its sign and its exponent. */
    private static final double ENTRY_BITS = 4;

    /**
     * The choice for what was measured. All times are in seconds.
     *
     * @param step of the script
     * @param fixed of an exchange of empty messages: latency and Laconic's own work
     * @param perBit that an exchange takes longer if its messages have one more bit for each parameter
     * @param dense of an exchange without compression
     */
    public static Choice of(double step, double fixed, double perBit, double dense) {
        // The link is to work for half of a round at least.
        int steps = Math.max(steps(2 * FULL * fixed, step), steps(fixed + perBit * bits(RATIO_MIN), step));
        if (steps(dense, step) <= LONGER_IF_DENSE * steps) {
            return new Choice(steps(dense, step), 1);
        }
        double ratio = RATIO_MAX;
        while (ratio > RATIO_MIN && fixed + perBit * bits(ratio) > FULL * steps * step) {
            ratio *= 0.98;
        }
        return new Choice(
                steps,
                BigDecimal.valueOf(Math.max(ratio, RATIO_MIN))
                        .round(new MathContext(2))
                        .doubleValue());
    }

    /** The least steps of a round whose exchange takes so long. */
    private static int steps(double exchange, double step) {
        return (int) Math.max(1, Math.min(1_000_000, Math.ceil(exchange / (FULL * step) - 1e-9)));
    }

    /** About how many bits a message has for each parameter. */
    public static double bits(double ratio) {
        return ratio == 1 ? Float.SIZE : ratio * (ENTRY_BITS - StrictMath.log(ratio) / StrictMath.log(2));
    }

    Compressor compressor() {
        return ratio == 1 ? new Identity() : new TopK(Size.ratio(ratio)).then(ExponentialRounding.biased(2));
    }

    /** The section {@code method} of an experiment with this compression. */
    public String method() {
        String compressor = ratio == 1
                ? "{ type = identity }"
                : "{ type = top-k, ratio = " + ratio + ", then { type = exponential-rounding, unbiased = false } }";
        return "method { type = double-squeeze, residual-in-model = true\n         up " + compressor
                + "\n         down " + compressor + " }\n";
    }

    /** The keys of an experiment with these settings. */
    public String keys() {
        return "local { steps = " + steps + ", delay = auto }\n" + method();
    }

    /** The settings in words, with the seconds of a step and of an exchange. */
    public String explained(double step, double exchange) {
        return String.format(Locale.ROOT, "%s; a step takes %.3g s, and an exchange %.3g s", this, step, exchange);
    }

    @Override
    public String toString() {
        String share =
                BigDecimal.valueOf(ratio).movePointRight(2).stripTrailingZeros().toPlainString();
        return (ratio == 1 ? "no compression" : "Top-" + share + " %") + " after every "
                + (steps == 1 ? "step" : steps + " steps");
    }
}
