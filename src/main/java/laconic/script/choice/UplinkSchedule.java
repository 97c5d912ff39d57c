package laconic.script.choice;

import java.util.TreeMap;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;

/**
 * Decides over how many turns a machine spreads its uplinks, so that a slow uplink does not set everybody's turn. Each machine decides for
 * itself, because a message names its coordinates. What a worker has not sent stays in its model.
 *
 * <p>The schedule follows the link in both directions. A small uplink still leaves in one burst, which shows a line that has recovered.
 */
final class UplinkSchedule {

    /** An uplink that takes at most this share of a round holds up nobody. */
    private static final double HARMLESS_SHARE = 0.5;

    /** With more bits than signs an uplink may take so many rounds. The chooser then sees that a link has no room for these bits. */
    private static final double TOO_SLOW_SHARE = 3;

    /** If the slowest downlink takes 10 s, an uplink may take 7 s. A longer uplink would delay the answer, and the downlink's TCP. */
    private static final double DOWNLINK_SHARE = 0.7;

    /** In a meeting an uplink may take this many times as long, because the workers then wait for the whole model. */
    private static final double IN_MEETING = 3;

    /** So many rounds without steps are a meeting. A worker that waits for a slower one has fewer of them in a row. */
    private static final int ROUNDS_OF_MEETING = 3;

    /** Another number of turns begins the worker's turn again. Under the same choice, it must differ by this factor to be worth that. */
    private static final double UNLIKE = 1.4;

    /** TCP's acknowledgements alone need about this fraction of a downlink's rate, so an even slower uplink was measured wrongly. */
    private static final int TURNS_MAX = 32;

    /** An uplink may always take so many seconds. A shorter burst would not show that the line has become faster. */
    private static final double SECONDS_MIN = 0.06;

    /** A slow uplink stays slow until the downlink is at most this many times as fast. So a close call does not flicker. */
    private static final double RECOVERED = 1.5;

    /**
     * It has also recovered after rounds of so many seconds in which it was neither full nor below half the downlink. Its processor may
     * then be the limit. A shaper's savings pass for such a rate only for a moment.
     */
    private static final double UNPROVEN_SECONDS = 10;

    private static final int NOBODY = -1;

    private final long dimension;
    private final UplinkFactors factors;
    /** The turns by their first round. */
    private final TreeMap<Long, Integer> schedule = new TreeMap<>();

    private AutomaticChoice planned;
    private MeasuredLinks links = MeasuredLinks.UNKNOWN;
    private double step = Double.NaN;
    private int steplessRounds;
    private boolean isSlow;
    private double unprovenSeconds;

    /** The worker that the user knows to be slow. */
    private int told = NOBODY;

    UplinkSchedule(long dimension, UplinkFactors factors) {
        this.factors = factors;
        this.dimension = dimension;
        schedule.put(Long.MIN_VALUE, 1);
    }

    int turns(long round) {
        return schedule.get(schedule.floorKey(Math.max(round, schedule.firstKey())));
    }

    void onRound(RoundSettings.Times times) {
        steplessRounds = times.steps() == 0 ? steplessRounds + 1 : 0;
        step = times.steps() == 0 ? step : times.trained() / times.steps();
        boolean isUnproven = !links.isUplinkFull() && !MeasuredLinks.isSlow(links.uplink(), links.downlink());
        double seconds = times.exchange() > times.trained() ? times.exchange() : times.trained();
        unprovenSeconds = isSlow && isUnproven ? unprovenSeconds + seconds : 0;
    }

    /**
     * @param from a round whose settings nobody has asked for
     * @param senders the workers of this machine
     */
    void plan(long from, AutomaticChoice choice, MeasuredLinks measured, int senders) {
        follow(measured);
        int needed = needed(choice, Math.max(1, senders));
        if (!choice.equals(planned) || isUnlike(needed, latest())) {
            // A loop begins its turn again only if the number of its rounds changes.
            boolean isHidden = needed != latest()
                    && planned != null
                    && needed * choice.fragments() == latest() * planned.fragments();
            planned = choice;
            schedule.tailMap(from).clear();
            schedule.put(from, isHidden ? needed + 1 : needed);
        }
        if (schedule.size() > SettingsSchedule.SCHEDULE_MAX) {
            schedule.pollFirstEntry();
        }
    }

    /** Only a full link becomes slow. While the rates are unknown, as after an outage, the last ones hold. */
    private void follow(MeasuredLinks measured) {
        if (measured.uplink() > 0 && measured.downlink() > 0) {
            links = measured;
            boolean staysSlow = RECOVERED * links.uplink() < links.downlink() && unprovenSeconds < UNPROVEN_SECONDS;
            isSlow = isSlow ? staysSlow : links.hasSlowUplink();
        }
    }

    private int needed(AutomaticChoice choice, int senders) {
        if (!isSlow || choice.bits() > 1 && Double.isNaN(step)) {
            return 1;
        }
        double bits = choice.load() * dimension;
        double harmless =
                Double.isNaN(step) ? 0 : (choice.bits() > 1 ? TOO_SLOW_SHARE : HARMLESS_SHARE) * choice.steps() * step;
        double allowed = Math.max(Math.max(SECONDS_MIN, harmless), DOWNLINK_SHARE * bits / links.downlink())
                * (steplessRounds >= ROUNDS_OF_MEETING ? IN_MEETING : 1);
        int turns = (int) Math.min(TURNS_MAX, Math.ceil(senders * bits / links.uplink() / allowed));
        // The factors do not shrink in proportion to the uplink.
        while (choice.hasFactors(factors.rank())
                && turns < TURNS_MAX
                && senders * (bits / turns + factors.bits(turns * choice.fragments())) / links.uplink() > allowed) {
            turns++;
        }
        return turns;
    }

    private int latest() {
        return schedule.lastEntry().getValue();
    }

    private static boolean isUnlike(int one, int other) {
        return Math.max(one, other) > UNLIKE * Math.min(one, other);
    }

    /** News for the user when the machine begins to hold back a part of its steps' progress, and when its uplink has recovered; else null. */
    RunEvent takeNews(int worker) {
        if (told == NOBODY && isSlow && latest() > 1 && !Double.isNaN(step)) {
            told = worker;
            return RunEvent.SlowUplink.of(worker, links);
        }
        if (told != NOBODY && !isSlow) {
            RunEvent news = new RunEvent.RecoveredUplink(told, links.uplink());
            told = NOBODY;
            return news;
        }
        return null;
    }
}
