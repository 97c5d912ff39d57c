package laconic.actor.host;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import laconic.compress.Identity;
import laconic.compress.Norm;
import laconic.compress.Qsgd;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.experiment.data.Split;
import laconic.experiment.data.Synthetic;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import laconic.method.ChocoSgd;
import laconic.method.Gd;
import laconic.method.Mcm;
import laconic.method.Optimiser;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.method.StepSize;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.gossip.PeerNode;
import laconic.node.server.Barrier;
import laconic.node.server.Participation;
import laconic.node.server.Sampling;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerNode;
import laconic.objective.LinearModel;
import laconic.objective.Loss;
import laconic.objective.Objective;
import laconic.objective.Problem;
import laconic.objective.Samples;
import laconic.report.metrics.RunOutline;
import laconic.simulator.PlainLoop;

/** Builds small training runs for the hosts' tests: logistic regression with a server (MCM) and on a ring (CHOCO-SGD). */
public final class Programs {

    private static final long RETRY = 20_000_000_000L;

    private Programs() {}

    /** A program of which observers know no more than its size. */
    public static Program program(int n, boolean gossip, SortedMap<String, String> contract, NodeFactory processes) {
        return new Program(
                n,
                gossip,
                contract,
                processes,
                RunOutline.unknown(n, gossip),
                InjectedFaults.NONE,
                Durable.Mode.NONE,
                true);
    }

    public static Samples synthetic() {
        return Synthetic.classification(400, 20, new SeededRandomness(5, 1));
    }

    public static Problem logistic(Samples samples, int n) {
        SeededRandomness randomness = new SeededRandomness(1, n);
        List<LinearModel> locals = new ArrayList<>();
        for (Samples part : Split.parts(samples, Split.CONTIGUOUS.rows(samples, n, randomness))) {
            locals.add(new LinearModel(part, Loss.LOGISTIC, 1e-3));
        }
        return Problem.of("logistic", locals, new double[locals.get(0).dimension()]);
    }

    /** MCM with mini-batches of {@code batch} and one QSGD level both ways. */
    public static NodeFactory mcm(Problem problem, int batch, long rounds, int every, Participation participation) {
        return mcm(problem, batch, after(rounds, every), participation);
    }

    public static NodeFactory mcm(Problem problem, int batch, Ending ending, Participation participation) {
        int n = problem.n();
        int d = problem.dimension();
        Qsgd qsgd = new Qsgd(1, Norm.L2);
        double rate = 1 / (2 * (qsgd.omega(d) + 1));
        Mcm mcm = new Mcm(n, new double[d], Optimiser.plain(0.1), rate, rate, 0, qsgd, qsgd, new double[d], false);
        return served(mcm, problem, batch, ending, participation);
    }

    /** Gradient descent with everybody, uncompressed. */
    public static NodeFactory gd(Problem problem, long rounds) {
        int n = problem.n();
        Gd gd = new Gd(n, new double[problem.dimension()], Optimiser.plain(0.1), new Identity(), 1);
        Participation everyone = new Participation(Sampling.everyone(n), 1, Participation.Deadline.NONE);
        return served(gd, problem, 1, after(rounds, (int) rounds), everyone);
    }

    private static NodeFactory served(
            ServerMethod method, Problem problem, int batch, Ending ending, Participation participation) {
        int n = problem.n();
        SeededRandomness randomness = new SeededRandomness(1, n);
        Plan plan = new Plan(n, randomness, Wire.FLOAT32, RETRY);
        return (number, process, returning, watch) -> number == n
                ? new ServerNode(
                        method,
                        plan,
                        new Barrier(participation, n),
                        ending.schedule(evaluator(problem)),
                        1 + (returning ? (int) process : 0),
                        new SharedScratch())
                : new WorkerNode(
                        method,
                        plan,
                        number,
                        watch.apply(data(problem, number, batch, randomness)),
                        process,
                        returning,
                        new SharedScratch());
    }

    /** CHOCO-SGD with single samples and Top-1 % on a ring. */
    public static NodeFactory choco(Problem problem, long rounds, int every) {
        return choco(problem, after(rounds, every));
    }

    private static ChocoSgd method(double[][] starts) {
        return new ChocoSgd(
                starts,
                StepSize.constant(0.1),
                0.05,
                new TopK(Size.ratio(0.01)),
                ChocoSgd.Order.MIX_FIRST,
                0,
                false,
                0);
    }

