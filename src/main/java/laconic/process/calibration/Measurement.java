package laconic.process.calibration;

import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * The seconds that some rounds with one choice took.
 *
 * @param step the slowest worker's time for a step; NaN if no worker took a step
 * @param exchange from the last worker's report until its answer
 * @param quickest the shortest of these exchanges, which no lost packet has delayed
 * @param pause the time for which a loop stopped in a round, to copy and merge
 * @param meeting whether no worker took a step in its last round, as in {@code run.average()} and at the end
 */
record Measurement(
        AutomaticChoice choice, double step, double exchange, double quickest, double pause, boolean meeting) {

    static final int BYTES = AutomaticChoice.BYTES + 3 * Float.BYTES;

    static Measurement read(ByteBuffer in) {
        AutomaticChoice choice = AutomaticChoice.read(in);
        double step = in.getFloat();
        double exchange = in.getFloat();
        return new Measurement(choice, step, exchange, exchange, in.getFloat(), false);
    }

    Measurement withStep(double seconds) {
        return new Measurement(choice, seconds, exchange, quickest, pause, meeting);
    }

    /** With exchanges of at most these seconds. */
    Measurement atMost(double seconds) {
        return new Measurement(choice, step, Math.min(exchange, seconds), Math.min(quickest, seconds), pause, meeting);
    }

    ByteBuffer write(ByteBuffer out) {
        return choice.write(out)
                .putFloat((float) step)
                .putFloat((float) exchange)
                .putFloat((float) pause);
    }

    /** The share of a round that its exchange took. Above 1 the loops take more steps than planned. */
    double exchangeShare() {
        return exchange / (choice.steps() * step);
    }

    double pauseShare() {
        return pause / (choice.steps() * step);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s: a step took %.3g s, an exchange %.3g s, and a pause %.3g s",
                choice,
                step,
                exchange,
                pause);
    }
}
