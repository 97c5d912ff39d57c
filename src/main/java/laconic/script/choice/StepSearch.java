package laconic.script.choice;

import java.util.List;

/**
 * Chooses only the local steps, for a run whose preset fixes the compressors. A loop trains on while its answer travels, and these steps
 * start from an outdated model. So a round lasts several exchanges.
 */
final class StepSearch implements Search {

    static final int EXCHANGES_IN_ROUND = 2;

    /** With fewer steps, a round's progress would be mostly the noise of its batches. */
    static final int STEPS_MIN = 8;

    static final AutomaticChoice FIRST = ofSteps(STEPS_MIN);

    /** The steps change only by at least this factor. */
    private static final double UNLIKE = 1.5;

    private static final int STEPS_MAX = 1_000_000;

    /** With the chosen steps as its choice; null before the first measurement. */
    private Measurement chosen;

    private boolean isNews;

    private static AutomaticChoice ofSteps(int steps) {
        return new AutomaticChoice(steps, 1, AutomaticChoice.DENSE);
    }

    @Override
    public boolean isOpening() {
        return chosen == null;
    }

    @Override
    public boolean hasChosen() {
        return chosen != null;
    }

    @Override
    public boolean hasLongSteps() {
        return true;
    }

    @Override
    public List<Measurement> result() {
        return hasChosen() ? List.of(chosen) : List.of();
    }

    @Override
    public AutomaticChoice resume(List<Measurement> result) {
        chosen = result.get(0);
        return chosen.choice();
    }

    @Override
    public AutomaticChoice next(Measurement now, double sinceLast) {
        if (now.meeting() || Double.isNaN(now.step())) {
            return now.choice();
        }
        double seconds = Math.max(EXCHANGES_IN_ROUND * now.exchange(), now.pause() / RoundCosts.PAUSE_SHARE);
        int wanted = (int) Math.min(STEPS_MAX, Math.max(STEPS_MIN, Math.ceil(seconds / now.step())));
        int present = now.choice().steps();
        if (isOpening() || Math.max(wanted, present) >= UNLIKE * Math.min(wanted, present)) {
            chosen = now.withChoice(ofSteps(wanted));
            isNews = true;
        }
        return chosen.choice();
    }

    @Override
    public Measurement takeNews() {
        Measurement news = isNews ? chosen : null;
        isNews = false;
        return news;
    }
}
