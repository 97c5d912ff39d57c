package laconic.simulator;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.DoublePredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.Identity;
import laconic.compress.Senders;
import laconic.compress.Wire;
import laconic.compress.coding.Chunks;
import laconic.experiment.Experiment;
import laconic.experiment.trial.WorkerStorage;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.Aggregation;
import laconic.method.DoubleSqueeze;
import laconic.method.FragmentChoco;
import laconic.method.Optimiser;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.method.topology.Graph;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.method.topology.RandomMatching;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.NodeFuture;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.RetryBounds;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.node.WorkerDisk;
import laconic.node.evaluation.AsyncEvaluator;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.event.SiteTable;
import laconic.node.event.Tally;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.node.gossip.LoopPeerNode;
import laconic.node.slice.SliceLayout;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedHubNode;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.replica.Fold;
import laconic.script.choice.Calibration;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.ServerRule;
import laconic.script.choice.SettingsSchedule;
import laconic.script.choice.UplinkFactors;
import laconic.script.hub.LoopHub;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;
import laconic.script.worker.Loop;
import laconic.script.worker.LoopNode;
import laconic.store.OpenFile;

/**
 * One seeded run of the main job in the simulator: the real nodes, slices, dealer and chooser, with a {@link StandInLoop} for each script. The
 * server adds the updates without compression, so that the final model shows every step.
 */
final class MainJob {

    private static final long SECOND = 1_000_000_000L;
    private static final long RETRY_NANOS = SECOND / 2;
    private static final long LIMIT_NANOS = 500 * SECOND;
    private static final int NOTICE_SECONDS = 15;

    /** A machine that the cluster has removed learns of that so long after its link is back. */
    private static final int UNAWARE_SECONDS = 15;

    private static final int UNSPREAD_MAX = 4;
    private static final int LEAD_MAX = 16;
    private static final int RANGE = 600;
    private static final Timer SCRIPT = new Timer(Timer.Cause.CALL, -1);

    /** What happens to the machines. Messages may be lost, repeated and reordered in each case. */
    private enum Fate {
        NOTHING,
        /** A machine is told to leave, and may come back. */
        DEPARTURE,
        /** The first machine asks for a checkpoint, or each machine writes one at once. Then all stop, and are started again. */
        STOP,
        KILLS,
        /** The first machine is killed, or another one is cut off for a while. */
        OUTAGE,
        /** The cluster removes a machine during an outage. That machine's messages then arrive again, until it starts anew. */
        REMOVAL,
        /** A machine is silent from shortly before the last step, and the cluster does not remove it. */
        SILENCE
    }

    final int n;
    final int steps;
    final long[] stepNanos;
    final SliceLayout layout;
    MeasuredLinks links = MeasuredLinks.UNKNOWN;
    int boards;
    boolean hasEqualSteps;

    /** With equal steps, the most by which one worker has been ahead of another. */
    long lead;

    /** Null for common data. */
    final SiteChecks sites;

    final Map<Integer, StandInLoop.Saved> saved = new HashMap<>();

    /** By round, the numbers of fragments that the machines have used. */
    final TreeMap<Long, Set<Integer>> fragments = new TreeMap<>();

    long wantedCheckpoint = -1;

    /** Null with a server. */
    Mixing graph;

    private final boolean firstTrains;
    private final SplittableRandom random;
    private final Fate fate;
    private final int victim;
    private final double at;
    private final String text;
    private final Experiment experiment;
    private final Plan plan;
    private final WorkerStorage disks = WorkerStorage.inMemory();
    private final List<StandInLoop> loops = new ArrayList<>();
    private final List<Object> told = new ArrayList<>();
    private final Map<StandInLoop, Long> begunAt = new HashMap<>();
    private final TreeMap<Long, double[]> checkpoints = new TreeMap<>();
    private Senders senders = Senders.ALL;
    private Report.ModelFile modelAtStop;
    private long keptAtOnce = Long.MAX_VALUE;
    private long now;

