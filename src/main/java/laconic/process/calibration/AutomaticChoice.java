package laconic.process.calibration;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.DoubleStream;
import laconic.compress.Compressor;
import laconic.compress.ExponentialRounding;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;

/**
 * The local steps and compression ratio that a run chooses from measured times, so that updates reach other workers soonest.
 *
 * @param steps local steps in a round
 * @param ratio the share of the entries that a message contains; 1 for no compression
 */
public record AutomaticChoice(int steps, double ratio) {

    /** The initial choice, which suits the slowest link. */
    public static final AutomaticChoice FIRST = new AutomaticChoice(1, 0.0025);

    /** Above this ratio, a sparse message hardly saves anything. */
    static final double RATIO_MAX = 0.5;

    /**
     * An entry waits 1 / ratio rounds to be sent, and one round for the answer. The wait for the answer harms training this many times as
     * much. Manually tuned settings suggest 11 to 20.
     */
    private static final double DELAY_WEIGHT = 16;

    /** The steps by which a round exceeds its plan, on average. This matters most for the shortest rounds. */
    private static final double OVERRUN_STEPS = 0.25;

    /** Rounds may be longer by this factor if that makes compression unnecessary. */
    private static final int LONGER_IF_DENSE = 2;

    /** An entry's bits besides log₂(1 / ratio): the rest of its position, its sign and its exponent. */
    private static final double ENTRY_BITS = 4;

    /**
     * The best choice for these measured times, all in seconds.
     *
     * @param step one step of the script
     * @param fixed an exchange of empty messages: latency and Laconic's own work
     * @param perBit the extra time of an exchange for one more bit per parameter
     * @param dense an exchange without compression
     */
    public static AutomaticChoice of(double step, double fixed, double perBit, double dense) {
        AutomaticChoice best = DoubleStream.iterate(RATIO_MAX, ratio -> ratio >= FIRST.ratio, ratio -> 0.98 * ratio)
                .map(ratio ->
                        BigDecimal.valueOf(ratio).round(new MathContext(2)).doubleValue())
                .mapToObj(ratio -> new AutomaticChoice(steps(fixed + perBit * bits(ratio), step), ratio))
                .min(Comparator.comparingDouble(AutomaticChoice::lateness))
                .orElseThrow();
        return steps(dense, step) <= LONGER_IF_DENSE * best.steps ? new AutomaticChoice(steps(dense, step), 1) : best;
    }

    /** How many steps an entry waits, weighted by their harm. */
    private double lateness() {
        return (steps + OVERRUN_STEPS) * (DELAY_WEIGHT + 1 / ratio);
    }

    /** The fewest steps that cover an exchange. */
    private static int steps(double exchange, double step) {
        return (int) Math.max(1, Math.min(1_000_000, Math.ceil(exchange / step - 1e-9)));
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
