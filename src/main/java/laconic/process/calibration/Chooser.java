package laconic.process.calibration;

/**
 * Decides from one {@link Measurement} after the other which settings a run takes next.
 *
 * <p>The smallest messages show the fixed costs. Larger ones follow, each no larger than the last one proves harmless, until the costs
 * suggest nothing better. That is the choice. If link or step then change for good, the search begins again.
 */
final class Chooser {

    /** The longest that a trial exchange can take, even if the last one was all transfer time. */
    private static final double TRIAL_SECONDS = 1;

    /** Messages may grow by this factor even if an exchange is already that long, as with long steps. */
    private static final double GROWTH_MIN = 2;

    private static final int TRIALS_MAX = 16;

    /** Another choice must lower the lateness by this factor to be worth a trial. */
    private static final double BETTER = 1.07;

    /** A choice is worth a new search, and is announced, if its lateness differs by this factor. */
    private static final double UNLIKE = 1.15;

    /** A measurement may exceed the planned shares of a round by this factor. */
    private static final double TOLERANCE = 1.15;

    /** A step or an exchange has changed if it takes less than this share of its time at the choice. */
    private static final double SHORTER = 0.7;

    /** A change is for good after so many measurements in a row. */
    private static final int PERSISTENT = 3;

    private enum Phase {
        SMALLEST,
        TRYING,
        CHOSEN
    }

    private final int sliceLength;
    private Phase phase = Phase.SMALLEST;
    private Measurement smallest;
    /** The last measurement of larger messages; null for none. */
    private Measurement larger;
    /** The measurement that ended the last search. */
    private Measurement chosen;

    private AutomaticChoice announced;
    private double step = Double.NaN;
    private int trials;
    private int changes;

    Chooser(int sliceLength) {
        this.sliceLength = sliceLength;
    }

    boolean hasChosen() {
        return phase == Phase.CHOSEN;
    }

    /** The settings for the next rounds, after those of a measurement. */
    AutomaticChoice next(Measurement measured) {
        if (hasChosen()) {
            return watch(measured);
        }
        step = Double.isNaN(measured.step()) ? step : measured.step();
        if (Double.isNaN(step)) {
            return measured.choice();
        }
        Measurement now = new Measurement(measured.choice(), step, measured.exchange(), measured.pause());
        if (phase == Phase.SMALLEST) {
            phase = Phase.TRYING;
            smallest = now;
            trials = 0;
            return proposal(larger == null ? now : larger);
        }
        larger = now;
        AutomaticChoice proposal = proposal(now);
        if (++trials < TRIALS_MAX && isWorthTrying(proposal, now)) {
            return proposal;
        }
        phase = Phase.CHOSEN;
        chosen = now;
        changes = 0;
        return now.choice();
    }

    private AutomaticChoice proposal(Measurement last) {
        double loadMax = last.choice().load() * Math.max(GROWTH_MIN, TRIAL_SECONDS / last.exchange());
        return AutomaticChoice.of(RoundCosts.through(smallest, last, step), sliceLength, loadMax);
    }

    private static boolean isWorthTrying(AutomaticChoice proposal, Measurement now) {
        AutomaticChoice present = now.choice();
        boolean fits = now.exchangeShare() <= TOLERANCE * AutomaticChoice.EXCHANGE_SHARE
                && now.pauseShare() <= TOLERANCE * AutomaticChoice.PAUSE_SHARE;
        double gain = present.lateness() / proposal.lateness();
        return !proposal.equals(present) && (!fits || gain > (proposal.bits() > present.bits() ? 1 : BETTER));
    }

    /**
     * Rounds without steps, as in {@code run.average()}, say nothing about a change. Costs also fall without one: a run's first rounds use
     * new memory, and code that is not compiled yet.
     */
    private AutomaticChoice watch(Measurement now) {
        if (!Double.isNaN(now.step())) {
            step = now.step();
            boolean changed = now.exchangeShare() > Math.max(1, TOLERANCE * chosen.exchangeShare())
                    || now.exchangeShare() < SHORTER * chosen.exchangeShare()
                    || now.step() < SHORTER * chosen.step()
                    || now.choice().lateness() > UNLIKE * proposal(now).lateness();
            changes = changed ? changes + 1 : 0;
        }
        if (changes < PERSISTENT) {
            return now.choice();
        }
        phase = Phase.SMALLEST;
        larger = now;
        return AutomaticChoice.smallest(now.choice().steps(), sliceLength);
    }

    /** The measurement of a choice that the user has yet to learn of; else null. A choice that is much like the last one is none. */
    Measurement takeNews() {
        if (!hasChosen() || announced != null && isAlike(announced, chosen.choice())) {
            return null;
        }
        announced = chosen.choice();
        return chosen;
    }

    private static boolean isAlike(AutomaticChoice one, AutomaticChoice other) {
        return one.bits() == other.bits()
                && Math.max(one.lateness(), other.lateness()) <= UNLIKE * Math.min(one.lateness(), other.lateness());
    }
}
