package laconic.script.choice;

import java.util.List;

/**
 * The {@link Search} of the automatic settings: it chooses the steps, the fragments and the bits.
 *
 * <p>A search starts with the smallest messages, which show the fixed costs. Each further trial has larger messages, but only as large as
 * the last measurement shows to be safe. If the links' rates are known, the first trial is already sized for them. The search ends when
 * the costs suggest nothing better than its best trial. If even the quickest exchanges then get slower for good, or the steps shorter, a
 * new search begins.
 *
 * <p>A meeting of the workers, as in {@code run.average()}, takes a whole turn, and the turn restarts when the fragments change. So no
 * search begins during a meeting, and an open search continues only to leave the small messages behind.
 */
final class Chooser implements Search {

    /** The longest that a trial exchange can take, even if the last one was all transfer time. Long steps allow more. */
    private static final double TRIAL_SECONDS = 1;

    /** With long steps, the share of a step that a trial exchange can take. */
    private static final double TRIAL_SHARE = 0.8;

    /** Messages may grow by this factor even if an exchange is already that long, as with long steps. */
    private static final double GROWTH_MIN = 2;

    /** The same beyond a link's measured rate. That rate is too low if other links have taken more than their share of a common line. */
    private static final double GROWTH_BEYOND_LINK = 4;

    /** The assumed seconds for which the processors work on one entry of an exchange, until a trial has measured that. */
    private static final double ASSUMED_ENTRY = 30e-9;

    /** The same for an exchange of empty messages. A run's first rounds take much longer, because their code is not compiled yet. */
    private static final double ASSUMED_ROUND = 0.03;

    private static final int TRIALS_MAX = 16;

    /** A search ends after so many trials that were too large. On a lossy link it would else swing between small and large. */
    private static final int RETREATS_MAX = 2;

    /** Another choice must lower the lateness by this factor to be worth a trial. */
    private static final double BETTER = 1.05;

    /** During a meeting a trial must shorten the turn by this factor. */
    private static final double FEWER_FRAGMENTS = 1.5;

    /** The assumed seconds of a step, until a worker has taken one. */
    private static final double ASSUMED_STEP = 1;

    /** A choice is announced if its lateness differs by this factor. */
    private static final double UNLIKE = 1.15;

    /** A measurement may exceed the planned shares of a round by this factor. */
    private static final double TOLERANCE = 1.15;

    /** An exchange may take this many times its planned round. Later on, it may take this many times its share at the choice. */
    private static final double SLOWER = 1.3;

    /** A step has changed if it takes less than this share of its time at the choice. */
    private static final double SHORTER = 0.7;

    /** A change is for good after so many measurements in a row. Each new search doubles that, because losses look like changes. */
    private static final int PERSISTENT = 3;

    private static final int PERSISTENT_MAX = 12;

    /**
     * A better choice is tried after one measurement at first, because costs fall while a run warms up. Each search doubles that wait, up to
     * the wait for a change. Searches that end where they began double it up to this number.
     */
    private static final int PATIENCE_MAX = 48;

    private enum Phase {
        SMALLEST,
        TRYING,
        CHOSEN
    }

    private final int sliceLength;
    private final double transferPerLoad;
    private final double roundTrip;
    private final boolean mayOverlap;
    private Phase phase = Phase.SMALLEST;
    private Measurement smallest;
    /** The last measurement of larger messages; null for none. */
    private Measurement larger;
    /** The measurement of this search with the least lateness; null until one has fitted its round. */
    private Measurement best;
    /** The measurement that ended the last search. */
    private Measurement chosen;

    private AutomaticChoice announced;
    private double step = Double.NaN;
    private int trials;
    private int retreats;
    /** Whether a trial that seems too large is measured again. A checkpoint or the compiler may have delayed it. */
    private boolean doubts;

    private int changes;
    private int persistent = PERSISTENT;
    private int patience = PERSISTENT;

    /**
     * @param transferPerLoad the seconds on the slowest link, there and back, for each unit of load; NaN if unknown
     * @param roundTrip in seconds; infinite if unknown
     */
    Chooser(int sliceLength, double transferPerLoad, double roundTrip, boolean mayOverlap) {
        this.mayOverlap = mayOverlap;
        this.roundTrip = roundTrip;
        this.sliceLength = sliceLength;
        this.transferPerLoad = transferPerLoad;
    }

    /** The messages then carry almost nothing of the model. */
    @Override
    public boolean isOpening() {
        return smallest == null;
    }

    @Override
    public boolean hasChosen() {
        return phase == Phase.CHOSEN;
    }

    /** A round lasts at least the slowest step. If that is long, so is each trial. */
    @Override
    public boolean hasLongSteps() {
        return TRIAL_SHARE * step > TRIAL_SECONDS;
    }

    @Override
    public List<Measurement> result() {
        return hasChosen() ? List.of(smallest, chosen) : List.of();
    }

    @Override
    public AutomaticChoice resume(List<Measurement> result) {
        phase = Phase.CHOSEN;
        smallest = result.get(0);
        chosen = result.get(1);
        announced = chosen.choice();
        return announced;
    }

