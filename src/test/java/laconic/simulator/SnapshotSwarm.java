package laconic.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.experiment.Catalogue;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.method.ServerMethod;
import laconic.node.DriftingGradients;
import laconic.node.GlobalSnapshot;
import laconic.node.LateGradients;
import laconic.node.NodeFactory;
import laconic.node.Odds;
import laconic.node.Report;
import laconic.simulator.check.PlainServer;

/**
 * Simulates one seeded run with snapshots over a lossy network, then resumes it from one of the snapshots. The resumed run loses other
 * messages and must match the reference algorithm on its own participation. Gradients are late and their sources stateful.
 */
final class SnapshotSwarm {

    private static final String TEXT = """
            workers = 4
            problem { type = quadratic, dimension = 8, strong-convexity = 0.1 }
            method { type = gd }
            participation { quorum = 0.5, deadline = 30ms }
            evaluate { every = 4 }
            durability { every = 1 }
            stop { rounds = 20 }
            optimum = none
            """;
    private static final String[] METHODS = {"m3", "marina", "ef-sgd", "diana", "mcm", "2direction", "double-squeeze"};
    private static final Network NETWORK =
            new Network(3_000_000, 1e6, 2e6, 1_000_000, 0.3, 9, new Odds(0.2, 0.1, 0.1, 0, 0));
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long LATE_NANOS = 10_000_000L;

    private SnapshotSwarm() {}

    /** The first thing that is wrong, or null. */
    static String violation(long seed) {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(METHODS[(int) (seed % METHODS.length)]));
        overrides.add("seed=" + seed);
        Trial trial = Trial.of(Experiment.parse(TEXT, "cut", null, overrides));
        List<GlobalSnapshot> snapshots = new ArrayList<>();
        List<Report> whole = new ArrayList<>();
        simulator(trial, seed, whole).onSnapshot(snapshots::add).run();
        GlobalSnapshot snapshot = snapshots.get((int) (seed % snapshots.size()));
        List<Report> rest = new ArrayList<>();
        try {
            simulator(trial, seed + 1, rest).from(snapshot).run();
            List<Report.RoundClosed> rounds = closed(whole);
            rounds.removeIf(
                    round -> snapshot.round() == 0 || round.round() >= snapshot.round()); // a dense start is round -1
            rounds.addAll(closed(rest));
            Report.Finished finished = (Report.Finished) rest.get(rest.size() - 1);
            boolean same = Arrays.equals(replayed(trial, rounds), finished.model());
            return same ? null : overrides.get(0) + " ends elsewhere after round " + snapshot.round();
        } catch (DecodeException | RuntimeException e) {
            return overrides.get(0) + ": " + e;
        }
    }

    private static List<Report.RoundClosed> closed(List<Report> reports) {
        List<Report.RoundClosed> rounds = new ArrayList<>();
        for (Report report : reports) {
            if (report instanceof Report.RoundClosed closed) {
                rounds.add(closed);
            }
        }
        return rounds;
    }

    private static double[] replayed(Trial trial, List<Report.RoundClosed> rounds) throws DecodeException {
        PlainServer replay = new PlainServer(
                (ServerMethod) trial.method(),
                trial.plan(),
                trial.sampling(),
                i -> new DriftingGradients(trial.data(i)));
        for (Report.RoundClosed closed : rounds) {
            replay.open(closed.round(), List.of(), List.of());
            replay.close(closed.round(), closed.responders(), PlainServer.steps(closed.round(), closed.responders()));
        }
        return replay.model();
    }

    private static Simulator simulator(Trial trial, long seed, List<Report> reports) {
        Trial checkpointed = trial.withCheckpoints().retryingAfter(RETRY_NANOS);
        NodeFactory processes = (number, process, returning, watch) -> checkpointed.start(
                number,
                process,
                returning,
                source -> watch.apply(new LateGradients(new DriftingGradients(source), seed + number)));
        return NETWORK.simulator(trial.n(), List.of(), seed, processes, reports::add)
                .lateFutures(LATE_NANOS);
    }
}
