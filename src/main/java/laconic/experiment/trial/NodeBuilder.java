package laconic.experiment.trial;

import java.util.Collections;
import java.util.SortedMap;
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
import laconic.method.SharedScratch;
import laconic.method.topology.MixingMatrix;
import laconic.node.CountingHub;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.Node;
import laconic.node.Plan;
import laconic.node.WorkerDisk;
import laconic.node.evaluation.AsyncEvaluator;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.node.gossip.LoopPeerNode;
import laconic.node.gossip.Peer;
import laconic.node.gossip.PeerNode;
import laconic.node.server.Barrier;
import laconic.node.server.BufferedRounds;
import laconic.node.server.Participation.Deadline;
import laconic.node.server.RoundPolicy;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerNode;
import laconic.node.slice.ServerRoom;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedHubNode;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.objective.Problem;
import laconic.script.choice.Calibration;
import laconic.script.hub.LoopHub;
import laconic.script.process.LoopSettings;
import laconic.script.process.ScriptModel;
import laconic.script.worker.LoopNode;
import laconic.store.FloatFile;
import laconic.store.ModelSpool;
import laconic.store.OpenFile;

/** Creates the workers, peers and hub of a {@link Trial}, each with the wrappers that its problem needs. */
final class NodeBuilder {

    /** As with the automatic settings: a training loop's round has many steps. */
    private static final long PEER_CHECKPOINT_EVERY = 20;

    private final Trial trial;
    private final Experiment experiment;
    private final Method method;
    private final Slices slices;
    private final int n;
    private final Problem problem;
    private final ScriptModel script;

    NodeBuilder(Trial trial) {
        this.trial = trial;
        problem = trial.sharedProblem();
        script = trial.script().orElse(null);
        experiment = trial.experiment();
        method = trial.method();
        slices = trial.slices();
        n = trial.n();
    }

    Plan plan() {
        return plan(trial.randomness());
    }

    Gradients gradients(int number) {
        return weighted(number, own(number));
    }

    private Plan plan(Randomness choices) {
        return new Plan(
                n,
                choices,
                experiment.wire(),
                trial.host().retry(),
                experiment.participation().lost(),
                Plan.nanosFor(problem.size()));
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
        LocalData data = new LocalData(problem.local(number).fresh(), batch, trial.randomness(), number);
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
        if (number < n) {
            Node node = worker(number, process, returning, watch);
            return experiment.hasLoop() ? withLoop(node, number, process, returning) : node;
        }
        boolean everyModel = trial.isAlone() || !experiment.hasScript();
        Node hub = hub(returning ? process : 0);
        if (experiment.hasLoop()) {
            Calibration calibration =
                    LocalConfig.rounds(experiment).calibration(problem.modelLayers(), experiment.hasOwnData(), process);
            hub = new LoopHub(hub, plan(), experiment.workersMin(), process, everyModel, calibration, ModelSpool::new);
        }
        return everyModel ? hub : new CountingHub(hub);
    }

    private Node withLoop(Node node, int number, long process, boolean returning) {
        LoopSettings settings = new LoopSettings(
                returning,
                experiment.participation().fraction() < 1,
                experiment.asynchronous()
                        || !experiment.participation().deadline().equals(Deadline.NONE),
                experiment.workersMin(),
                method instanceof ServerMethod server ? server.firstRound() : 0,
                trial.durability().keeps() && trial.keepsEnd(),
                trial.hasLoopCheckpoints(),
                trial.host().storage().folder().get(),
                nanos -> experiment.faults().spoiling(number, nanos));
        return new LoopNode(
                node,
                plan(),
                number,
                process,
                returning,
                slices != null,
                OpenFile::temporary,
                (whole, calls) -> script.processes().loop(number).joinRun(whole, calls, settings));
    }

