package laconic.script.choice;

/**
 * The seconds that some rounds with one choice took.
 *
 * @param step the slowest worker's time for a step; NaN if no worker took a step
 * @param skew the time by which another worker may report later than the slowest one, because their steps do not end together
 * @param exchange from the last worker's report until its answer. If rounds overlap, their period takes its place
 * @param quickest the shortest of these exchanges, which no lost packet has delayed
 * @param pause the time for which a loop stopped in a round, to copy and merge
 * @param lag the whole steps between a loop's copy of a fragment and its report, as on a GPU; −1 if no round was late, which hides that
 * @param meeting whether no worker took a step in its last round, as in {@code run.average()} and at the end
 */
public record Measurement(
        AutomaticChoice choice,
        double step,
        double skew,
        double exchange,
        double quickest,
        double pause,
        int lag,
        boolean meeting) {

    Measurement withChoice(AutomaticChoice other) {
        return new Measurement(other, step, skew, exchange, quickest, pause, lag, meeting);
    }

    /** The share of a round's planned steps that its exchange took. Above 1 the loops take more steps than planned. */
    double exchangeShare() {
        return exchange / (choice.steps() * step);
    }
}