    /** How long the victim is silent, or is cut off before the cluster removes it; 0 for any other fate. */
    private final double outageSeconds;

    MainJob(long seed) {
        this(seed, false);
    }

    MainJob(long seed, boolean hasOwnData) {
        this(seed, hasOwnData, true);
    }

    /** @param firstTrains false if the hub has a machine of its own */
    MainJob(long seed, boolean hasOwnData, boolean firstTrains) {
        this(seed, hasOwnData, firstTrains, Fate.values()[(int) (seed % Fate.REMOVAL.ordinal())], 0);
    }

    static MainJob withRemoval(long seed, boolean hasOwnData, double outageSeconds) {
        return new MainJob(seed, hasOwnData, true, Fate.REMOVAL, outageSeconds);
    }

    static MainJob withSilenceAtEnd(long seed, double seconds) {
        return new MainJob(seed, false, true, Fate.SILENCE, seconds);
    }

    private MainJob(long seed, boolean hasOwnData, boolean firstTrains, Fate fate, double outageSeconds) {
        this.firstTrains = firstTrains;
        this.outageSeconds = outageSeconds;
        random = new SplittableRandom(seed);
        this.fate = fate;
        n = random.nextInt(2, 5);
        steps = 2 * random.nextInt(60, 200);
        stepNanos = random.longs(n, SECOND / 10, SECOND / 2).toArray();
        victim = random.nextInt(firstTrains ? 1 : 0, n);
        sites = hasOwnData ? new SiteChecks(n, steps, random) : null;
        double seconds = hasOwnData
                ? sites.seconds(stepNanos)
                : steps
                        / Arrays.stream(stepNanos)
                                .mapToDouble(each -> 1e9 / each)
                                .sum();
        at = fate == Fate.SILENCE ? seconds - 1 : 1 + random.nextDouble(seconds + 3);
        int[] shares = IntStream.range(0, n)
                .map(worker -> worker == 0 || !firstTrains || random.nextInt(3) == 0 ? 1 : 0)
                .toArray();
        text = String.format(
                Locale.ROOT,
                """
                seed = %d, workers = %d, slice-shares = %s, participation { lost = leave, quorum = 0.25 }
                problem { type = least-squares, data { type = synthetic, rows = 8, features = 8 } }, method.type = double-squeeze, stop.rounds = 1
                network { compute = 0s, latency = %dms, up = %d kbit, down = 10000 kbit }
                faults { %s%s }""",
                seed,
                n,
                Arrays.toString(shares),
                random.nextInt(1, 60),
                random.nextInt(1000, 10_000),
                random.nextBoolean() ? "" : "loss = 0.02, duplicate = 0.05, reorder = 0.05, ",
                faults());
        experiment = Experiment.parse(text, "the main job", Path.of(""), List.of());
        layout = experiment.sliceLayout();
        plan = new Plan(
                n, new SeededRandomness(seed, n), Wire.FLOAT32, RetryBounds.fixed(RETRY_NANOS), Plan.Lost.LEAVE);
    }

    /** The machines believe in this rate, whatever their network carries. */
    MainJob withMeasuredRate(double bitsPerSecond) {
        links = new MeasuredLinks(bitsPerSecond, bitsPerSecond, bitsPerSecond, 0.1);
        return this;
    }

    /** The scripts lack {@code pace="own"}. */
    MainJob withEqualSteps() {
        hasEqualSteps = true;
        return this;
    }

    long reachedStep() {
        return loops.stream().mapToLong(each -> each.position).max().orElseThrow();
    }

    boolean hasSilence() {
        return fate == Fate.SILENCE;
    }

    MainJob withParticipation(double share) {
        senders = Senders.of(share, n);
        return this;
    }

    /** The peers send two signs an entry. Gossip keeps their mean, so n times the final model still shows every step. */
    MainJob withGossip() {
        graph = experiment.seed() % 7 == 0
                ? new RandomMatching(n, plan.randomness())
                : MixingMatrix.metropolis(Graph.ring(n));
        return this;
    }