    /** The same without a global round. */
    public static NodeFactory asynchronousChoco(Problem problem, Ending ending) {
        int n = problem.n();
        SeededRandomness randomness = new SeededRandomness(1, n);
        Plan plan = new Plan(n, randomness, Wire.FLOAT32, RETRY);
        double[][] starts = new double[n][problem.dimension()];
        ChocoSgd choco = method(starts);
        MixingMatrix mixing = MixingMatrix.uniform(Graph.ring(n));
        return (number, process, returning, watch) -> number == n
                ? new AsynchronousCoordinatorNode(plan, ending.schedule(evaluator(problem)), choco, mixing, starts)
                : new AsynchronousPeerNode(
                        choco,
                        plan,
                        mixing,
                        8,
                        number,
                        watch.apply(data(problem, number, 1, randomness)),
                        returning ? process : Epoch.FIRST);
    }

    public static NodeFactory choco(Problem problem, Ending ending) {
        int n = problem.n();
        int d = problem.dimension();
        SeededRandomness randomness = new SeededRandomness(1, n);
        Plan plan = new Plan(n, randomness, Wire.FLOAT32, RETRY);
        double[][] starts = new double[n][d];
        ChocoSgd choco = method(starts);
        MixingMatrix mixing = MixingMatrix.uniform(Graph.ring(n));
        return (number, process, returning, watch) -> number == n
                ? new CoordinatorNode(
                        plan,
                        ending.schedule(evaluator(problem)),
                        choco,
                        mixing,
                        CoordinatorNode.Divided.STOP_MINORITY,
                        starts)
                : new PeerNode(
                        choco,
                        plan,
                        mixing,
                        number,
                        watch.apply(data(problem, number, 1, randomness)),
                        returning ? process : Epoch.FIRST);
    }

    /** When a run is evaluated, and when it ends. */
    public interface Ending {
        Schedule schedule(Evaluator evaluator);
    }

    /** The same, with a hub that persists its state. */
    public static Ending persistent(long rounds, int every, Durable.Policy policy) {
        return evaluator -> Schedules.of(evaluator, every, 0, Stop.after(rounds), policy);
    }

    public static Ending after(long rounds, int every) {
        return evaluator -> Schedules.of(evaluator, every, 0, Stop.after(rounds));
    }

    /** Ends at the first evaluation after {@code stop} is set. */
    public static Ending untilGap(int every, AtomicBoolean stop) {
        Stop gap = new Stop(Long.MAX_VALUE, 0, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
        return evaluator ->
                Schedules.of(x -> stop.get() ? new Evaluator.Evaluation(0, 0, 0) : evaluator.at(x), every, 0, gap);
    }

    private static Evaluator evaluator(Problem problem) {
        Problem own = problem.copy();
        double[] gradient = new double[problem.dimension()];
        return x -> {
            double loss = own.valueAndGradient(x, gradient);
            return new Evaluator.Evaluation(loss, Vectors.dot(gradient, gradient), Double.NaN);
        };
    }

    private static Gradients data(Problem problem, int worker, int batch, SeededRandomness randomness) {
        Objective own = problem.local(worker).fresh();
        return new Gradients() {
            private int[] rows = {};

            @Override
            public void begin(long round) {
                Draw draw = randomness.draw(Purpose.BATCH, worker, round);
                rows = new int[batch];
                Arrays.setAll(rows, k -> (int) (draw.uniform(k) * own.rows()));
            }

            @Override
            public boolean gradient(double[] x, double[] into) {
                own.gradient(x, rows, into);
                return true;
            }
        };
    }

    /** The reports of the same nodes in a plain loop. */
    public static List<Report> inLoop(int n, NodeFactory processes) {
        List<Report> reports = new ArrayList<>();
        inLoop(n, processes, reports::add);
        return reports;
    }

    public static void inLoop(int n, NodeFactory processes, Consumer<Report> reports) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i <= n; i++) {
            nodes.add(processes.start(i, 0, false));
        }
        new PlainLoop(nodes, reports).run();
    }

    public static long digest(List<Report> reports) {
        return Vectors.digest(finished(reports).model());
    }

    public static Report.Finished finished(List<Report> reports) {
        return (Report.Finished) reports.get(reports.size() - 1);
    }
}