    private Node worker(int number, long process, boolean returning, UnaryOperator<Gradients> watch) {
        Gradients own = own(number);
        Gradients data = watch.apply(weighted(number, own));
        Node node;
        if (slices != null) {
            WorkerDisk disk = trial.host().storage().disks().apply(number);
            ServerRoom room = script == null
                    ? ServerRoom.IN_MEMORY
                    : new ServerRoom(
                            script.processes().memoryUse().served(),
                            count -> new FloatFile(
                                    trial.host().storage().folder().get(), count));
            node = new SlicedNode(sliceSetup(), number, data, process, returning, disk, room);
        } else if (method instanceof ServerMethod server) {
            node = new WorkerNode(server, plan(), number, data, process, returning, new SharedScratch());
        } else {
            Peer<?> peer = peer((GossipMethod) method, number, process, returning, data);
            WorkerDisk disk =
                    experiment.hasLoop() ? trial.host().storage().disks().apply(number) : WorkerDisk.NONE;
            if (disk != WorkerDisk.NONE) {
                peer.storeOn(
                        disk,
                        Math.min(
                                PEER_CHECKPOINT_EVERY,
                                experiment.durability(Durable.Mode.RELAXED).every()));
            }
            node = peer;
        }
        return own instanceof AsyncEvaluator evaluator ? new EvaluatingNode(node, evaluator, plan()) : node;
    }

    private Node hub(long term) {
        if (slices != null) {
            SliceSetup setup = sliceSetup();
            return new SlicedHubNode(setup, schedule(), setup.sendsModel() ? problem.start() : new double[0]);
        }
        if (method instanceof ServerMethod server) {
            return server(server, plan(), Math.toIntExact(term));
        }
        GossipMethod gossip = (GossipMethod) method;
        if (experiment.gossipsInFragments()) {
            return new LoopCoordinatorNode(plan(), schedule(), gossip, trial.mixing());
        }
        double[][] starts = problem.starts();
        return experiment.asynchronous()
                ? new AsynchronousCoordinatorNode(plan(), schedule(), gossip, (MixingMatrix) trial.mixing(), starts)
                : new CoordinatorNode(plan(), schedule(), gossip, trial.mixing(), experiment.divided(), starts);
    }

    Peer<?> peer(GossipMethod method, int number, long process, boolean returning, Gradients data) {
        long which = returning ? process : Epoch.FIRST;
        if (experiment.gossipsInFragments()) {
            return new LoopPeerNode(method, plan(), trial.mixing(), number, data, which);
        }
        return experiment.asynchronous()
                ? new AsynchronousPeerNode(
                        method, plan(), (MixingMatrix) trial.mixing(), experiment.lagMax(), number, data, which)
                : new PeerNode(method, plan(), trial.mixing(), number, data, which);
    }

    SliceSetup sliceSetup() {

        return new SliceSetup(
                slices,
                plan(),
                slice -> plan(new SeededRandomness(SeededRandomness.mix(experiment.seed()) + slice, n)),
                experiment.participation().of(n, trial.randomness()),
                experiment.cadence(),
                experiment.stop().rounds(),
                experiment.durability(Durable.Mode.RELAXED).every(),
                !trial.workersHoldSlices(),
                experiment.fragments() != 0,
                experiment.workersMin());
    }

    private Node server(ServerMethod method, Plan plan, int term) {
        int buffer = experiment.buffer();
        RoundPolicy policy = buffer == 0
                ? new Barrier(experiment.participation().of(n, trial.randomness()), n)
                : new BufferedRounds(buffer);
        return new ServerNode(method, plan, policy, schedule(), term, new SharedScratch());
    }

    private Schedule schedule() {
        return new Schedule(
                evaluator(),
                experiment.cadence(),
                trial.optimum(),
                experiment.stop(),
                trial.durability(),
                experiment.keep(),
                experiment.hasFloat64Loop() ? remote().inFloat64() : remote());
    }

    private RemoteEvaluation remote() {
        return !experiment.hasScript()
                ? RemoteEvaluation.SENDING
                : new RemoteEvaluation(
                        false,
                        trial.isAlone() ? RemoteEvaluation.Files.ALL : RemoteEvaluation.Files.KEPT,
                        experiment.gossips()
                                && !experiment.gossipsInFragments()
                                && trial.dimension()
                                        <= RangeRules.LARGE, // The report compares the model with the peers' distance.
                        ModelSpool::new,
                        trial.host().cancelled()::get,
                        false);
    }

    /** The hub's evaluator; null for a script's model, which workers or peers evaluate. */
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