    Fragments gossipFragments(RoundSettings settings) {
        return new Fragments(new int[] {0, StandInLoop.DIMENSION}, settings::fragments);
    }

    private FragmentChoco choco(RoundSettings settings) {
        Compressor signs =
                gossipFragments(settings).compressor(Span.all(StandInLoop.DIMENSION), round -> new BlockSigns(2, true));
        return new FragmentChoco(
                FragmentChoco.practicalStep(graph),
                laconic.replica.Stream.edge("xHat", new double[StandInLoop.DIMENSION], Fold.add(1), signs)
                        .inFloat32(true));
    }

    private Node peer(StandInLoop loop, long process) {
        LoopPeerNode peer = new LoopPeerNode(choco(loop.settings), plan, graph, loop.worker, loop, process);
        peer.storeOn(disks.disks().apply(loop.worker), 20);
        return peer;
    }

    private String faults() {
        Stream<String> first = firstTrains ? Stream.of("server", "worker-0") : Stream.of("server");
        Stream<String> others = IntStream.range(firstTrains ? 1 : 0, n).mapToObj(worker -> "worker-" + worker);
        if (fate == Fate.OUTAGE && random.nextBoolean()) {
            return "partition = [{ nodes = [worker-" + victim + "], " + times(at, true) + " }]";
        }
        Stream<String> crashes =
                switch (fate) {
                    case NOTHING, SILENCE -> Stream.empty();
                    case DEPARTURE ->
                        Stream.of("worker-" + victim + ", " + times(at + NOTICE_SECONDS, random.nextBoolean()));
                    case STOP -> Stream.concat(first, others).map(node -> node + ", " + times(at + 6, true));
                    case KILLS ->
                        others.limit(Math.max(1, victim))
                                .map(node -> node + ", " + times(at + random.nextDouble(2), random.nextInt(4) > 0));
                    case OUTAGE -> first.map(node -> node + ", " + times(at, true));
                    case REMOVAL -> Stream.of("worker-" + victim + ", " + times(restartSeconds(), true));
                };
        String kind = fate == Fate.SILENCE ? "pause = [{ node = worker-%d" : "partition = [{ nodes = [worker-%d]";
        String outage = (kind + ", at = %dms, back = %dms }], ")
                .formatted(victim, (long) (1000 * at), (long) (1000 * (at + outageSeconds)));
        return (outageSeconds > 0 ? outage : "") + "crash = "
                + crashes.map(each -> "{ node = " + each + " }").toList();
    }

    private double restartSeconds() {
        return at + outageSeconds + UNAWARE_SECONDS;
    }

    private String times(double seconds, boolean returns) {
        long millis = (long) (1000 * seconds);
        return "at = " + millis + "ms" + (returns ? ", back = " + (millis + random.nextInt(200, 8000)) + "ms" : "");
    }

    private ServerMethod method(RoundSettings settings, int[] bounds, Span span) {
        Aggregation sum = (ends, up) -> (t, responders) -> (v, rate) -> Arrays.stream(responders.workers())
                .forEach(i -> ends.up(up, i).newest().addTo(v, rate));
        Compressor up = new Fragments(bounds, settings::fragments, round -> 1, senders)
                .compressor(span, round -> new Identity());
        Compressor down = new Fragments(bounds, round -> 1).compressor(span, round -> new Identity());
        return new DoubleSqueeze(n, new double[span.length()], new Optimiser.Sgd(t -> 1, 0, false), up, down)
                .with(DoubleSqueeze.Residual.IN_LOOP)
                .with(sum)
                .inFloat32()
                .withPackedResidual();
    }

