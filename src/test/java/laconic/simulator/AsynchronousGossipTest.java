package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.Seeds;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig.Crash;
import laconic.experiment.trial.Trial;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import laconic.method.ChocoSgd;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.GlobalSnapshot;
import laconic.node.Gradients;
import laconic.node.Node;
import laconic.node.Odds;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.RoundGradients;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.gossip.PeerNode;
import laconic.objective.GeneratedProblems;
import laconic.objective.Objective;
import laconic.objective.Problem;
import laconic.objective.ReferenceOptimum;
import org.junit.jupiter.api.Test;

/** Tests asynchronous gossip, which has no global round, in the simulator. {@code -Dseeds=} runs more. */
class AsynchronousGossipTest {

    private static final int SEEDS = Seeds.of(300);
    private static final int N = 10;
    private static final int D = 20;
    private static final long MILLI = 1_000_000L;
    private static final Network STRAGGLER =
            new Network(MILLI, Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, 20 * MILLI, 0.1, 10, Odds.NONE);

    private static final String AVERAGING = """
            workers = 8
            problem { type = consensus, dimension = 12 }
            method { type = choco-gossip, consensus-step = 0.3, order = compress-first, gossip { type = top-k, ratio = 0.3 } }
            mode { type = asynchronous, staleness-max = 4 }
            topology { type = ring }
            evaluate { every = 10 }
            durability { every = 40 }
            stop { rounds = 200 }
            """;

    private final Problem problem = GeneratedProblems.tridiagonal(N, D, 0.5, 0.02, new SeededRandomness(5, N));
    private final double optimum = ReferenceOptimum.of(problem.copy()).value();
    private final List<Row> rows = new ArrayList<>();
    private final List<Report.Incident> incidents = new ArrayList<>();
    private Report.Finished finished;

