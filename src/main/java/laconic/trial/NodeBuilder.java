package laconic.trial;

import java.util.Collections;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.experiment.LocalConfig;
import laconic.experiment.ProcessProblem;
import laconic.experiment.SampleKeys;
import laconic.math.Randomness;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.ServerMethod;
import laconic.node.AsyncEvaluator;
import laconic.node.CountingHub;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.EvaluatingNode;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.Node;
import laconic.node.Plan;
import laconic.node.RemoteEvaluation;
import laconic.node.RetryBounds;
import laconic.node.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.gossip.PeerNode;
import laconic.node.server.Barrier;
import laconic.node.server.BufferedRounds;
import laconic.node.server.RoundPolicy;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerNode;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedHubNode;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.objective.Problem;
import laconic.process.LoopSettings;
import laconic.process.ScriptModel;
import laconic.process.loop.LoopHub;
import laconic.process.loop.LoopNode;
import laconic.store.OpenFile;
import laconic.topology.MixingMatrix;

/** Creates the workers, peers and hub of a {@link Trial}, each with the wrappers that its problem needs. */
final class NodeBuilder {

    private final Trial trial;
    private final Experiment experiment;
    private final Method method;
    private final Slices slices;
    private final int n;
    private final Problem problem;
    private final ScriptModel script;
    private final Randomness randomness;
    private final RetryBounds retry;
    private final WorkerStorage storage;
    private final BooleanSupplier cancelled;

    /** @param script null if no script runs on this machine */
    NodeBuilder(
            Trial trial,
            Problem problem,
            ScriptModel script,
            Randomness randomness,
            RetryBounds retry,
            WorkerStorage storage,
            BooleanSupplier cancelled) {
        this.trial = trial;
        this.problem = problem;
        this.script = script;
        this.randomness = randomness;
        this.retry = retry;
        this.storage = storage;
        this.cancelled = cancelled;
        experiment = trial.experiment();
        method = trial.method();
        slices = trial.slices();
        n = trial.n();
    }

    Plan plan() {
        return plan(randomness);
    }

    Gradients gradients(int number) {
        return weighted(number, own(number));
    }

    private Plan plan(Randomness choices) {
        return new Plan(
                n, choices, experiment.wire(), retry, experiment.participation().lost());
    }

    private Gradients weighted(int number, Gradients own) {
        double weight = problem.weight(number);
        return weight == 1 ? own : new WeightedGradients(weight, own);
    }

    private Gradients own(int number) {
        if (script != null) {
            return script.worker(number);
        }
        int batch = SampleKeys.batch(experiment.problem().settings());
        LocalData data = new LocalData(problem.local(number).fresh(), batch, randomness, number);
        int steps = experiment.localSteps();
        return steps == 0
                ? data
                : new LocalSteps(
                        data,
                        steps,
                        experiment.settings().get(ExperimentKeys.LOCAL).get(LocalConfig.STEP),
                        experiment.localDelay());
    }

    Node start(int number, long process, boolean returning, UnaryOperator<Gradients> watch) {
        Node node = node(number, process, returning, watch);
        if (number == n) {
            Node hub = experiment.hasLoop()
                    ? new LoopHub(
                            node, plan(), experiment.workersMin(), process, trial.isAlone() || experiment.sendsModel())
                    : node;
            return trial.isAlone() || experiment.sendsModel() ? hub : new CountingHub(hub);
        }
        if (!experiment.hasLoop()) {
            return node;
        }
        int firstRound = method instanceof ServerMethod server ? server.firstRound() : 0;
        boolean sampled = experiment.participation().fraction() < 1;
        return new LoopNode(
                node,
                script.processes(),
                number,
                plan(),
                new LoopSettings(
                        process,
                        returning,
                        sampled,
                        firstRound,
                        trial.durability().keeps() && trial.keepsEnd(),
                        slices != null,
                        storage.folder().get()));
    }