    /** With every fourth seed the model has ranges, as a large one does. */
    private SliceSetup setup(RoundSettings settings) {
        int[] bounds = layout.bounds(StandInLoop.DIMENSION);
        List<ServerMethod> methods = new ArrayList<>();
        for (int s = 0; s < layout.count(); s++) {
            Span slice = new Span(bounds[s], bounds[s + 1]);
            List<ServerMethod> ranges = IntStream.iterate(slice.from(), at -> at < slice.to(), at -> at + RANGE)
                    .mapToObj(at -> method(settings, bounds, new Span(at, at + RANGE).and(slice)))
                    .toList();
            methods.add(experiment.seed() % 4 != 1 ? method(settings, bounds, slice) : new RangedMethod(ranges));
        }
        return new SliceSetup(
                new Slices(methods, layout, bounds, n),
                plan,
                slice -> plan,
                experiment.participation().of(n, plan.randomness()),
                Stop.DEFAULT_ROUND_LIMIT,
                Stop.DEFAULT_ROUND_LIMIT,
                20,
                false,
                true,
                1);
    }

    private Node hub(long process) {
        Supplier<Chunks.Spool> spools = OpenFile::temporary;
        Schedule schedule = new Schedule(
                null,
                Stop.DEFAULT_ROUND_LIMIT,
                Double.NaN,
                Stop.after(Stop.DEFAULT_ROUND_LIMIT),
                new Durable.Policy(Durable.Mode.STRICT, 20),
                ModelRetention.NOTHING,
                new RemoteEvaluation(false, RemoteEvaluation.Files.KEPT, false, spools, () -> false, false));
        RoundSettings settings = new SettingsSchedule(layout, StandInLoop.DIMENSION, UplinkFactors.NONE, true);
        Node rounds = graph == null
                ? new SlicedHubNode(setup(settings), schedule, new double[0])
                : new LoopCoordinatorNode(plan, schedule, choco(settings), graph);
        Calibration calibration =
                new Calibration(ServerRule.SPLIT, layout, StandInLoop.DIMENSION, UplinkFactors.NONE, process);
        return new Machine(
                new LoopHub(rounds, plan, 1, process, false, calibration, spools), null, !firstTrains && now == 0);
    }

    private Node worker(int number, long process, boolean returning) {
        StandInLoop loop = new StandInLoop(this, number, process);
        loops.add(loop);
        begunAt.put(loop, fragments.isEmpty() ? 0 : fragments.lastKey());
        Node rounds = graph != null
                ? peer(loop, returning ? process : Epoch.FIRST)
                : new SlicedNode(
                        setup(loop.settings),
                        number,
                        loop,
                        process,
                        returning,
                        disks.disks().apply(number));
        Node node = new EvaluatingNode(
                rounds,
                (request, held) -> new Evaluation(
                        request.round(),
                        held == null
                                ? StateVector.of(request.x()).copy()
                                : held.whole().clone()),
                plan);
        BiFunction<Node, RemoteCalls, Loop> connect = (whole, calls) -> {
            loop.peers().connect(calls);
            return loop;
        };
        return new Machine(
                new LoopNode(node, plan, number, process, returning, graph == null, Chunks::inMemory, connect),
                loop,
                !returning);
    }

    private record Evaluation(long round, double[] model) implements AsyncEvaluator.Pending {
        @Override
        public Message answer() {
            return new Message.EvaluationResult(round, new Evaluator.Evaluation(0, 0, Double.NaN), new byte[0]);
        }

        @Override
        public AsyncEvaluator.Pending chunk(int index) {
            return () -> new Message.FileChunk(round, 0, 1, Chunks.Chunk.of(file(model)));
        }
    }

    static byte[] file(double[] model) {
        ByteBuffer file = ByteBuffer.allocate(Double.BYTES * model.length);
        file.asDoubleBuffer().put(model);
        return file.array();
    }

    void onCheckpoint(long round, Ranges model) {
        checkpoints.put(round, model.whole().clone());
    }

    /** Runs a node's script beside the node, and gives alarms and futures their effect in virtual time. */
    private final class Machine extends NodeWrapper {
        private final StandInLoop loop;
        private boolean getsSignal;

        Machine(Node node, StandInLoop loop, boolean getsSignal) {
            super(node);
            this.loop = loop;
            this.getsSignal = getsSignal;
        }