    @Test
    void computesThePlainLoopOverTheLogOfExchanges() {
        long repairs = 0;
        long exchanges = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            ExchangeSwarm swarm = new ExchangeSwarm(seed);
            assertThat(swarm.violation()).as("seed %d", seed).isNull();
            repairs += swarm.incidents.size();
            exchanges += swarm.exchanges;
        }
        assertThat(repairs).isGreaterThan(SEEDS);
        assertThat(exchanges).isGreaterThan(100L * SEEDS);
    }

    /** Each of three peers waits for the next, and the newest half that one of them gave is from before the other was lost. */
    @Test
    void noCircleOfPeersWaitsAfterALoss() {
        assertThat(ExchangeSwarm.violation(584)).isNull();
    }

    /** Of ten peers one is ten times slower: it is not waited for, and not cut off either. */
    @Test
    void reachesTheGapAtLeastFourTimesSoonerBesideAStraggler() {
        double target = 0.02 * (problem.copy().value(problem.start()) - optimum);
        double synchronous = seconds(0, target, STRAGGLER);
        double asynchronous = seconds(32, target, STRAGGLER);
        assertThat(asynchronous).isLessThan(synchronous / 4);
        Row last = rows.get(rows.size() - 1);
        assertThat(last.stalenessMax()).isBetween(10, 32);
        assertThat(last.resyncs()).isZero();
        assertThat(incidents).isEmpty();
    }

    /** A bound of one step makes everyone wait for the slowest: as slow as with a global round, and no peer is ahead. */
    @Test
    void waitsForTheSlowestWhereNoLagIsAllowed() {
        double target = 0.02 * (problem.copy().value(problem.start()) - optimum);
        assertThat(seconds(1, target, STRAGGLER)).isGreaterThan(0.8 * seconds(0, target, STRAGGLER));
        seconds(1, target, STRAGGLER);
        assertThat(rows).allMatch(row -> row.stalenessMax() <= 1);
    }

    @Test
    void endsWhereAGradientIsNotFinite() {
        Network lossy = STRAGGLER.withFaults(0.3, 0.1, 0.2);
        for (long seed = 1; seed <= 10; seed++) {
            run(32, 0, lossy, seed, 3);
            assertThat(finished.outcome()).isEqualTo(Report.Outcome.DIVERGED);
            assertThat(finished.reason()).contains("peer 3, step 12");
        }
    }

    /** Four of ten peers die and come back, and reach the same gap. */
    @Test
    void continuesWithNewProcesses() {
        double target = 0.001 * (problem.copy().value(problem.start()) - optimum);
        List<Crash> crashes = new ArrayList<>();
        for (int i = 3; i < 7; i++) {
            crashes.add(new Crash(i, 200 * MILLI, 2000 * MILLI));
        }
        run(32, target, crashes, STRAGGLER, 1, -1);
        assertThat(finished.reason()).isEqualTo("gap");
        assertThat(finished.absent()).isEmpty();
        assertThat(rows).anyMatch(row -> row.count(Column.LIVE_PEERS) == 6);
        assertThat(rows.get(rows.size() - 1).count(Column.EPOCH)).isEqualTo(4);
    }

    /** Averaging only: a flow that one end of an edge had applied at a snapshot, and the other not, would shift the mean for ever. */
    @Test
    void resumesFromEverySnapshotWithTheSameMean() throws DecodeException {
        Trial trial = Trial.of(Experiment.parse(AVERAGING, "averaging", null, List.of()))
                .withSnapshots()
                .retryingAfter(1_000 * MILLI);
        List<GlobalSnapshot> snapshots = new ArrayList<>();
        STRAGGLER
                .simulator(trial.n(), List.of(), 1, trial, this::take)
                .onSnapshot(snapshots::add)
                .run();
        double[] mean = finished.model();
        double distance = rows.get(rows.size() - 1).consensusDistance();
        assertThat(snapshots).hasSize(4);
        for (GlobalSnapshot snapshot : snapshots) {
            finished = null;
            STRAGGLER
                    .withFaults(0.2, 0.2, 0.2)
                    .simulator(trial.n(), List.of(), 2, trial, this::take)
                    .from(snapshot)
                    .run();
            assertThat(finished.model()).containsExactly(mean, within(1e-12));
            assertThat(rows.get(rows.size() - 1).consensusDistance()).isLessThan(10 * distance);
        }
    }

    /** Virtual seconds until the gap is met; a lag of 0 is the synchronous mode. */
    private double seconds(int lagMax, double target, Network network) {
        double seconds = run(lagMax, target, network, 7, -1);
        assertThat(finished.reason()).isEqualTo("gap");
        return seconds;
    }

    private double run(int lagMax, double target, Network network, long seed, int poisoned) {
        return run(lagMax, target, List.of(), network, seed, poisoned);
    }

    private double run(int lagMax, double target, List<Crash> crashes, Network network, long seed, int poisoned) {
        rows.clear();
        incidents.clear();
        finished = null;
        Plan plan = new Plan(N, new SeededRandomness(seed, N), Wire.FLOAT32, 2_000 * MILLI);
        double[][] starts = new double[N][];
        Arrays.fill(starts, problem.start());
        ChocoSgd method =
                new ChocoSgd(starts, t -> 0.1, 0.3, new TopK(Size.count(5)), ChocoSgd.Order.MIX_FIRST, 0, false, 0);
        MixingMatrix mixing = MixingMatrix.metropolis(Graph.ring(N));
        Stop stop = new Stop(100_000, target, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
        Schedule schedule = Schedules.of(evaluator(), 5, optimum, stop);
        Simulator simulator = network.simulator(
                N,
                crashes,
                seed,
                (i, process, returning, watch) -> {
                    if (i == N) {
                        return lagMax == 0
                                ? new CoordinatorNode(
                                        plan, schedule, method, mixing, CoordinatorNode.Divided.STOP_MINORITY, starts)
                                : new AsynchronousCoordinatorNode(plan, schedule, method, mixing, starts);
                    }
                    Gradients data = watch.apply(data(i, i == poisoned));
                    Node node = lagMax == 0
                            ? new PeerNode(method, plan, mixing, i, data, Epoch.FIRST)
                            : new AsynchronousPeerNode(
                                    method, plan, mixing, lagMax, i, data, returning ? process : Epoch.FIRST);
                    return node;
                },
                this::take);
        simulator.run();
        assertThat(finished).isNotNull();
        return simulator.nanos() / 1e9;
    }

    private void take(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            rows.add(evaluated.row());
        } else if (report instanceof Report.Incident incident) {
            incidents.add(incident);
        } else if (report instanceof Report.Finished end) {
            finished = end;
        }
    }

    private Evaluator evaluator() {
        Problem own = problem.copy();
        double[] gradient = new double[D];
        return x -> {
            double loss = own.valueAndGradient(x, gradient);
            return new Evaluator.Evaluation(loss, Vectors.squaredNorm(gradient), Double.NaN);
        };
    }

    private Gradients data(int number, boolean poisoned) {
        Objective f = problem.local(number).fresh();
        return new RoundGradients((tick, x, into) -> {
            f.gradient(x, into);
            if (poisoned && tick == 12) {
                into[0] = Double.NaN;
            }
        });
    }
}
