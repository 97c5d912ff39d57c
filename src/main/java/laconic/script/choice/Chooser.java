package laconic.script.choice;

import java.util.List;
import laconic.node.event.MeasuredLinks;

/**
 * The {@link Search} of the automatic settings. After each measurement it computes the best choice from its {@link CostEstimate}.
 *
 * <p>A change of the fragments begins the turn anew. So the run changes only when the present choice has cost as much as a change would: a
 * large gain is taken at once, and a small one only if it lasts.
 */
final class Chooser implements Search {

    /** The longest that the exchange of larger messages can take, even if the last one was all transfer time. Long steps allow more. */
    private static final double TRIAL_SECONDS = 1;

    /** With long steps, the share of a step that such an exchange can take. */
    private static final double TRIAL_SHARE = 0.8;

    /** Messages may grow by this factor even if an exchange is already that long. */
    private static final double GROWTH_MIN = 2;

    /** A lateness within this factor of the best one is as good. */
    private static final double AS_GOOD = 1.05;

    /** A choice may exceed the limits of the pause and of more bits by this factor. */
    private static final double TOLERANCE = 1.2;

    /** Missing bits count as this share of more lateness at least, and so do missing steps of loops that align. */
    private static final double SMALL_LOSS = 0.1;

    /** A change costs as much as twice the lateness for this share of a turn, */
    private static final double CHANGE_TURNS = 0.5;

    /** and at least for so many rounds and seconds, */
    private static final double CHANGE_ROUNDS = 3;

    private static final double CHANGE_SECONDS = 2;

    /** but at most for this share of the run so far, because the first steps matter most, and the first estimates are the worst. */
    private static final double CHANGE_SHARE = 0.02;

    /** After so many measurements the run has chosen, even if each one has changed the choice. */
    private static final int MEASUREMENTS_MAX = 8;

    /** During a meeting a change must divide the fragments by this factor. */
    private static final double FEWER_FRAGMENTS = 1.5;

    /** A choice is announced if its lateness differs by this factor from that of the last announced one. */
    private static final double UNLIKE = 1.15;

    /** It must also have been good for so many measurements in a row, unless it is the first. */
    private static final int CALM = 5;

    private final long sliceLength;
    private final CostEstimate estimate;
    private final Ceiling ceiling = new Ceiling();
    private long measurements;
    /** The seconds of this hub's measurements. */
    private double age;
    /** The share by which the present choice was worse than the best one, summed over its seconds. Good times reduce it. */
    private double regret;
    /** The measurements in a row without regret. */
    private int calm;
    /** What the estimate expects of the last choice that a measurement has confirmed; null until the run has chosen. */
    private Measurement chosen;

    private AutomaticChoice announced;
    private double announcedLateness;
    private Measurement news;

    Chooser(long sliceLength, CostEstimate estimate) {
        this.sliceLength = sliceLength;
        this.estimate = estimate;
    }

    /** The messages then carry almost nothing of the model. */
    @Override
    public boolean isOpening() {
        return measurements == 0;
    }

    @Override
    public boolean hasChosen() {
        return chosen != null;
    }

    /** A round lasts at least the slowest step. */
    @Override
    public boolean hasLongSteps() {
        return TRIAL_SHARE * estimate.step() > TRIAL_SECONDS;
    }

    @Override
    public void onLinks(MeasuredLinks links) {
        estimate.onLinks(links);
    }

    /** The estimate, as the measurements that it expects of the smallest messages and of the choice. */
    @Override
    public List<Measurement> result() {
        return hasChosen() ? List.of(expected(AutomaticChoice.smallest(1, sliceLength)), chosen) : List.of();
    }

    private Measurement expected(AutomaticChoice choice) {
        RoundCosts costs = estimate.costs();
        double exchange = costs.exchange(choice.load());
        double pause = costs.pause(choice.fragments());
        return new Measurement(choice, costs.step(), costs.skew(), exchange, exchange, pause, costs.lag(), false);
    }

