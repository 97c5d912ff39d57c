package laconic.simulator.job;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import laconic.compress.Senders;
import laconic.experiment.Experiment;
import laconic.experiment.trial.WorkerStorage;
import laconic.math.Ranges;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.method.topology.RandomMatching;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.WorkerDisk;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.gossip.LoopPeerNode;
import laconic.script.hub.LoopHub;
import laconic.script.message.LoopRequest;
import laconic.simulator.Simulator;
import laconic.store.OpenFile;

/** One seeded run of the main job's {@link JobNodes} in the simulator, with one {@link Fate}. */
public final class MainJob {

    static final long SECOND = 1_000_000_000L;

    private static final int DIMENSION = 3001;
    private static final long LIMIT_NANOS = 500 * SECOND;

    final Scripts scripts;
    final Fate fate;

    /** The newest round when each script began. */
    final Map<StandInLoop, Long> begunAt = new HashMap<>();

    /** With equal steps, the most by which one worker has been ahead of another. */
    long lead;

    /** Null for none. */
    ScriptKills kills;

    long keptAtOnce = Long.MAX_VALUE;
    long now;

    private final int n;
    private final boolean firstTrains;
    private final String text;
    private final Experiment experiment;
    private final JobNodes nodes;
    private final WorkerStorage disks = WorkerStorage.inMemory();
    private final Map<Integer, StandInLoop.Saved> saved = new HashMap<>();
    private final List<Object> told = new ArrayList<>();
    private Report.ModelFile modelAtStop;

    public MainJob(long seed) {
        this(seed, false);
    }

    MainJob(long seed, boolean hasOwnData) {
        this(seed, hasOwnData, true);
    }

    /** @param firstTrains false if the hub has a machine of its own */
    MainJob(long seed, boolean hasOwnData, boolean firstTrains) {
        this(seed, hasOwnData, firstTrains, Fate.Kind.values()[(int) (seed % Fate.Kind.REMOVAL.ordinal())], 0);
    }

    static MainJob withRemoval(long seed, boolean hasOwnData, double outageSeconds) {
        return new MainJob(seed, hasOwnData, true, Fate.Kind.REMOVAL, outageSeconds);
    }

    static MainJob withSilenceAtEnd(long seed, double seconds) {
        return new MainJob(seed, false, true, Fate.Kind.SILENCE, seconds);
    }

    /** Machines die within three seconds after the last step was due, and most come back at about the run's end. */
    public static MainJob withKillsAtEnd(long seed) {
        return new MainJob(seed, false, true, Fate.Kind.KILLS, 0, true);
    }

    static MainJob withRestart(long seed, boolean hasOwnData) {
        MainJob job = new MainJob(seed, hasOwnData, true, Fate.Kind.RESTART, 0);
        job.kills = new ScriptKills(seed, job.scripts);
        job.scripts.linger = !hasOwnData;
        return job;
    }

    private MainJob(long seed, boolean hasOwnData, boolean firstTrains, Fate.Kind kind, double outageSeconds) {
        this(seed, hasOwnData, firstTrains, kind, outageSeconds, false);
    }

    private MainJob(
            long seed, boolean hasOwnData, boolean firstTrains, Fate.Kind kind, double outageSeconds, boolean isLate) {
        this.firstTrains = firstTrains;
        SplittableRandom random = new SplittableRandom(seed);
        n = random.nextInt(2, 5);
        int steps = 2 * (isLate ? random.nextInt(20, 40) : random.nextInt(60, 200));
        long[] stepNanos = random.longs(n, SECOND / 10, SECOND / 2).toArray();
        int victim = random.nextInt(firstTrains ? 1 : 0, n);
        SiteChecks sites = hasOwnData ? new SiteChecks(n, steps, random) : null;
        double seconds = Scripts.seconds(steps, stepNanos, sites);
        double at = kind == Fate.Kind.SILENCE ? seconds - 1 : 1 + random.nextDouble(seconds + 3);
        fate = new Fate(kind, victim, isLate ? seconds + random.nextDouble(3) : at, outageSeconds);
        int[] shares = IntStream.range(0, n)
                .map(worker -> worker == 0 || !firstTrains || random.nextInt(3) == 0 ? 1 : 0)
                .toArray();
        text = String.format(
                Locale.ROOT,
                """
                seed = %d, workers = %d, slice-shares = %s, slice-parts = %s, participation { lost = leave, quorum = 0.25 }
                problem { type = least-squares, data { type = synthetic, rows = 8, features = 8 } }, method.type = double-squeeze, stop.rounds = 1
                network { compute = 0s, latency = %dms, up = %d kbit, down = 10000 kbit }
                faults { %s%s }""",
                seed,
                n,
                Arrays.toString(shares),
                Scripts.parts(seed),
                random.nextInt(1, 60),
                random.nextInt(1000, 10_000),
                random.nextBoolean() ? "" : "loss = 0.02, duplicate = 0.05, reorder = 0.05, ",
                fate.faults(n, firstTrains, random));
        experiment = Experiment.parse(text, "the main job", Path.of(""), List.of());
        scripts = new Scripts(steps, DIMENSION, stepNanos, experiment.sliceLayout(), sites);
        scripts.alwaysOverlaps = Scripts.alwaysOverlaps(seed);
        scripts.isUndisturbed = fate.is(Fate.Kind.NOTHING);
        nodes = new JobNodes(experiment, scripts, 1);
    }