        @Override
        protected void on(Outbox out, Runnable event) {
            now = out.nanos();
            require(now < LIMIT_NANOS, "the run does not end");
            if (loop != null) {
                loop.now = now;
            }
            if (loop == null || !loop.isGone) {
                super.on(out, event);
            }
        }

        @Override
        public void onStart(Outbox out) {
            super.onStart(out);
            out.wakeAfter(loop == null && getsSignal ? (long) (at * SECOND) : 0, SCRIPT);
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            if (timer.equals(SCRIPT) && loop != null) {
                on(out, this::runScript);
            } else if (timer.equals(SCRIPT) && getsSignal && fate == Fate.STOP && node instanceof LoopHub hub) {
                on(out, () -> hub.checkpointAll()
                        .thenCompose(said -> hub.newestModel())
                        .thenAccept(file -> modelAtStop = file));
            }
            super.onTimer(timer, out);
        }

        @Override
        public void onPeers(BitSet reachable, Outbox out) {
            BitSet members = (BitSet) reachable.clone();
            if (fate == Fate.REMOVAL && out.nanos() > at * SECOND && out.nanos() < restartSeconds() * SECOND) {
                members.clear(victim);
            }
            super.onPeers(members, out);
        }

        private void runScript() {
            if (getsSignal && now >= at * SECOND) {
                getsSignal = false;
                loop.isDeparting = fate == Fate.DEPARTURE && loop.worker == victim;
                if (fate == Fate.STOP && experiment.seed() % 3 == 0) {
                    stopAtOnce();
                    return;
                }
                if (fate == Fate.STOP && loop.worker == 0 && firstTrains) {
                    wantedCheckpoint = loop.round + 2;
                    loop.peers().all(new LoopRequest.Checkpoint(wantedCheckpoint));
                }
            }
            long busyBefore = loop.busyUntil;
            loop.proceed();
            lead = Math.max(lead, reachedStep() - loop.position);
            // The worker's hand may last for some seconds.
            boolean isRemoved =
                    fate == Fate.REMOVAL && loop == loops.get(victim) && now > (at + outageSeconds + 4) * SECOND;
            require(!isRemoved || loop.busyUntil == busyBefore, "a removed worker is dealt steps");
            wakeAfter(SECOND / 20, SCRIPT);
        }

        /** @param ofRound null if the slices hold different rounds */
        private void requireExportable(Ranges kept, Ranges ofRound) {
            require(
                    kept != null
                            && kept.length() == StandInLoop.DIMENSION
                            && (ofRound == null || kept.digest(0) == ofRound.digest(0)),
                    "worker " + loop.worker + " cannot export the model that it has kept");
        }

