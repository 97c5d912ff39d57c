package laconic.simulator;

import static laconic.experiment.FaultsConfig.SERVER;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Norm;
import laconic.compress.Qsgd;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.experiment.FaultsConfig;
import laconic.experiment.FaultsConfig.Crash;
import laconic.experiment.FaultsConfig.Partition;
import laconic.experiment.FaultsConfig.Way;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import laconic.method.ChocoSgd;
import laconic.method.DPsgd;
import laconic.method.GossipMethod;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.method.topology.RandomGraph;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.LateGradients;
import laconic.node.Odds;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.RoundGradients;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.AsynchronousPeerNode;

/**
 * Simulates one seeded asynchronous CHOCO-SGD or D-PSGD run on a random graph with stragglers, message faults, crashes and partitions. At
 * the end both peers must have applied each flow, except the last before a crash. The models must equal a plain loop over the exchange log
 * bit for bit, and the change of their sum must be accounted for.
 */
final class ExchangeSwarm {

    private static final long MILLI = 1_000_000L;
    private static final double GAMMA = 0.05;
    private static final double CONSENSUS_STEP = 0.2;
    private static final double ROUNDING = 1e-12;

    final List<Report.Incident> incidents = new ArrayList<>();
    final List<Row> rows = new ArrayList<>();
    long exchanges;
    int crashed;
    int oneEnded;
    private final SplittableRandom random;
    private final long seed;
    private final int n;
    private final int lagMax;
    private final boolean late;
    private final boolean losing;
    /** Whether peers measure the model, and not the coordinator. */
    private final boolean peersEvaluate;

    private int partitionCount;
    private final Quadratics problem;
    private final AsynchronousPeerNode[] peers;
    private Report.Finished finished;
    private Simulator simulator;

    ExchangeSwarm(long seed) {
        this.seed = seed;
        random = new SplittableRandom(SeededRandomness.mix(seed + 77));
        n = 2 + random.nextInt(8);
        lagMax = 1 + random.nextInt(random.nextBoolean() ? 3 : 40);
        late = LateGradients.drawn(seed);
        losing = seed % 2 == 0;
        peersEvaluate = Math.floorMod(SeededRandomness.mix(seed + 5), 3) == 0;
        problem = new Quadratics(n, 6, 0.1, seed);
        peers = new AsynchronousPeerNode[n];
    }

    static String violation(long seed) {
        return new ExchangeSwarm(seed).violation();
    }

    /** The first thing that is wrong, or null. */
    String violation() {
        try {
            Graph graph = graph();
            boolean exact = random.nextInt(4) == 0;
            Compressor compressor =
                    exact ? new Identity() : random.nextBoolean() ? new TopK(Size.count(2)) : new Qsgd(4, Norm.L2);
            boolean mixFirst = !exact && random.nextBoolean();
            boolean faults = random.nextInt(4) > 0;
            GossipMethod method = exact ? dPsgd() : choco(compressor, mixFirst);
            ExchangeLog log = run(graph, method, network(faults), faults);
            if (finished == null || finished.outcome() != Report.Outcome.STOPPED) {
                return "the run ended with " + finished;
            }
            PlainExchanges plain = new PlainExchanges(
                            new PlainMethods(problem, 1, seed),
                            graph,
                            GAMMA,
                            exact ? 1 : CONSENSUS_STEP,
                            compressor,
                            mixFirst)
                    .replay(log.events);
            return verdict(log, plain, faults);
        } catch (AssertionError | RuntimeException e) {
            return e.toString();
        }
    }