    private Node node(int number, long process, boolean returning, UnaryOperator<Gradients> watch) {
        if (number < n) {
            Gradients own = own(number);
            Gradients data = watch.apply(weighted(number, own));
            Node node = slices != null
                    ? new SlicedNode(
                            sliceSetup(),
                            number,
                            data,
                            process,
                            returning,
                            storage.disks().apply(number))
                    : method instanceof ServerMethod server
                            ? new WorkerNode(server, plan(), number, data, process, returning)
                            : peer((GossipMethod) method, number, process, returning, data);
            return own instanceof AsyncEvaluator evaluator ? new EvaluatingNode(node, evaluator, plan()) : node;
        }
        Plan plan = plan();
        if (slices != null) {
            SliceSetup setup = sliceSetup();
            return new SlicedHubNode(setup, schedule(), setup.sendsModel() ? problem.start() : new double[0]);
        }
        if (method instanceof ServerMethod server) {
            return server(server, plan, returning ? Math.toIntExact(process) : 0);
        }
        GossipMethod gossip = (GossipMethod) method;
        double[][] starts = problem.starts();
        return experiment.asynchronous()
                ? new AsynchronousCoordinatorNode(plan, schedule(), gossip, (MixingMatrix) trial.mixing(), starts)
                : new CoordinatorNode(plan, schedule(), gossip, trial.mixing(), experiment.divided(), starts);
    }

    Node peer(GossipMethod method, int number, long process, boolean returning, Gradients data) {
        long which = returning ? process : Epoch.FIRST;
        return experiment.asynchronous()
                ? new AsynchronousPeerNode(
                        method, plan(), (MixingMatrix) trial.mixing(), experiment.lagMax(), number, data, which)
                : new PeerNode(method, plan(), trial.mixing(), number, data, which);
    }

    SliceSetup sliceSetup() {
        boolean held = experiment.participation().fraction() == 1
                && !slices.methods().get(0).modelStreams().isEmpty();
        return new SliceSetup(
                slices,
                plan(),
                slice -> plan(new SeededRandomness(SeededRandomness.mix(experiment.seed()) + slice, n)),
                experiment.participation().of(n, randomness),
                experiment.evaluateEvery(),
                experiment.stop().rounds(),
                experiment.durability(Durable.Mode.RELAXED).every(),
                experiment.sendsModel() || !held,
                experiment.fragments() != 0,
                experiment.workersMin());
    }

    private Node server(ServerMethod method, Plan plan, int term) {
        int buffer = experiment.buffer();
        RoundPolicy policy =
                buffer == 0 ? new Barrier(experiment.participation().of(n, randomness), n) : new BufferedRounds(buffer);
        return new ServerNode(method, plan, policy, schedule(), term);
    }

    private Schedule schedule() {
        return new Schedule(
                evaluator(),
                experiment.evaluateEvery(),
                trial.optimum(),
                experiment.stop(),
                trial.durability(),
                experiment.keep(),
                experiment.hasFloat64Loop() ? remote().inFloat64() : remote());
    }

    private RemoteEvaluation remote() {
        return experiment.sendsModel()
                ? RemoteEvaluation.SENDING
                : new RemoteEvaluation(
                        false,
                        trial.isAlone() ? RemoteEvaluation.Files.ALL : RemoteEvaluation.Files.KEPT,
                        experiment.gossips()
                                && trial.dimension()
                                        <= RangeRules.LARGE, // The report compares it with the peers' distance.
                        OpenFile::temporary,
                        cancelled,
                        false);
    }

    /** Null for a script, whose nodes evaluate. */
    private Evaluator evaluator() {
        if (problem.type().equals(ProcessProblem.NAME)) {
            return null;
        }
        Problem own = problem.copy();
        return x -> {
            double[] gradient = new double[own.dimension()];
            double loss = own.valueAndGradient(x, gradient);
            double accuracy = own.accuracy().map(test -> test.of(x)).orElse(Double.NaN);
            SortedMap<String, Double> further =
                    own.accuracy().map(test -> test.further(x)).orElse(Collections.emptySortedMap());
            return new Evaluator.Evaluation(loss, Vectors.squaredNorm(gradient), accuracy, further);
        };
    }
}
