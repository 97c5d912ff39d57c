package laconic.script.choice;

import laconic.compress.BlockSigns;

/**
 * A linear model of a round's times, in seconds, as functions of the size of its messages.
 *
 * @param step one step of the script
 * @param skew as {@link Measurement#skew}
 * @param exchange an exchange of empty messages: latency, headers and Laconic's own work
 * @param exchangePerLoad the extra time of an exchange for each unit of {@link AutomaticChoice#load}
 * @param pause the loop's pause in a round with empty messages
 * @param pausePerModel the extra pause to copy and merge the whole model
 */
public record RoundCosts(
        double step, double skew, double exchange, double exchangePerLoad, double pause, double pausePerModel) {

    /** At their own pace the workers never wait to align their steps. The skew is then so many steps of the second slowest worker. */
    public static final double SKEW_STEPS = 0.5;

    /** The share of its training time that a loop may spend on copying and merging. */
    static final double PAUSE_SHARE = 0.1;

    /** Exchanges take up to this share more or less than their median. */
    private static final double SPREAD = 0.08;

    /** An exchange may outlast its steps by this share, because a loop waits briefly. {@code wait_budget.py} allows more, as a reserve. */
    private static final double WAIT_SHARE = 0.04;

    private static final int STEPS_MAX = 1_000_000;

    /**
     * Fits the model to two measurements. The first has the smaller messages. Delays by lost packets count as a fixed cost: smaller messages
     * would not avoid them.
     */
    static RoundCosts through(Measurement small, Measurement large, double step) {
        double perLoad = slope(
                large.quickest() - small.quickest(),
                large.choice().load() - small.choice().load());
        double perModel = slope(
                large.pause() - small.pause(),
                1.0 / large.choice().fragments() - 1.0 / small.choice().fragments());
        return new RoundCosts(
                step,
                large.skew(),
                Math.max(0, large.exchange() - perLoad * large.choice().load()),
                perLoad,
                Math.max(0, large.pause() - perModel / large.choice().fragments()),
                perModel);
    }

    double exchange(double load) {
        return exchange + exchangePerLoad * load;
    }

    /** The steps of a round with signs that a quick exchange lasts, or more if the loop would else pause too much. */
    int fewestSteps(int fragments) {
        double quick = (1 - SPREAD) * stepsOfExchange(BlockSigns.OVERHEAD / fragments);
        return Math.max(whole(quick), stepsForPause(fragments));
    }

    /** The fewest steps of a round in which the loop does not pause too much. */
    int stepsForPause(int fragments) {
        return whole((pause + pausePerModel / fragments) / PAUSE_SHARE / step);
    }

    private static int whole(double steps) {
        return (int) Math.min(STEPS_MAX, Math.max(1, Math.ceil(steps - 1e-9)));
    }

    /** The mean steps of a round with two rounds in flight. The link is busy all the time, or an exchange takes two rounds. */
    double overlappedSteps(int planned, double load) {
        return Math.max(planned, Math.max(exchangePerLoad * load / step, expectedSteps(1, load) / 2));
    }

    private double stepsOfExchange(double load) {
        return exchange(load) / step / (1 + WAIT_SHARE);
    }

    /** The mean steps of a round, which goes on until the step in which its answer arrives has ended. */
    double expectedSteps(int planned, double load) {
        double from = (1 - SPREAD) * stepsOfExchange(load);
        double to = (1 + SPREAD) * stepsOfExchange(load) + skew / step;
        if (to <= planned) {
            return planned;
        }
        double late = Math.max(from, planned);
        return (planned * (late - from) + integralOfCeiling(to) - integralOfCeiling(late)) / (to - from);
    }

    /** The integral of ⌈t⌉ from 0 to x. */
    private static double integralOfCeiling(double x) {
        double whole = Math.floor(x);
        return (whole + 1) * (x - whole / 2);
    }

    private static double slope(double rise, double run) {
        return rise > 0 && run > 0 ? rise / run : 0;
    }
}
