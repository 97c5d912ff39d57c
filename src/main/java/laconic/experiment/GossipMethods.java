package laconic.experiment;

import static laconic.experiment.MethodKeys.CONSENSUS_STEP;
import static laconic.experiment.MethodKeys.GOSSIP;
import static laconic.experiment.MethodKeys.MOMENTUM;
import static laconic.experiment.MethodKeys.MOMENTUM_RATE;
import static laconic.experiment.MethodKeys.NESTEROV;
import static laconic.experiment.MethodKeys.ORDER;
import static laconic.experiment.MethodKeys.PSGD_ORDER;
import static laconic.experiment.MethodKeys.REPLICAS;
import static laconic.experiment.MethodKeys.STEP;
import static laconic.experiment.MethodKeys.WEIGHT_DECAY;
import static laconic.experiment.MethodMaker.entry;

import java.util.List;
import java.util.OptionalDouble;
import laconic.method.AllReduce;
import laconic.method.ChocoSgd;
import laconic.method.DPsgd;
import laconic.method.DcdPsgd;
import laconic.method.DeepSqueeze;
import laconic.method.EcdPsgd;
import laconic.method.FragmentChoco;
import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.Motef;
import laconic.method.StepSize;
import laconic.method.SummedGossip;
import laconic.node.gossip.CoordinatorNode;
import laconic.replica.Fold;
import laconic.replica.Stream;

/** The catalogue entries of the gossip methods, which train without a server. */
final class GossipMethods {

    static final List<Entry<MethodMaker>> ENTRIES = List.of(
            entry(
                    ChocoSgd.class,
                    "choco-sgd",
                    "SGD without a server, with compressed gossip",
                    "Koloskova et al. 2019, arXiv:1907.09356, algorithm 1; arXiv:1902.00340, algorithm 2",
                    List.of(
                            STEP,
                            GOSSIP,
                            CONSENSUS_STEP,
                            ORDER,
                            MOMENTUM,
                            NESTEROV,
                            WEIGHT_DECAY,
                            REPLICAS,
                            AggregationConfig.KEY),
                    "step = 0.1, gossip { type = top-k, ratio = 0.25 }",
                    r -> r.exchange().hasFragments() ? inFragments(r) : choco(r, r.givenSteps())),
            entry(
                    ChocoSgd.class,
                    "choco-gossip",
                    "averaging without a server, with compressed gossip; for problem type consensus",
                    "Koloskova, Stich, Jaggi 2019, arXiv:1902.00340, algorithm 1",
                    List.of(GOSSIP, CONSENSUS_STEP, ORDER, REPLICAS),
                    "gossip { type = top-k, ratio = 0.25 }",
                    r -> choco(r, StepSize.constant(0))),
            entry(
                    DPsgd.class,
                    "d-psgd",
                    "SGD without a server, with exact gossip",
                    "Lian et al. 2017, arXiv:1705.09056 (combine-then-adapt)",
                    List.of(STEP, PSGD_ORDER),
                    "step = 0.1",
                    r -> new DPsgd(r.starts(), r.givenSteps(), r.get(PSGD_ORDER), r.graphChanges())),
            entry(
                    DcdPsgd.class,
                    "dcd-psgd",
                    "gossip of compressed model differences; diverges under strong compression",
                    "Tang et al. 2018, arXiv:1803.06443, algorithm 1",
                    List.of(STEP, GOSSIP),
                    "step = 0.1, gossip { type = qsgd, levels = 16 }",
                    r -> new DcdPsgd(r.commonStart(), r.givenSteps(), r.unbiased(GOSSIP))),
            entry(
                    EcdPsgd.class,
                    "ecd-psgd",
                    "gossip of compressed extrapolations; diverges under strong compression",
                    "Tang et al. 2018, arXiv:1803.06443, algorithm 2",
                    List.of(STEP, GOSSIP),
                    "step = 0.02, gossip { type = qsgd, levels = 16 }",
                    r -> new EcdPsgd(r.commonStart(), r.givenSteps(), r.unbiased(GOSSIP))),
            entry(
                    DeepSqueeze.class,
                    "deep-squeeze",
                    "gossip of error-compensated models",
                    "Tang et al. 2019, arXiv:1907.07346, algorithm 1",
                    List.of(STEP, GOSSIP, CONSENSUS_STEP.defaulting(OptionalDouble.of(0.2))),
                    "step = 0.05, gossip { type = top-k, ratio = 0.25 }",
                    r -> new DeepSqueeze(r.starts(), r.givenSteps(), consensusStep(r), r.contractive(GOSSIP))),
            entry(
                    Motef.class,
                    "beer",
                    "compressed gossip of models and tracked gradients; exact even if peers differ",
                    "Zhao et al. 2022, arXiv:2201.13320, algorithm 1",
                    List.of(STEP, GOSSIP, CONSENSUS_STEP),
                    "step = 0.05, gossip { type = top-k, ratio = 0.25 }",
                    r -> motef(r, 1)),
            entry(
                    Motef.class,
                    "motef",
                    "beer with momentum, for mini-batches",
                    "Islamov, Gao, Stich 2024, arXiv:2405.20114",
                    List.of(STEP, GOSSIP, CONSENSUS_STEP, MOMENTUM_RATE),
                    "step = 0.05, gossip { type = top-k, ratio = 0.25 }",
                    r -> motef(r, r.get(MOMENTUM_RATE))),
            entry(
                    AllReduce.class,
                    "all-reduce",
                    "exact mean of all gradients in every tick; needs the complete graph",
                    "baseline",
                    List.of(STEP),
                    "step = 0.1",
                    GossipMethods::allReduce));