        /** The machines, and the slices of one machine, may then hold different rounds. */
        private void stopAtOnce() {
            try {
                long round = node.keepNewestModel();
                require(round >= loop.round || loop.hasExited, "worker " + loop.worker + " drops its newest model");
                keptAtOnce = Math.min(keptAtOnce, round);
                if (round > 0 && NodeWrapper.find(node, LoopPeerNode.class) == null) {
                    requireExportable(node.keptModel(), node.heldModel(round));
                }
                if (round > 0) {
                    loop.saveState(round);
                }
                loop.isGone = true;
            } catch (WorkerDisk.Failure e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public Runnable alarm(Timer timer) {
            return () -> wakeAfter(0, timer);
        }

        @Override
        public void wakeWhenDone(NodeFuture future, Timer timer) {
            future.whenDone(alarm(timer));
        }
    }

    private <T> List<T> told(Class<T> kind) {
        return told.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private <T> T last(Class<T> kind) {
        return told(kind).stream().reduce((a, b) -> b).orElseThrow();
    }

    /** Runs the job. Null if all is well. */
    String violation() {
        NodeFactory nodes =
                (number, process, returning, watch) -> number == n ? hub(process) : worker(number, process, returning);
        try {
            new Simulator(
                            n,
                            experiment.network(),
                            experiment.faults(),
                            experiment.seed(),
                            nodes,
                            report -> told.add(report instanceof Report.Script it ? it.event() : report))
                    .run();
            Report.Finished end = told(Report.Finished.class).get(0);
            if (sites != null && end.hasFailed()) {
                checkKeptModel(end);
                return null;
            }
            require(end.cause() == Report.Finished.Cause.TRAINED, "the run has " + end.ending());
            Report.ModelFile file = last(Report.ModelFile.class);
            checkEnd(file);
            if (graph != null) {
                checkGossip(file.numbers());
            } else if (hasEqualSteps) {
                checkEqualSteps(file.numbers());
            } else if (sites == null) {
                checkSteps(file.numbers());
            } else {
                checkSites(file.numbers());
            }
            checkFate(file.round());
            return null;
        } catch (RuntimeException | AssertionError e) {
            return fate + ": " + e;
        }
    }

    /** Whether a hub without a worker has fetched a model at a stop that is no older than the requested checkpoint. */
    boolean hasModelOfStop() {
        return modelAtStop != null && wantedCheckpoint > 0 && modelAtStop.round() >= wantedCheckpoint;
    }

    private void checkEnd(Report.ModelFile file) {
        boolean isMissed = !told(RunEvent.Warning.class).isEmpty()
                || !told(Report.Finished.class).get(0).absent().isEmpty();
        for (StandInLoop loop : loops) {
            boolean isThere = now - loop.now < SECOND / 10 && !loop.isGone && loop.hasTrained();
            if (loop.finalModel != null || isThere && !(isMissed && (fate == Fate.OUTAGE || fate == Fate.REMOVAL))) {
                require(
                        Arrays.equals(loop.finalModel, file.numbers()),
                        "worker " + loop.worker + " lacks the final model");
            }
            if (isThere && loop.finalModel != null) {
                require(loop.hasExited, "the script of worker " + loop.worker + " still runs");
                require(
                        !loop.owesLastState || loop.lastState == file.round(),
                        "worker " + loop.worker + " has no last checkpoint");
            }
        }
        require(!told(Tally.class).isEmpty(), "the steps are not counted");
    }

    private long stepsWith(double[] model, int count, DoublePredicate times) {
        return IntStream.range(0, count)
                .filter(step -> times.test(model[StandInLoop.coordinate(step)]))
                .count();
    }

    /** A lost slice takes its last round along, and says so. */
    private void checkSteps(double[] model) {
        long missing = stepsWith(model, steps, times -> times < 1);
        long reported = told(RunEvent.Batches.class).stream()
                .filter(RunEvent.Batches::areMissed)
                .mapToLong(RunEvent.Batches::more)
                .sum();
        require(
                missing <= reported || !told(RunEvent.SliceLost.class).isEmpty(),
                missing + " steps are missing, and " + reported + " are reported");
        // The steps of a worker whose notes are lost may be dealt again.
        if ((fate == Fate.NOTHING || fate == Fate.DEPARTURE)
                && experiment.faults().odds().none()) {
            require(
                    stepsWith(model, steps, times -> times == 1) == steps,
                    "without a failure, not each step is trained once");
            require(
                    told(RunEvent.Trouble.class).stream()
                            .allMatch(each -> fate == Fate.DEPARTURE && each instanceof RunEvent.Warning),
                    "without a failure: " + told(RunEvent.Trouble.class));
        }
    }

    /** Nobody repeats the steps of a lost worker. */
    private void checkEqualSteps(double[] model) {
        require(stepsWith(model, steps, times -> times > n) == 0, "a worker has trained a step twice");
        if (fate == Fate.NOTHING) {
            require(stepsWith(model, steps, times -> times == n) == steps, "not every worker has trained every step");
            require(lead <= LEAD_MAX, "a worker is " + lead + " steps ahead");
            require(told(RunEvent.Trouble.class).isEmpty(), "without a failure: " + told(RunEvent.Trouble.class));
        }
    }

    /** A lost peer takes along the part of its last steps that had not spread yet. */
    private void checkGossip(double[] mean) {
        if (fate == Fate.NOTHING && experiment.faults().odds().none()) {
            require(
                    stepsWith(mean, steps, share -> Math.abs(n * share - 1) < 1e-4) == steps,
                    "the mean does not have each step once");
            require(
                    told(RunEvent.Trouble.class).stream()
                            .allMatch(each -> each.text().contains("do not agree")),
                    "without a failure: " + told(RunEvent.Trouble.class));
        }
        long missing = stepsWith(mean, steps, share -> n * share < 0.1);
        require(missing <= UNSPREAD_MAX * n || sites != null, missing + " steps are missing");
    }

    private void checkSites(double[] model) {
        if (fate == Fate.NOTHING) {
            sites.checkUndisturbed(model, last(SiteTable.class));
            require(told(RunEvent.Trouble.class).isEmpty(), "without a failure: " + told(RunEvent.Trouble.class));
        }
        if (told(RunEvent.SliceLost.class).isEmpty()) {
            long lost = told(RunEvent.Untrained.class).stream()
                    .mapToLong(RunEvent.Untrained::lost)
                    .sum();
            sites.checkCounts(model, last(SiteTable.class), lost);
        }
        sites.checkAllTookPart(model, "the final model");
    }

    private void checkKeptModel(Report.Finished end) {
        require(
                fate != Fate.NOTHING && sites.needsAll && end.reason().contains("all sites took part"),
                "the run has " + end.ending());
        sites.checkAllTookPart(asCounts(last(Report.ModelFile.class).numbers()), "the kept model");
        sites.checkAllTookPart(asCounts(checkpoints.lastEntry().getValue()), "the newest checkpoint");
    }

    /** A peer has only its share of each step. */
    private double[] asCounts(double[] model) {
        return graph == null
                ? model
                : Arrays.stream(model).map(share -> n * share < 0.1 ? 0 : 1).toArray();
    }

    private void checkFate(long rounds) {
        if (fate == Fate.NOTHING) {
            require(
                    loops.stream().allMatch(each -> each.metInRound == loops.get(0).metInRound),
                    "the workers meet in different rounds");
            require(
                    stepsWith(asCounts(loops.get(0).atMeeting), steps / 2, times -> times >= 1) == steps / 2,
                    "the meeting lacks steps");
            require(
                    loops.stream().allMatch(each -> Arrays.equals(each.atMeeting, loops.get(0).atMeeting)),
                    "the workers have different models at the meeting");
            require(rounds < 60 || !told(RunEvent.Chosen.class).isEmpty(), "no settings are chosen");
            require(
                    fragments.values().stream().filter(each -> each.size() > 1).count() <= rounds / 4,
                    "the machines have different settings");
        } else if (fate == Fate.SILENCE) {
            require(loops.get(victim).finalModel != null, "the silent worker lacks the final model");
        } else if (fate == Fate.DEPARTURE && now > (at + NOTICE_SECONDS) * SECOND) {
            require(loops.get(victim).isGone, "the departure takes too long");
        } else if (keptAtOnce != Long.MAX_VALUE) {
            require(
                    told(RunEvent.WentBack.class).stream().allMatch(each -> Math.max(0, each.round()) >= keptAtOnce),
                    "the stop has cost rounds");
        } else if (fate == Fate.STOP && loops.get(0).round > wantedCheckpoint + 3 && wantedCheckpoint > 0) {
            require(
                    told(Report.Checkpointed.class).stream().anyMatch(each -> each.round() >= wantedCheckpoint),
                    "the hub knows no last checkpoint");
            require(
                    told(RunEvent.WentBack.class).stream().allMatch(each -> each.round() >= wantedCheckpoint),
                    "the stop has cost rounds");
        }
        for (StandInLoop loop : loops.subList(n, loops.size())) {
            require(loop.hasTrained() || rounds - begunAt.get(loop) < 60, "worker " + loop.worker + " does not return");
        }
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }

    @Override
    public String toString() {
        return text + "\n" + told(RunEvent.Trouble.class);
    }
}
