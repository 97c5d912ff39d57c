package laconic.script.choice;

import laconic.node.event.MeasuredLinks;

/** The running estimate of a run's {@link RoundCosts}. The links' rates give the first one, and the rounds' own times then overrule them. */
final class CostEstimate {

    /**
     * The bits on the slowest link for each unit of {@link AutomaticChoice#load}.
     *
     * @param inSeries those that travel one after the other in an exchange
     * @param oneWay those of the busier direction
     * @param parts as {@link RoundCosts#parts}
     */
    record Traffic(double inSeries, double oneWay, int parts) {}

    /** The seconds for which the processors work on one entry of an exchange, if all passes follow each other on one core. */
    private static final double ASSUMED_ENTRY = 10e-9;

    /** The same for an exchange of empty messages. */
    private static final double ASSUMED_ROUND = 0.03;

    /** The seconds for which a loop stops for empty messages. */
    private static final double ASSUMED_PAUSE = 0.002;

    /** The seconds of a step, until a worker has taken one. */
    private static final double ASSUMED_STEP = 1;

    /** The weight of a new measurement in the spread, which few rounds show badly. */
    private static final double SPREAD_WEIGHT = 0.25;

    /** Overlapping rounds that last less than this many times their steps have not waited for the exchange. */
    private static final double WAITED = 1.08;

    /** Such rounds hide the exchange's time. So each measurement lowers its estimate by this factor, until larger messages show it again. */
    private static final double HIDDEN = 0.7;

    /** The same if the loop's pause forbids larger messages. The run can then gain little, and so tries it rarely. */
    private static final double HIDDEN_BY_PAUSE = 0.995;

    private final long sliceLength;
    private final Traffic traffic;
    private final CostLine exchanges = new CostLine();
    private final CostLine pauses = new CostLine();
    private MeasuredLinks links = MeasuredLinks.UNKNOWN;
    private double step = Double.NaN;
    private double skew;
    private int lag;
    private double spread = RoundCosts.SPREAD_MIN;

    /** The share of the exchange's time for each unit of load in which its bottleneck is busy. */
    private double busyShare;
    /** The exchange of the smallest messages. */
    private double opening;

    private boolean isGuess;

    CostEstimate(long sliceLength, Traffic traffic) {
        this.sliceLength = sliceLength;
        this.traffic = traffic;
    }

    /** A machine that does not know the links yet changes nothing. */
    void onLinks(MeasuredLinks measured) {
        links = Double.isNaN(measured.slowest()) ? links : measured;
    }

    /** The seconds for each unit of load by the links' rates; NaN if unknown. A rate is a lower bound, so the true time is rarely longer. */
    double assumedPerLoad() {
        return traffic.inSeries / links.slowest() + sliceLength * ASSUMED_ENTRY;
    }

    void add(Measurement now) {
        AutomaticChoice choice = now.choice();
        step = Double.isNaN(now.step()) ? step : now.step();
        skew = now.skew();
        lag = now.lag() < 0 ? Math.min(lag, choice.steps() - 1) : now.lag();
        pauses.add(Timing.sum(1.0 / choice.fragments()), now.pause(), ASSUMED_PAUSE);
        isGuess = false;
        exchanges.expectAtLeast(links.isSlowestFull() ? traffic.inSeries / links.slowest() : 0);
        if (choice.overlaps()) {
            addPeriod(now);
        } else {
            addExchange(now);
        }
    }

    private void addExchange(Measurement now) {
        Timing timing = Timing.sum(now.choice().load());
        exchanges.add(timing, now.exchange(), assumedFixed(now, timing));
        if (!hasSlope()) {
            opening = now.exchange();
            return;
        }
        double share = now.exchange() > 0 ? 1 - now.quickest() / now.exchange() : 0;
        spread += SPREAD_WEIGHT * (Math.max(RoundCosts.SPREAD_MIN, share) - spread);
        // What the links do not explain is the processors' work, which goes on beside the transfer if rounds overlap.
        double explained = traffic.inSeries / links.slowest() / exchanges.perUnit();
        double ofLinks = explained < 1 ? explained : 1;
        busyShare = Math.max(ofLinks * traffic.oneWay / traffic.inSeries, 1 - ofLinks);
    }

    private void addPeriod(Measurement now) {
        RoundCosts costs = costs();
        AutomaticChoice choice = now.choice();
        Timing timing = costs.period(choice);
        if (now.exchange() > WAITED * (costs.leastSteps(choice.steps()) * costs.step() + now.pause())) {
            exchanges.add(timing, now.exchange(), assumedFixed(now, timing));
        } else {
            isGuess = !costs.isHeldByPause(choice);
            exchanges.lower(timing, now.exchange(), isGuess ? HIDDEN : HIDDEN_BY_PAUSE);
        }
    }

    /** Smaller messages avoid neither the round trip, nor the delays by lost packets, nor any time that their bits do not explain. */
    private double assumedFixed(Measurement now, Timing timing) {
        double empty = Double.isFinite(links.roundTrip()) ? links.roundTrip() + ASSUMED_ROUND : Math.max(1e-6, opening);
        double known = empty + now.exchange() - now.quickest();
        double unexplained = now.exchange() - assumedPerLoad() * timing.size();
        return unexplained > known ? unexplained : known;
    }

    /** Whether more than the smallest messages have been measured. */
    boolean hasSlope() {
        return exchanges.hasSlope();
    }

    /** Whether the exchange's cost is only {@link #HIDDEN lowered}. That is a reason for larger overlapping rounds, but none to end the overlap. */
    boolean isGuess() {
        return isGuess;
    }

    /** NaN until a worker has taken a step. */
    double step() {
        return step;
    }

    /** Rounds overlap only after an exchange of some size has been timed. */
    RoundCosts costs() {
        boolean isAssumed = !hasSlope() && !Double.isNaN(assumedPerLoad());
        return new RoundCosts(
                Double.isNaN(step) ? ASSUMED_STEP : step,
                skew,
                lag,
                spread,
                exchanges.fixed(),
                isAssumed ? assumedPerLoad() : exchanges.perUnit(),
                pauses.fixed(),
                pauses.perUnit(),
                hasSlope() ? traffic.parts : 0,
                busyShare);
    }
}