    private String verdict(ExchangeLog log, PlainExchanges plain, boolean faults) {
        double[] mean = new double[problem.d];
        BitSet absent = new BitSet();
        finished.absent().forEach(each -> absent.set(each.node()));
        for (int i = 0; i < n; i++) {
            if (!Arrays.equals(plain.x[i], peers[i].model())) {
                return "peer " + i + "'s model is not that of the plain loop";
            }
            if (!absent.get(i)) {
                Vectors.add(plain.x[i], mean);
            }
        }
        Vectors.divide(mean, n - absent.cardinality());
        if (!Arrays.equals(mean, finished.model())) {
            return "the run's model is not the mean of those that its peers have at the end";
        }
        for (List<Long> flow : plain.oneEnded()) {
            int i = flow.get(0).intValue();
            int j = flow.get(1).intValue();
            long epoch = flow.get(2) >>> Integer.SIZE;
            if (!absent.get(i) && !absent.get(j) && epoch == peers[i].epochOf(j)) {
                return "one end only has taken the flow " + flow;
            }
            oneEnded++;
        }
        if (oneEnded > (crashed + absent.cardinality()) * n) {
            return oneEnded + " flows were taken at one end only, after " + crashed + " crashes";
        }
        if (crashed + partitionCount > 0) {
            return incidents.stream()
                    .filter(incident -> incident.kind() == Report.Incident.Kind.UNDECODABLE)
                    .map(Report.Incident::toString)
                    .findFirst()
                    .orElseGet(() -> sum(plain));
        }
        long lag = log.events.stream().mapToLong(ExchangeLog.Event::lag).max().orElse(0);
        int reportedLag = rows.get(rows.size() - 1).stalenessMax();
        if (lag > lagMax || reportedLag > lagMax || reportedLag < lag) {
            return "a lag of " + lag + ", reported " + reportedLag + ", where " + lagMax + " is allowed";
        }
        if (!faults && (!incidents.isEmpty() || rows.get(rows.size() - 1).resyncBits() > 0)) {
            return "a repair without a fault: " + incidents;
        }
        if (incidents.stream().anyMatch(incident -> incident.kind() != Report.Incident.Kind.ASKED_AGAIN)) {
            return incidents.toString();
        }
        exchanges = log.events.stream().filter(event -> event.other() >= 0).count();
        return sum(plain);
    }

    /** Σ_i x_i has moved by what is accounted for and by nothing else. */
    private String sum(PlainExchanges plain) {
        for (int j = 0; j < problem.d; j++) {
            CompensatedSum sum = new CompensatedSum();
            for (int i = 0; i < n; i++) {
                sum.add(plain.x[i][j]);
                sum.add(plain.mix[i][j]);
            }
            double moved = Math.abs(sum.value() - plain.accounted[j].value()) / plain.scale[j];
            if (moved > ROUNDING) {
                return "the sum of the models is " + sum.value() + ", accounted for is " + plain.accounted[j].value()
                        + ", off by " + moved;
            }
        }
        return null;
    }

    private double[][] starts() {
        double[][] starts = new double[n][];
        Arrays.fill(starts, problem.start());
        return starts;
    }

    private GossipMethod choco(Compressor compressor, boolean mixFirst) {
        ChocoSgd.Order order = mixFirst ? ChocoSgd.Order.MIX_FIRST : ChocoSgd.Order.COMPRESS_FIRST;
        return new ChocoSgd(starts(), t -> GAMMA, CONSENSUS_STEP, compressor, order, 0, false, 0);
    }

    private GossipMethod dPsgd() {
        return new DPsgd(starts(), t -> GAMMA, DPsgd.Order.ADAPT_THEN_COMBINE, false);
    }

