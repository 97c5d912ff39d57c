package laconic.process.calibration;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Identity;

/**
 * The settings that a run chooses from its {@link RoundCosts}, so that an update reaches the other workers soonest.
 *
 * @param steps local steps in a round
 * @param fragments the rounds of a turn
 * @param bits for each entry of a fragment; {@link #DENSE} for no compression
 */
public record AutomaticChoice(int steps, int fragments, int bits) {

    public static final int DENSE = Float.SIZE;

    /** The share of a round of one step that its exchange may take. The rest is for exchanges that take longer than usual. */
    static final double EXCHANGE_SHARE = 0.8;

    /** The same for longer rounds. A late answer adds a step to its round, which matters less there. */
    private static final double SHARE_OF_LONGER = 0.9;

    /** More bits than signs gain little, so they must not bring an exchange near its round's end. */
    private static final double SHARE_WITH_MORE_BITS = EXCHANGE_SHARE / 2;

    /** The share of its training time that a loop may spend on copying and merging. */
    static final double PAUSE_SHARE = 0.06;

    /** A step spent waiting for the answer harms training this many times as much as a step spent waiting to be sent. */
    private static final double DELAY_WEIGHT = 3;

    /** The entries of each slice in the smallest messages, whose transfer time is negligible even on the slowest link. */
    private static final int SMALLEST_ENTRIES = 1024;

    private static final int STEPS_MAX = 1_000_000;
    private static final double OUTER_RATE_MAX = 1.5;

    static final int BYTES = 3 * Integer.BYTES;

    static AutomaticChoice read(ByteBuffer in) {
        return new AutomaticChoice(in.getInt(), in.getInt(), in.getInt());
    }

    ByteBuffer write(ByteBuffer out) {
        return out.putInt(steps).putInt(fragments).putInt(bits);
    }

    /** The choice with the smallest messages, for slices of this length. */
    static AutomaticChoice smallest(int steps, int sliceLength) {
        return new AutomaticChoice(steps, (sliceLength - 1) / SMALLEST_ENTRIES + 1, 1);
    }

    /** The best choice with a {@link #load} of at most {@code loadMax}, for slices of this length. More bits never lengthen the turn. */
    public static AutomaticChoice of(RoundCosts costs, int sliceLength, double loadMax) {
        AutomaticChoice smallest = smallest(STEPS_MAX, sliceLength);
        AutomaticChoice signs = IntStream.iterate(1, steps -> steps <= STEPS_MAX, steps -> steps + 1 + steps / 16)
                .mapToObj(steps -> fitting(costs, steps, 1, smallest.fragments, loadMax))
                .filter(Objects::nonNull)
                .min(Comparator.comparingDouble(AutomaticChoice::lateness))
                .orElse(smallest);
        return IntStream.of(DENSE, 4, 2)
                .mapToObj(bits -> fitting(costs, signs.steps, bits, signs.fragments, loadMax))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(signs);
    }

    /** The choice with the fewest fragments that fit into rounds of these steps; null if none does. */
    private static AutomaticChoice fitting(RoundCosts costs, int steps, int bits, int fragmentsMax, double loadMax) {
        AutomaticChoice whole = new AutomaticChoice(steps, 1, bits);
        double exchange = whole.exchangeShareMax() * steps * costs.step() - costs.exchange();
        double pause = PAUSE_SHARE * steps * costs.step() - costs.pause();
        double load = whole.load();
        double fragments = Math.max(
                load / loadMax, Math.max(load * costs.exchangePerLoad() / exchange, costs.pausePerModel() / pause));
        return exchange > 0 && pause > 0 && fragments <= fragmentsMax
                ? new AutomaticChoice(steps, (int) Math.max(1, Math.ceil(fragments - 1e-9)), bits)
                : null;
    }

    /** The share of a round that its exchange may take. */
    double exchangeShareMax() {
        return bits > 1 ? SHARE_WITH_MORE_BITS : steps > 1 ? SHARE_OF_LONGER : EXCHANGE_SHARE;
    }

    /** The bits of a round's message for each parameter of the model. */
    public double load() {
        return (bits == DENSE ? bits : bits * BlockSigns.OVERHEAD) / fragments;
    }

    /** The steps that an update waits, weighted by their harm. With few bits, part of an update waits for later turns. */
    double lateness() {
        return steps * (fragments * (1 + 0.5 / (bits * bits)) + DELAY_WEIGHT);
    }

    Compressor compressor() {
        return bits == DENSE ? new Identity() : new BlockSigns(bits);
    }

    /**
     * The factor on the workers' mean displacement. Adam divides by the size of a worker's own gradient, which is larger than the mean
     * gradient, so averaging shortens its steps. The members of a run compare this number, so the rule cannot change while runs go on.
     */
    public static double outerRate(int workers) {
        return Math.min(OUTER_RATE_MAX, 1 + workers / 8.0);
    }

    /**
     * The factor on the sum of the workers' displacements, if each trains at its own pace. With a mean, a slow worker's short displacement
     * would dilute the others'.
     *
     * @param workers all workers' steps in a second, divided by those of the fastest
     */
    public static double rateOfSum(double workers) {
        return Math.min(OUTER_RATE_MAX, 1 + (workers - 1) / 6) / workers;
    }

    /** The section {@code method} of an experiment with this compression. */
    public String method(double outerRate) {
        String compressor = bits == DENSE ? "{ type = identity }" : "{ type = block-signs, bits = " + bits + " }";
        return "method { type = double-squeeze, residual-in-model = true, step = " + outerRate + "\n         up "
                + compressor + "\n         down " + compressor + " }\n";
    }

    /** The keys of an experiment with these settings. */
    public String keys(int workers) {
        return "local { steps = " + steps + ", delay = auto }\nfragments = " + fragments + "\n"
                + method(outerRate(workers));
    }

    /** The settings in words, with the seconds of a step and of an exchange. */
    public String explained(int workers, double step, double exchange) {
        return explained("of " + outerRate(workers), step, exchange);
    }

    /** As {@link #explained(int, double, double)}, for workers that train at their own pace. */
    String explainedForOwnPace(double slowestStep, double exchange) {
        return explained("that follows the workers' speeds", slowestStep, exchange);
    }

    private String explained(String outerRate, double step, double exchange) {
        return String.format(
                Locale.ROOT,
                "%s, with an outer rate %s; a step takes %.3g s, and an exchange %.3g s",
                this,
                outerRate,
                step,
                exchange);
    }

    @Override
    public String toString() {
        return (fragments == 1 ? "the whole model" : "1/" + fragments + " of the model") + " after every "
                + (steps == 1 ? "step" : steps + " steps") + ", "
                + (bits == DENSE ? "without compression" : bits == 1 ? "as signs" : "with " + bits + " bits an entry");
    }
}
