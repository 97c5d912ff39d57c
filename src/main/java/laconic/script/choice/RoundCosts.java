package laconic.script.choice;

import java.util.List;

/**
 * A linear model of a round's times, in seconds, as functions of the size of its messages.
 *
 * @param step one step of the script
 * @param skew as {@link Measurement#skew}
 * @param lag as {@link Measurement#lag}
 * @param spread exchanges take up to this share more or less than usual
 * @param exchange an exchange of empty messages: latency, headers and Laconic's own work
 * @param exchangePerLoad the extra time of an exchange for each unit of {@link AutomaticChoice#load}
 * @param pause the loop's pause in a round with empty messages
 * @param pausePerModel the extra pause to copy and merge the whole model
 * @param parts of a host's slice, each of which has one uplink in flight; 0 if rounds cannot overlap
 * @param busyShare of {@code exchangePerLoad}, in which the bottleneck is busy: one direction of a link, or the processors
 */
public record RoundCosts(
        double step,
        double skew,
        int lag,
        double spread,
        double exchange,
        double exchangePerLoad,
        double pause,
        double pausePerModel,
        int parts,
        double busyShare) {

    /** The share of its training time that a loop may spend on copying and merging. */
    public static final double PAUSE_SHARE = 0.1;

    /** The spread of a quiet link. */
    static final double SPREAD_MIN = 0.08;

    /** An exchange may outlast its steps by this share, because a loop waits briefly. {@code wait_budget.py} allows more, as a reserve. */
    private static final double WAIT_SHARE = 0.04;

    /** The steps for which a request waits until the loop reports. The mean is a half, but the long waits leave the link idle. */
    private static final double REPORT_STEPS = 0.75;

    /** Overlapping rounds are planned so that the exchange outlasts their steps by this factor. The link then never waits for the loop. */
    private static final double PACE = 1.25;

    /** A loop takes up to this many times its planned steps before it waits for an answer, as in {@code rounds.py}. */
    private static final int AHEAD = 4;

    private static final int STEPS_MAX = 1_000_000;

    /** Of a quiet link, with reports that leave at once, and one round in flight. */
    public RoundCosts(
            double step, double skew, double exchange, double exchangePerLoad, double pause, double pausePerModel) {
        this(step, skew, 0, SPREAD_MIN, exchange, exchangePerLoad, pause, pausePerModel, 0, 1);
    }

    /**
     * At their own pace the workers never wait to align their steps. The more they are, the later the last of their steps ends.
     *
     * @param step of the second slowest worker
     */
    public static double skewAtOwnPace(int workers, double step) {
        return (1 - 1.0 / workers) * step;
    }

    double exchange(double load) {
        return exchange + exchangePerLoad * load;
    }

    double pause(int fragments) {
        return pause + pausePerModel / fragments;
    }

    /** The choice with the steps that suit its messages. Without an overlap these are the steps of a quick exchange, so that the loops align. */
    AutomaticChoice planned(AutomaticChoice messages) {
        double quick = (1 - spread) * stepsOfExchange(messages) + lag;
        return messages.overlaps()
                ? paced(messages)
                : messages.withSteps(whole(Math.max(stepsForPause(messages), quick)));
    }

    /** The choice with so few steps that the exchange sets the pace, also if it is much quicker than expected. The pause may forbid that. */
    AutomaticChoice paced(AutomaticChoice messages) {
        double needed = stepsForPause(messages);
        double exchanged = messages.overlaps() ? pacedSteps(messages) : stepsOfExchange(messages);
        return messages.withSteps(whole(exchanged < needed ? needed : Math.max(Math.floor(needed), exchanged / AHEAD)));
    }

    private static int whole(double steps) {
        return (int) Math.min(STEPS_MAX, Math.max(1, Math.ceil(steps - 1e-9)));
    }

    private double stepsForPause(AutomaticChoice choice) {
        return pause(choice.fragments()) / PAUSE_SHARE / step;
    }

    /** The loop's pause as a multiple of what it may be. */
    double pauseLoad(AutomaticChoice choice) {
        return stepsForPause(choice) / expectedSteps(choice);
    }

    /** Whether the loop would pause too much with somewhat larger messages. */
    boolean isHeldByPause(AutomaticChoice choice) {
        return PACE * PACE * pauseLoad(choice) > 1;
    }

    /** Whether overlapping rounds would keep the exchange busy, as far as the loop's pause allows. */
    boolean isPaced(AutomaticChoice choice) {
        return pacedSteps(choice) >= PACE * leastSteps(choice.steps()) || isHeldByPause(choice);
    }

    /** The steps of a round whose answer is early. */
    int leastSteps(int planned) {
        return Math.max(planned, 1 + lag);
    }

    /** The mean steps of a round, which goes on until the step in which its answer arrives has ended. */
    double expectedSteps(AutomaticChoice choice) {
        int least = leastSteps(choice.steps());
        if (choice.overlaps()) {
            return Math.max(least, pacedSteps(choice));
        }
        double from = (1 - spread) * stepsOfExchange(choice) + lag;
        double to = (1 + spread) * stepsOfExchange(choice) + lag + skew / step;
        if (to <= least) {
            return least;
        }
        double late = Math.max(from, least);
        return (least * (late - from) + integralOfCeiling(to) - integralOfCeiling(late)) / (to - from);
    }

    private double stepsOfExchange(AutomaticChoice choice) {
        return exchange(choice.load()) / step / (1 + WAIT_SHARE);
    }

    /** The steps in the shortest period of overlapping rounds. */
    private double pacedSteps(AutomaticChoice choice) {
        return (period(choice).seconds(exchange, exchangePerLoad) - pause(choice.fragments())) / step;
    }

    /**
     * Such a period lasts at least the bottleneck's time, and one part's way there and back. Two periods last at least the way from a request
     * to its report's answer.
     */
    Timing period(AutomaticChoice choice) {
        double untilReport = (REPORT_STEPS + lag) * step + pause(choice.fragments());
        return new Timing(
                choice.load(),
                List.of(
                        new Timing.Path(0, 0, busyShare),
                        new Timing.Path(0, 1, 2.0 / (parts + 1)),
                        new Timing.Path(untilReport / 2, 0.5, 0.5)));
    }

    /** The integral of ⌈t⌉ from 0 to x. */
    private static double integralOfCeiling(double x) {
        double whole = Math.floor(x);
        return (whole + 1) * (x - whole / 2);
    }
}