    /** The machines believe in this rate, whatever their network carries. */
    MainJob withMeasuredRate(double bitsPerSecond) {
        scripts.links = new MeasuredLinks(bitsPerSecond, bitsPerSecond, bitsPerSecond, 0.1);
        return this;
    }

    /** The scripts lack {@code pace="own"}. */
    MainJob withEqualSteps() {
        scripts.hasEqualSteps = true;
        return this;
    }

    MainJob withParticipation(double share) {
        scripts.senders = Senders.of(share, n);
        return this;
    }

    /** The peers send two signs an entry. Gossip keeps their mean, so n times the final model still shows every step. */
    MainJob withGossip() {
        scripts.graph = experiment.seed() % 7 == 0
                ? new RandomMatching(n, nodes.plan.randomness())
                : MixingMatrix.metropolis(Graph.ring(n));
        return this;
    }

    boolean hasReliableNetwork() {
        return experiment.faults().odds().none();
    }

    StandInLoop script(int worker, long process) {
        return new StandInLoop(scripts, worker, process, () -> saved.get(worker), state -> saved.put(worker, state));
    }

    private Node start(int number, long process, boolean returning) {
        if (number == n) {
            return new Machine(nodes.hub(process, OpenFile::temporary), null, !firstTrains && now == 0);
        }
        StandInLoop loop = script(number, process);
        begunAt.put(loop, scripts.fragments.isEmpty() ? 0 : scripts.fragments.lastKey());
        return new Machine(nodes.worker(loop, process, returning, disks.disks().apply(number)), loop, !returning);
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
            out.wakeAfter(loop == null && getsSignal ? (long) (fate.at() * SECOND) : 0, StandInLoop.TIMER);
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            if (timer.equals(StandInLoop.TIMER) && loop != null) {
                on(out, this::runScript);
            } else if (timer.equals(StandInLoop.TIMER)
                    && getsSignal
                    && fate.is(Fate.Kind.STOP)
                    && node instanceof LoopHub hub) {
                on(
                        out,
                        () -> hub.checkpointAll(false)
                                .thenCompose(said -> hub.newestModel())
                                .thenAccept(file -> modelAtStop = file));
            }
            super.onTimer(timer, out);
        }

        @Override
        public void onPeers(BitSet reachable, Outbox out) {
            BitSet members = (BitSet) reachable.clone();
            if (fate.is(Fate.Kind.REMOVAL)
                    && out.nanos() > fate.at() * SECOND
                    && out.nanos() < fate.restartSeconds() * SECOND) {
                members.clear(fate.victim());
            }
            super.onPeers(members, out);
        }

        private void runScript() {
            if (getsSignal && now >= fate.at() * SECOND) {
                getsSignal = false;
                loop.isDeparting = fate.is(Fate.Kind.DEPARTURE) && loop.worker == fate.victim();
                if (fate.is(Fate.Kind.STOP) && experiment.seed() % 3 == 0) {
                    stopAtOnce();
                    return;
                }
                if (fate.is(Fate.Kind.STOP) && loop.worker == 0 && firstTrains) {
                    scripts.wantedCheckpoint = loop.round + 2;
                    loop.peers().all(new LoopRequest.Checkpoint(scripts.wantedCheckpoint, false));
                }
            }
            long busyBefore = loop.busyUntil;
            loop.proceed();
            if (kills != null) {
                kills.follow(loop, loop.busyUntil != busyBefore, now);
            }
            lead = Math.max(lead, scripts.reachedStep() - loop.position);
            // The worker's hand may last for some seconds.
            boolean isRemoved = fate.is(Fate.Kind.REMOVAL)
                    && loop == scripts.loops.get(fate.victim())
                    && now > (fate.at() + fate.outageSeconds() + 4) * SECOND;
            require(!isRemoved || loop.busyUntil == busyBefore, "a removed worker is dealt steps");
            wakeAfter(SECOND / 20, StandInLoop.TIMER);
        }

        /** @param ofRound null if the slices hold different rounds */
        private void requireExportable(Ranges kept, Ranges ofRound) {
            require(
                    kept != null
                            && kept.length() == DIMENSION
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

    <T> List<T> told(Class<T> kind) {
        return told.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Runs the job. Null if all is well. */
    public String violation() {
        try {
            new Simulator(
                            n,
                            experiment.network(),
                            experiment.faults(),
                            experiment.seed(),
                            (number, process, returning, watch) -> start(number, process, returning),
                            report -> told.add(report instanceof Report.Script it ? it.event() : report))
                    .run();
            new MainJobChecks(this).run();
            return null;
        } catch (RuntimeException | AssertionError e) {
            return fate.kind() + ": " + e;
        }
    }

    /** Whether a hub without a worker has fetched a model at a stop that is no older than the requested checkpoint. */
    boolean hasModelOfStop() {
        return modelAtStop != null && scripts.wantedCheckpoint > 0 && modelAtStop.round() >= scripts.wantedCheckpoint;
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