    private GossipMethods() {}

    /** Without the keys of a gradient step, this is CHOCO-Gossip. */
    private static Method choco(Recipe r, StepSize gamma) {
        GossipMethod method = new ChocoSgd(
                r.starts(),
                gamma,
                consensusStep(r),
                r.contractive(GOSSIP),
                r.get(ORDER),
                r.momentum(),
                r.resolved().has(NESTEROV) && r.nesterov(),
                r.resolved().getOr(WEIGHT_DECAY, 0.0));
        return r.get(REPLICAS) == MethodKeys.Replicas.THREE_VECTORS ? new SummedGossip(method) : method;
    }

    private static Method inFragments(Recipe r) {
        if (!r.exchange().hasLoop()) {
            throw r.refuse("with fragments needs a script with a training loop; this one serves its model");
        }
        Stream shown =
                Stream.edge("xHat", r.dimension(), Fold.add(1), r.exchange().inFragments(GOSSIP, Stream.Way.EDGE));
        return new FragmentChoco(
                r.practicalConsensusStep(),
                r.exchange().roundsModel() ? shown.inFloat32(true) : shown,
                r.exchange().peerRule(),
                r.isAutomatic());
    }

    /** With fragments the script's optimizer takes the steps, and some keys have only one value. */
    static void checkFragments(Experiment experiment) {
        Settings method = experiment.method().settings();
        require(method, ORDER, ChocoSgd.Order.COMPRESS_FIRST);
        require(method, STEP, StepConfig.constant(1));
        require(method, MOMENTUM, 0.0);
        require(method, NESTEROV, false);
        require(method, WEIGHT_DECAY, 0.0);
        require(method, REPLICAS, MethodKeys.Replicas.PER_NEIGHBOUR);
        require(
                experiment.settings().get(ExperimentKeys.MEMBERSHIP),
                ExperimentKeys.DIVIDED,
                CoordinatorNode.Divided.CONTINUE);
    }

    private static <T> void require(Settings section, Key<T> key, T value) {
        String allowed = key.kind().text(value);
        if (!key.kind().text(section.getOr(key, value)).equals(allowed)) {
            throw section.place(key).refuse("must be " + allowed + " for gossip in fragments");
        }
    }

    private static double consensusStep(Recipe r) {
        return r.number(
                CONSENSUS_STEP,
                "rho^2 alpha / (16 rho + rho^2 + 4 beta^2 + 2 rho beta^2 - 8 rho alpha)",
                () -> r.mixing().theoryConsensusStep(r.alpha(GOSSIP)));
    }

    private static Method motef(Recipe r, double momentumRate) {
        return new Motef(r.starts(), r.givenSteps(), consensusStep(r), momentumRate, r.contractive(GOSSIP));
    }

    private static Method allReduce(Recipe r) {
        r.requireComplete();
        return new AllReduce(r.n(), r.commonStart(), r.givenSteps());
    }
}