    private ExchangeLog run(Graph graph, GossipMethod method, Network network, boolean faults) {
        long slowest = (long) (network.computeNanos() * network.stragglerSlowdown());
        long retry = faults ? (random.nextBoolean() ? 200 : 20) * MILLI : 4 * (slowest + 20 * MILLI);
        Plan plan = new Plan(n, new SeededRandomness(seed, n), Wire.FLOAT32, retry);
        ExchangeLog log = new ExchangeLog(method, n, i -> peers[i]);
        MixingMatrix mixing = MixingMatrix.metropolis(graph);
        Evaluator evaluator = at -> new Evaluator.Evaluation(problem.loss(at), Double.NaN, Double.NaN);
        Schedule schedule = Schedules.of(
                peersEvaluate ? null : evaluator,
                1 + random.nextInt(random.nextBoolean() ? 3 : 20),
                Double.NaN,
                Stop.after(60),
                new Durable.Policy(Durable.Mode.STRICT, 1));
        simulator = network.simulator(
                n,
                crashes(),
                partitions(),
                3000 * MILLI,
                new FaultsConfig.Disk(random.nextInt(3) * MILLI, 0.5),
                seed,
                (i, process, returning, watch) -> i == n
                        ? new AsynchronousCoordinatorNode(plan, schedule, method, mixing, starts())
                        : new EvaluatingNode(
                                peers[i] = new AsynchronousPeerNode(
                                        log,
                                        plan,
                                        mixing,
                                        lagMax,
                                        i,
                                        watch.apply(data(i)),
                                        returning ? process : Epoch.FIRST),
                                LateEvaluators.at(problem::loss),
                                plan),
                this::take);
        simulator.lateFutures(late ? 10 * MILLI : 0).giveUpAfter(60_000 * MILLI).run();
        return log;
    }

    /** In half of the runs, among the first rounds. */
    private List<Crash> crashes() {
        List<Crash> crashes = new ArrayList<>();
        for (int i = 0; losing && i < n; i++) {
            long at = 0;
            for (int k = random.nextInt(3); k > 0; k--) {
                at += (long) (random.nextDouble() * 300 * MILLI);
                long away = random.nextInt(3) == 0 ? 1 : (long) (random.nextDouble() * 2000 * MILLI);
                boolean never = k == 1 && i > 1 && random.nextInt(10) == 0;
                crashes.add(new Crash(i, at, never ? Long.MAX_VALUE : at + away));
                at += away + 1;
            }
        }
        crashed = crashes.size();
        if (losing && random.nextInt(3) == 0) {
            long at = (long) (random.nextDouble() * 600 * MILLI);
            crashes.add(new Crash(SERVER, at, at + 1 + (long) (random.nextDouble() * 1000 * MILLI)));
        }
        return crashes;
    }

    private List<Partition> partitions() {
        List<Partition> partitions = new ArrayList<>();
        for (int k = losing ? random.nextInt(3) : 0; k > 0; k--) {
            List<Integer> side = new ArrayList<>();
            for (int i = 0; i < n; i++) {
                if (random.nextInt(3) == 0) {
                    side.add(i);
                }
            }
            long at = (long) (random.nextDouble() * 300 * MILLI);
            Way way = Way.values()[random.nextInt(3)];
            partitions.add(new Partition(side, way, at, at + (long) (random.nextDouble() * 3000 * MILLI)));
        }
        partitionCount = partitions.size();
        return partitions;
    }

    private Gradients data(int i) {
        Gradients data = new RoundGradients((tick, at, into) -> {
            if (simulator.messages() > 300_000) {
                throw new IllegalStateException("messages multiply: " + simulator.messages());
            }
            problem.gradient(i, tick, at, into);
        });
        return late ? new LateGradients(data, i) : data;
    }

    private void take(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            rows.add(evaluated.row());
        } else if (report instanceof Report.Finished end) {
            finished = end;
        } else if (report instanceof Report.Incident incident) {
            incidents.add(incident);
            if (incidents.size() > 20_000) {
                throw new IllegalStateException("no progress, the last incident is " + incident);
            }
        }
    }

    private Graph graph() {
        return switch (random.nextInt(5)) {
            case 0 -> Graph.ring(n);
            case 1 -> Graph.chain(n);
            case 2 -> Graph.star(n);
            case 3 -> Graph.complete(n);
            default -> new RandomGraph.ErdosRenyi(0.5).draw(n, new SeededRandomness(seed, n));
        };
    }

    private Network network(boolean faults) {
        Network calm = new Network(
                random.nextInt(6) * MILLI,
                1e7,
                1e8,
                (1 + random.nextInt(5)) * MILLI,
                0.3,
                random.nextInt(1, 11),
                Odds.NONE);
        return faults ? calm.withFaults(random.nextInt(4) / 10.0, random.nextInt(4) / 10.0, 0.4) : calm;
    }
}
