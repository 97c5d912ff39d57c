package laconic.golden;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import laconic.compress.Wire;
import laconic.experiment.trial.LocalData;
import laconic.experiment.trial.LocalSteps;
import laconic.math.Randomness;
import laconic.method.GossipMethod;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.NodeFactory;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.gossip.PeerNode;
import laconic.node.server.Barrier;
import laconic.node.server.Participation;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerNode;
import laconic.objective.Problem;
import laconic.simulator.Network;

/**
 * Runs a golden file through the production nodes in the simulator, over an ideal network with a float64 wire. Its trajectory is keyed as
 * the files are: f or f_mean, consensus_error, x_final or X_final (row after row).
 */
final class Replay {

    private static final long RETRY_NANOS = 1_000_000_000L;

    private final GoldenFile file;
    private final Problem problem;
    private final Randomness randomness;
    private final List<Row> rows = new ArrayList<>();
    private Report.Finished finished;

    private Replay(GoldenFile file) {
        this.file = file;
        problem = file.problem();
        randomness = new InjectedRandomness(file);
    }

    static Map<String, double[]> server(GoldenFile file, Function<GoldenFile, ServerMethod> method) {
        Replay replay = new Replay(file);
        ServerMethod made = method.apply(file);
        Participation participation = new Participation(file.sampling(), 1, Participation.Deadline.NONE);
        replay.run((number, process, returning, watch) -> number < file.n()
                ? new WorkerNode(
                        made, replay.plan(), number, replay.data(number), process, returning, new SharedScratch())
                : new ServerNode(
                        made,
                        replay.plan(),
                        new Barrier(participation, file.n()),
                        replay.schedule(),
                        0,
                        new SharedScratch()));
        Map<String, double[]> trajectory = new TreeMap<>();
        trajectory.put("f", replay.rows.stream().mapToDouble(Row::loss).toArray());
        trajectory.put("x_final", replay.finished.model());
        return trajectory;
    }

    static Map<String, double[]> gossip(GoldenFile file, Function<GoldenFile, GossipMethod> method) {
        Replay replay = new Replay(file);
        GossipMethod made = method.apply(file);
        MixingMatrix mixing = mixing(file.weights());
        List<Supplier<double[]>> peers = new ArrayList<>();
        NodeFactory processes = (number, process, returning, watch) -> {
            if (number == file.n()) {
                return new CoordinatorNode(
                        replay.plan(),
                        replay.schedule(),
                        made,
                        mixing,
                        CoordinatorNode.Divided.STOP_MINORITY,
                        file.starts());
            }
            Gradients data = replay.data(number);
            PeerNode peer = new PeerNode(made, replay.plan(), mixing, number, data, Epoch.FIRST);
            peers.add(peer::model);
            return peer;
        };
        replay.run(processes);
        List<double[]> models = peers.stream().map(Supplier::get).toList();
        Map<String, double[]> trajectory = new TreeMap<>();
        trajectory.put(
                "consensus_error",
                replay.rows.stream()
                        .mapToDouble(row -> row.consensusDistance() * file.n())
                        .toArray());
        trajectory.put("f_mean", replay.rows.stream().mapToDouble(Row::loss).toArray());
        trajectory.put(
                "X_final",
                models.stream().flatMapToDouble(java.util.Arrays::stream).toArray());
        return trajectory;
    }

    private static MixingMatrix mixing(double[][] w) {
        List<Graph.Edge> edges = new ArrayList<>();
        for (int i = 0; i < w.length; i++) {
            for (int j = i + 1; j < w.length; j++) {
                if (w[i][j] > 0) {
                    edges.add(new Graph.Edge(i, j));
                }
            }
        }
        double[] weights =
                edges.stream().mapToDouble(edge -> w[edge.i()][edge.j()]).toArray();
        return MixingMatrix.given(new Graph(w.length, edges), weights);
    }

    private void run(NodeFactory processes) {
        Network.IDEAL.simulator(file.n(), List.of(), 0, processes, this::take).run();
        if (finished == null || rows.size() != file.iterations() + 1) {
            throw new IllegalStateException("the run ended after " + (rows.size() - 1) + " of " + file.iterations()
                    + " rounds: " + (finished == null ? "nothing was left to do" : finished.reason()));
        }
    }

    private void take(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            rows.add(evaluated.row());
        } else if (report instanceof Report.Finished end) {
            finished = end;
        } else if (report instanceof Report.Incident incident) {
            throw new IllegalStateException("an incident on an ideal network: " + incident);
        }
    }

    private Plan plan() {
        return new Plan(file.n(), randomness, Wire.FLOAT64, RETRY_NANOS);
    }

    private Schedule schedule() {
        Evaluator evaluator = x -> new Evaluator.Evaluation(problem.value(x), Double.NaN, Double.NaN);
        return Schedules.of(evaluator, 1, Double.NaN, Stop.after(file.iterations()));
    }

    private Gradients data(int worker) {
        LocalData data = new LocalData(problem.local(worker), (int) file.number("batch", 0), randomness, worker);
        int steps = file.localSteps();
        return steps == 0
                ? data
                : new LocalSteps(data, steps, file.number("local_step"), (int) file.number("local_delay", 0));
    }
}
