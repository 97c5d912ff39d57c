package laconic.simulator;

import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.NetworkConfig;
import laconic.experiment.trial.Trial;
import laconic.experiment.trial.WorkerStorage;
import laconic.method.ServerMethod;
import laconic.method.topology.Mixing;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.node.Stop;

/** Runs a trial in the {@link Simulator}, with the network and the faults that its experiment file describes. */
public record Simulation(NetworkConfig network, FaultsConfig faults) {

    private static final long RETRY_LEAST_NANOS = 10_000_000L;
    private static final long RETRIES_IN_VAIN = 100_000;
    private static final double SAFETY = 4;
    private static final double NANOS = 1e9;

    /**
     * A peer that meets m others a tick on average is alone for 14/m ticks once in a million times (e^-14). So it may be that many ticks
     * ahead of the next peer that it meets.
     */
    private static final double ALONE = 14;

    /** Round trips of an exchange where one message loses a packet, and that is lost again. */
    private static final int TWICE_LOST = 1 + 1 + 2;

    public static Simulation of(Trial trial) {
        Experiment experiment = trial.experiment();
        return new Simulation(experiment.network().withSteps(trial.localSteps()), experiment.faults());
    }

    /**
     * Refuses a run that only a time limit can end, on a network where no virtual time passes.
     *
     * @throws BadInputException for such a run
     */
    public static void checkClock(Experiment experiment) {
        Stop stop = experiment.stop();
        boolean others = stop.rounds() < Long.MAX_VALUE
                || stop.gap() >= 0
                || stop.upBits() < Long.MAX_VALUE
                || stop.downBits() < Long.MAX_VALUE
                || stop.totalBits() < Long.MAX_VALUE;
        if (!others && experiment.network().instant()) {
            throw new BadInputException("stop.seconds is never reached in a network where nothing takes time; give"
                    + " network.latency or network.compute a duration, or add stop.rounds");
        }
    }

    /** Runs until the hub reports the end, or nothing is left to happen. */
    public void run(Trial trial, Consumer<Report> reports) {
        run(trial, withRetryTimeout(trial), reports);
    }

    /** Runs the nodes that {@code processes} creates, which may wrap {@link #withRetryTimeout}. Returns the number of messages with a fault. */
    public long run(Trial trial, NodeFactory processes, Consumer<Report> reports) {
        Simulator simulator = new Simulator(
                        trial.n(), network, faults, trial.experiment().seed(), processes, reports)
                .giveUpAfter(RETRIES_IN_VAIN * retryNanos(trial));
        simulator.run();
        return simulator.faults();
    }

    /**
     * The trial with a retry time-out that suits this network: several times the longest fault-free exchange, so every retry has a fault as
     * its cause. A server that crashes stores its state as the experiment's durability specifies.
     */
    public Trial withRetryTimeout(Trial trial) {
        Trial withRetryTimeout = trial.retryingAfter(retryNanos(trial));
        if (trial.slices() != null && !faults.crashes().isEmpty()) {
            return withRetryTimeout.withLog().storing(WorkerStorage.inMemory());
        }
        return faults.serverCrashes() > 0 ? withRetryTimeout.withCheckpoints() : withRetryTimeout;
    }

    private long retryNanos(Trial trial) {
        double message = Links.HEADER_BITS;
        double receivers = 1;
        double ticks = SAFETY;
        if (trial.method() instanceof ServerMethod method) {
            message += 2.0
                    * Double.SIZE
                    * method.streams().stream()
                            .mapToLong(each -> each.isRange() ? each.width() : trial.dimension())
                            .sum();
            receivers = trial.slices() == null ? 1 : trial.n();
        } else {
            message += 2.0 * Double.SIZE * trial.dimension();
            Mixing mixing = trial.mixing();
            for (int i = 0; i < trial.n(); i++) {
                int neighbours = mixing.neighbours(i).length;
                receivers = Math.max(receivers, neighbours);
                if (mixing.period() == Mixing.ENDLESS
                        && neighbours > 0) { // A message carries all increments since the last meeting.
                    receivers = Math.max(receivers, neighbours * neighbours / mixing.neighboursPerTick(i));
                    ticks = Math.max(ticks, ALONE / mixing.neighboursPerTick(i));
                }
            }
        }
        double seconds = 2 * faults.disk().latencyNanos() / NANOS
                + (network.loss() > 0 ? TWICE_LOST : 1) * 2 * network.latencyNanos() / NANOS
                + network.computeNanos() * network.stragglerSlowdown() / NANOS
                + receivers * message / network.up()
                + message / network.down()
                + trial.n() * message / network.server().up()
                + trial.n() * message / network.server().down();
        return Math.max(RETRY_LEAST_NANOS, (long) Math.ceil(ticks * seconds * NANOS));
    }
}
