package laconic.simulator;

import java.util.List;
import java.util.function.Consumer;
import laconic.experiment.FaultsConfig;
import laconic.experiment.NetworkConfig;
import laconic.node.NodeFactory;
import laconic.node.Odds;
import laconic.node.Report;

/** Describes a simulated network and its faults for a test. */
public record Network(
        long latencyNanos,
        double up,
        double down,
        long computeNanos,
        double stragglerFraction,
        double stragglerSlowdown,
        Odds odds) {

    /** Everything at once, nothing lost. */
    public static final Network IDEAL =
            new Network(0, Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, 0, 0, 1, Odds.NONE);

    /** The same with other odds. */
    public Network withFaults(double loss, double duplicate, double reorder) {
        Odds other = new Odds(loss, duplicate, reorder, 0, 0);
        return new Network(latencyNanos, up, down, computeNanos, stragglerFraction, stragglerSlowdown, other);
    }

    /** A simulator in which some processes die. */
    public Simulator simulator(
            int n, List<FaultsConfig.Crash> crashes, long seed, NodeFactory processes, Consumer<Report> reports) {
        return simulator(n, crashes, List.of(), Long.MAX_VALUE, FaultsConfig.Disk.FAST, seed, processes, reports);
    }

    /** @param calmFrom when the odds end */
    public Simulator simulator(
            int n,
            List<FaultsConfig.Crash> crashes,
            List<FaultsConfig.Partition> partitions,
            long calmFrom,
            FaultsConfig.Disk disk,
            long seed,
            NodeFactory processes,
            Consumer<Report> reports) {
        return new Simulator(
                n,
                new NetworkConfig(latencyNanos, up, down, computeNanos, stragglerFraction, stragglerSlowdown),
                new FaultsConfig(odds, 0, crashes, partitions, List.of(), List.of(), List.of(), disk, calmFrom),
                seed,
                processes,
                reports);
    }
}
