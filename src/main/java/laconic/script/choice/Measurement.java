package laconic.script.choice;

/**
 * The seconds that some rounds with one choice took.
 *
 * @param step the slowest worker's time for a step; NaN if no worker took a step
 * @param skew the time by which another worker may report later than the slowest one, because their steps do not end together
 * @param exchange from the last worker's report until its answer
 * @param quickest the shortest of these exchanges, which no lost packet has delayed
 * @param pause the time for which a loop stopped in a round, to copy and merge
 * @param meeting whether no worker took a step in its last round, as in {@code run.average()} and at the end
 */
public record Measurement(
        AutomaticChoice choice,
        double step,
        double skew,
        double exchange,
        double quickest,
        double pause,
        boolean meeting) {

    Measurement withStep(double seconds) {
        return new Measurement(choice, seconds, skew, exchange, quickest, pause, meeting);
    }

    Measurement withChoice(AutomaticChoice other) {
        return new Measurement(other, step, skew, exchange, quickest, pause, meeting);
    }

    /** With exchanges of at most these seconds. */
    Measurement atMost(double seconds) {
        return new Measurement(
                choice, step, skew, Math.min(exchange, seconds), Math.min(quickest, seconds), pause, meeting);
    }

    /** The share of a round that its exchange took. Above 1 the loops take more steps than planned. */
    double exchangeShare() {
        return exchange / (choice.steps() * step);
    }

    double pauseShare() {
        return pause / (choice.steps() * step);
    }
}