    @Override
    public AutomaticChoice next(Measurement measured) {
        if (hasChosen()) {
            return watch(measured);
        }
        step = Double.isNaN(measured.step()) ? step : measured.step();
        Measurement now = measured.withStep(step);
        if (phase == Phase.SMALLEST) {
            phase = Phase.TRYING;
            smallest = larger == null ? now.atMost(roundTrip + ASSUMED_ROUND) : now;
            return larger != null ? proposal(larger) : Double.isNaN(transferPerLoad) ? proposal(now) : sizedForLink();
        }
        larger = now;
        AutomaticChoice proposal = proposal(now);
        if (now.meeting() && (Double.isNaN(step) || isWorthTrying(proposal, now))) {
            return FEWER_FRAGMENTS * proposal.fragments() <= now.choice().fragments() ? proposal : now.choice();
        }
        best = fits(now) && (best == null || lateness(now) <= lateness(best)) ? now : best;
        if (++trials < TRIALS_MAX && retreats < RETREATS_MAX && isWorthTrying(proposal, now)) {
            boolean isRetreat = proposal.turn() > now.choice().turn();
            doubts = isRetreat && !doubts && !hasLongSteps();
            if (doubts) {
                return now.choice();
            }
            if (best == null || best == now || proposal.lateness(costs(now)) < lateness(best)) {
                retreats += isRetreat ? 1 : 0;
                return proposal;
            }
        }
        phase = Phase.CHOSEN;
        Measurement found = best == null || now.meeting() ? now : best;
        boolean isFutile = chosen != null && found.choice().equals(chosen.choice());
        patience = chosen == null ? 1 : Math.min(2 * patience, isFutile ? PATIENCE_MAX : persistent);
        chosen = mayOverlap && !now.meeting()
                ? found.withChoice(found.choice().orOverlapping(costs(found), sliceLength))
                : found;
        doubts = false;
        changes = 0;
        return chosen.choice();
    }

    /** If the worker beside the server reports last, a short exchange hides the link's time. So the link's rate limits the growth, too. */
    private AutomaticChoice proposal(Measurement last) {
        double load = last.choice().load();
        double safe = load * trialSeconds() / last.exchange();
        double carried = last.choice().steps() * expectedStep() / transferPerLoad;
        double allowed = Double.isNaN(carried) ? safe : Math.min(safe, Math.max(carried, GROWTH_BEYOND_LINK * load));
        double loadMax = Math.max(GROWTH_MIN * load, allowed);
        return AutomaticChoice.of(costs(last), sliceLength, loadMax);
    }

    private RoundCosts costs(Measurement last) {
        return RoundCosts.through(smallest, last, expectedStep());
    }

    /** The factor by which a proposal would lower the lateness. */
    private double gain(AutomaticChoice proposal, Measurement now) {
        return lateness(now) / proposal.lateness(costs(now));
    }

    private double lateness(Measurement measured) {
        return measured.choice().lateness(costs(measured));
    }

    private AutomaticChoice sizedForLink() {
        double perLoad = transferPerLoad + sliceLength * ASSUMED_ENTRY;
        RoundCosts costs =
                new RoundCosts(expectedStep(), smallest.skew(), smallest.exchange(), perLoad, smallest.pause(), 0);
        return AutomaticChoice.of(costs, sliceLength, trialSeconds() / perLoad);
    }

    private double trialSeconds() {
        return hasLongSteps() ? TRIAL_SHARE * step : TRIAL_SECONDS;
    }

    private double expectedStep() {
        return Double.isNaN(step) ? ASSUMED_STEP : step;
    }

    private boolean isWorthTrying(AutomaticChoice proposal, Measurement now) {
        AutomaticChoice present = now.choice();
        return !proposal.equals(present)
                && (!fits(now) || gain(proposal, now) > (proposal.bits() > present.bits() ? 1 : BETTER));
    }

    private static boolean fits(Measurement now) {
        return now.pauseShare() <= TOLERANCE * RoundCosts.PAUSE_SHARE
                && now.exchangeShare()
                        <= (now.choice().bits() == 1 ? SLOWER : TOLERANCE * AutomaticChoice.SHARE_WITH_MORE_BITS);
    }

    /**
     * If costs fall, the better choice is tried at once, without the smallest messages. They fall in most runs, because the first rounds use
     * new memory, and code that is not compiled yet.
     */
    private AutomaticChoice watch(Measurement now) {
        if (now.meeting() || Double.isNaN(now.step()) || now.choice().overlaps()) {
            return now.choice();
        }
        step = now.step();
        AutomaticChoice proposal = proposal(now);
        boolean changed = now.atMost(now.quickest()).exchangeShare() > Math.max(1, SLOWER * chosen.exchangeShare())
                || now.step() < SHORTER * chosen.step() && now.pauseShare() > TOLERANCE * RoundCosts.PAUSE_SHARE;
        changes = changed || gain(proposal, now) > BETTER ? changes + 1 : 0;
        if (changes < (changed ? persistent : patience)) {
            return now.choice();
        }
        phase = changed ? Phase.SMALLEST : Phase.TRYING;
        larger = now;
        best = changed || !fits(now) ? null : now;
        trials = 0;
        retreats = 0;
        persistent = changed ? Math.min(2 * persistent, PERSISTENT_MAX) : persistent;
        return changed ? AutomaticChoice.smallest(now.choice().steps(), sliceLength) : proposal;
    }

    @Override
    public Measurement takeNews() {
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
