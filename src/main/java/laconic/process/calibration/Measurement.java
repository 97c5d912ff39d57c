package laconic.process.calibration;

import java.nio.ByteBuffer;

/**
 * The seconds that some rounds with one choice took.
 *
 * @param step the slowest worker's time for a step; NaN if no worker took a step
 * @param exchange from the last worker's report until its answer
 * @param pause the time for which a loop stopped in a round, to copy and merge
 * @param meeting whether no worker took a step in its last round, as in {@code run.average()} and at the end
 */
record Measurement(AutomaticChoice choice, double step, double exchange, double pause, boolean meeting) {

    static final int BYTES = AutomaticChoice.BYTES + 3 * Float.BYTES;

    static Measurement read(ByteBuffer in) {
        return new Measurement(AutomaticChoice.read(in), in.getFloat(), in.getFloat(), in.getFloat(), false);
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
}