    @Override
    public AutomaticChoice resume(List<Measurement> result) {
        AutomaticChoice choice = result.getLast().choice();
        result.forEach(each -> estimate.add(each.withChoice(each.choice().withoutOverlap())));
        measurements = MEASUREMENTS_MAX;
        age = Double.POSITIVE_INFINITY;
        confirm(choice);
        news = null;
        return choice;
    }

    @Override
    public AutomaticChoice next(Measurement now, double seconds) {
        AutomaticChoice present = now.choice();
        boolean meets = now.meeting() || Double.isNaN(now.step());
        if (meets && (hasChosen() || present.overlaps())) {
            return present;
        }
        age += isOpening() ? 0 : seconds;
        measurements++;
        estimate.add(now);
        RoundCosts costs = estimate.costs();
        ceiling.onMeasurement(now, estimate.isGuess());
        AutomaticChoice best = AutomaticChoice.of(costs, sliceLength, loadMax(now), estimate.isGuess());
        // The first estimates are of cold code. Many planned steps would keep the rounds long, and so delay the next
        // measurement.
        best = hasChosen() || best.bits() > 1 ? best : costs.paced(best);
        if (meets) { // A meeting lasts a whole turn of the same fragments. So only the small messages are left behind.
            return FEWER_FRAGMENTS * best.fragments() <= present.fragments() ? best.withoutOverlap() : present;
        }
        regret = Math.max(0, regret + seconds * loss(present, best, costs));
        calm = regret > 0 ? 0 : Math.min(CALM, calm + 1);
        if (best.equals(present) || regret <= costOfChange(best, costs)) {
            confirm(present);
            return present;
        }
        ceiling.onChange(present, best);
        regret = 0;
        if (measurements >= MEASUREMENTS_MAX && !hasChosen()) {
            confirm(best);
        }
        return best;
    }

    /** An estimate from small messages says little about large ones. */
    private double loadMax(Measurement last) {
        double seconds = Math.max(TRIAL_SECONDS, TRIAL_SHARE * estimate.costs().step());
        double ofRounds = last.choice().load() * Math.max(GROWTH_MIN, seconds / last.exchange());
        double ofLinks = seconds / estimate.assumedPerLoad();
        return Math.min(ceiling.load(), ofLinks > ofRounds ? ofLinks : ofRounds);
    }

    /** The share by which the present choice is worse than it may be; negative if it is good. */
    private static double loss(AutomaticChoice present, AutomaticChoice best, RoundCosts costs) {
        double late = present.lateness(costs) / best.lateness(costs) - AS_GOOD;
        double overLimits = Math.max(costs.pauseLoad(present), present.bitsLoad(costs)) - TOLERANCE;
        double loss = Math.max(late, overLimits);
        boolean lacksBits = best.bits() > present.bits() && best.load() > present.load();
        boolean lacksSteps = costs.skew() == 0
                && !present.overlaps()
                && present.steps() < costs.planned(present).steps();
        return lacksBits || lacksSteps ? Math.max(loss, SMALL_LOSS) : loss;
    }

    private double costOfChange(AutomaticChoice next, RoundCosts costs) {
        double round = costs.expectedSteps(next) * costs.step();
        double seconds = Math.max(CHANGE_SECONDS, round * Math.max(CHANGE_ROUNDS, CHANGE_TURNS * next.fragments()));
        return Math.min(seconds, CHANGE_SHARE * age);
    }

    private void confirm(AutomaticChoice choice) {
        chosen = expected(choice);
        double lateness = choice.lateness(estimate.costs());
        if (announced == null || calm == CALM && !announced.equals(choice) && isUnlike(choice, lateness)) {
            announced = choice;
            announcedLateness = lateness;
            int steps = (int) Math.round(estimate.costs().expectedSteps(choice));
            news = chosen.withChoice(choice.withSteps(choice.bits() == 1 ? steps : choice.steps()));
        }
    }

    private boolean isUnlike(AutomaticChoice choice, double lateness) {
        return choice.bits() != announced.bits()
                || Math.max(lateness, announcedLateness) > UNLIKE * Math.min(lateness, announcedLateness);
    }

    @Override
    public Measurement takeNews() {
        Measurement taken = news;
        news = null;
        return taken;
    }
}
