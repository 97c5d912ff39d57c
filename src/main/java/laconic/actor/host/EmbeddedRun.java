package laconic.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.wire.AkkaSettings;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.experiment.FaultsConfig;
import laconic.network.frame.FrameCodec;
import laconic.node.Durable;
import laconic.node.GlobalSnapshot;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Fault;
import laconic.store.Checkpoint;
import laconic.store.CheckpointException;

/** Executes a training run inside one JVM, with one Akka actor per node. Messages pass by reference, without a network. */
public final class EmbeddedRun {

    private EmbeddedRun() {}

    /**
     * Runs nodes 0 … n as actors until the hub reports {@link Report.Finished}. All of Akka has stopped when this returns or throws.
     *
     * @param n workers or peers; node n is the hub
     * @param processes starts every node once, on the calling thread. Nodes then run concurrently, each on one thread at a time, so they
     *     must share no mutable state
     * @param reports receives all reports in order, one at a time, {@link Report.Finished} last
     * @param past the earlier rows of a resumed run
     * @param checkpoint stores snapshots when the hub requests them; the run resumes from its newest one. Null for none
     * @param injectedFaults the experiment's faults; a crash stops a node's actor, and a restart spawns a new one
     * @throws CheckpointException if the snapshot cannot be used
     * @throws IOException if the disk failed; earlier snapshots remain
     * @throws RuntimeException from a node or {@code reports}, unchanged; errors likewise
     */
    public static void run(
            int n,
            NodeFactory processes,
            List<Row> past,
            Consumer<Report> reports,
            Checkpoint checkpoint,
            InjectedFaults injectedFaults)
            throws InterruptedException, IOException {
        List<Node> nodes = new ArrayList<>();
        long nanos = start(nodes, n, processes, past, checkpoint == null ? Optional.empty() : checkpoint.newest());
        CompletableFuture<Void> end = new CompletableFuture<>();
        Snapshots snapshots = new Snapshots(checkpoint, nanos);
        Consumer<Report> untilFinished = report -> {
            if (!end.isDone()) {
                snapshots.onReport(report);
                reports.accept(report);
                if (report instanceof Report.Finished) {
                    end.complete(null);
                }
            }
        };
        Behavior<Runnable> guardian = Behaviors.setup(context -> {
            new Nodes(context, processes, snapshots, injectedFaults, untilFinished, end).begin(nodes);
            return Behaviors.receiveMessage(due -> {
                due.run();
                return Behaviors.same();
            });
        });
        ActorSystem<Runnable> system = ActorSystem.create(guardian, Addresses.SYSTEM, AkkaSettings.embedded());
        system.getWhenTerminated()
                .whenComplete(
                        (done, e) -> end.completeExceptionally(new IllegalStateException("Akka stopped the run")));
        try {
            end.get();
            if (injectedFaults.faults().crashes().isEmpty()) { // otherwise a node may be down or restarting
                snapshots.storeFinal();
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException disk -> throw disk;
                case Error error -> throw error;
                case RuntimeException unchecked -> throw unchecked;
                case null, default -> throw new IllegalStateException(e.getCause());
            }
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** The same for a new run without a checkpoint and without faults. */
    public static void run(int n, NodeFactory processes, Consumer<Report> reports) throws InterruptedException {
        try {
            run(n, processes, List.of(), reports, null, InjectedFaults.NONE);
        } catch (IOException e) {
            throw new IllegalStateException("a run without a disk", e);
        }
    }

    /**
     * Adds the nodes, as a snapshot has them. Returns its time in the run; 0 without one. A {@linkplain Durable#isLast last} snapshot has
     * only the server. That starts as a successor, so the workers join it.
     */
    private static long start(
            List<Node> nodes, int n, NodeFactory processes, List<Row> past, Optional<GlobalSnapshot> snapshot)
            throws CheckpointException {
        boolean isLast = snapshot.isPresent()
                && snapshot.get().states().stream().limit(n).allMatch(each -> each.length() == 0);
        for (int i = 0; i < n; i++) {
            nodes.add(processes.start(i, isLast ? snapshot.get().nanos() : 0, false));
        }
        nodes.add(processes.start(n, isLast ? 1 : 0, isLast));
        nodes.get(n).recall(past);
        for (int i = isLast ? n : 0; snapshot.isPresent() && i < nodes.size(); i++) {
            try {
                nodes.get(i).restore(snapshot.get().states().get(i), List.of());
            } catch (DecodeException e) {
                throw new CheckpointException(
                        "the checkpoint's state of node " + i + " cannot be used: " + e.getMessage());
            }
        }
        return snapshot.map(GlobalSnapshot::nanos).orElse(0L);
    }

    /**
     * Takes global snapshots. When the hub persists its state, every other node receives a save request before any later message from the
     * hub, so the states are consistent.
     */
    private static final class Snapshots implements NodeActor.StateStore {

        private final Checkpoint checkpoint;
        private final long nanos;
        private Row newest;
        private boolean stopped;
        private boolean hasLast;
        private Map<Integer, ActorRef<Commands.Node>> actors = Map.of();

        Snapshots(Checkpoint checkpoint, long nanos) {
            this.checkpoint = checkpoint;
            this.nanos = nanos;
        }

        @Override
        public void persist(Durable part, long now, long wireBytes) {
            if (checkpoint != null && part.isLast()) {
                keepLast(part, now);
            } else if (checkpoint != null
                    && part.round() != checkpoint.round()
                    && checkpoint.begin(part.round(), now)) {

                actors.forEach((i, actor) -> {
                    if (i < actors.size() - 1) {
                        actor.tell(new NodeActor.Save(state -> put(i, state)));
                    }
                });
                checkpoint.putHub(part.saved());
            }
        }

        private synchronized void put(int node, SavedState state) {
            if (!hasLast) {
                checkpoint.put(node, state);
            }
        }

        private synchronized void keepLast(Durable part, long now) {
            hasLast = true;
            List<SavedState> states = new ArrayList<>(Collections.nCopies(actors.size() - 1, SavedState.NOTHING));
            states.add(part.saved());
            checkpoint.keep(new GlobalSnapshot(part.round(), now, states));
        }

        @Override
        public long nanos() {
            return nanos;
        }

        void onReport(Report report) {
            if (report instanceof Report.Evaluated evaluated) {
                newest = evaluated.row();
            }
            stopped = report instanceof Report.Finished end
                    && end.outcome() == Report.Outcome.STOPPED
                    && !end.isDeserted();
        }

        /** Takes a final snapshot after the hub has stopped the run. The last row is of the same moment. */
        void storeFinal() throws InterruptedException, ExecutionException {
            if (checkpoint == null || !checkpoint.isUntilEnd() || !stopped || newest == null) {
                return;
            }
            List<CompletableFuture<SavedState>> states = new ArrayList<>();
            actors.values().forEach(actor -> {
                CompletableFuture<SavedState> state = new CompletableFuture<>();
                states.add(state);
                actor.tell(new NodeActor.Save(state::complete));
            });
            try {
                CompletableFuture.allOf(states.toArray(CompletableFuture[]::new))
                        .get(1, TimeUnit.MINUTES);
                checkpoint.keep(new GlobalSnapshot(
                        newest.round(),
                        newest.nanos(),
                        states.stream().map(CompletableFuture::join).toList()));
            } catch (TimeoutException e) {
                // A node is paused. The run can still resume from the previous snapshot.
            }
        }
    }

    /** Spawns the nodes' actors, and injects crashes and restarts. */
    private static final class Nodes {

        private static final long DETECTION_NANOS = 1_000_000_000L;

        private final ActorContext<Runnable> context;
        private final NodeFactory processes;
        private final Snapshots snapshots;
        private final InjectedFaults injectedFaults;
        private final Consumer<Report> reports;
        private final CompletableFuture<Void> end;
        private final Map<Integer, ActorRef<Commands.Node>> actors = new ConcurrentSkipListMap<>();
        private final Map<Integer, Long> starts = new TreeMap<>();
        private final BitSet alive = new BitSet();
        private final List<FaultsConfig.Partition> noticed = new ArrayList<>();
        private int hub;
        private long began;

        /** The faults' time when they were scheduled. */
        private long scheduledAt;

        Nodes(
                ActorContext<Runnable> context,
                NodeFactory processes,
                Snapshots snapshots,
                InjectedFaults injectedFaults,
                Consumer<Report> reports,
                CompletableFuture<Void> end) {
            this.context = context;
            this.processes = processes;
            this.snapshots = snapshots;
            this.injectedFaults = injectedFaults;
            this.reports = reports;
            this.end = end;
        }

        void begin(List<Node> nodes) {
            hub = nodes.size() - 1;
            snapshots.actors = actors;
            if (snapshots.checkpoint != null) {
                snapshots.checkpoint.onFailure(end::completeExceptionally);
            }
            for (int i = 0; i <= hub; i++) {
                spawn(i, nodes.get(i), 0);
            }
            began = System.nanoTime();
            actors.values().forEach(actor -> actor.tell(new NodeActor.Connect(actors)));
            actors.values().forEach(actor -> actor.tell(new NodeActor.Begin()));
            if (!injectedFaults.awaitsFirstStep()) {
                scheduleFaults(snapshots.nanos());
            }
        }

        /** Runs on the hub's thread. */
        private void onReport(Report report) {
            if (injectedFaults.awaitsFirstStep()
                    && report instanceof Report.Script it
                    && it.event() instanceof Fault.FirstStep first) {
                context.getSelf().tell(() -> scheduleFaults(first.elapsedNanos()));
            }
            reports.accept(report);
        }

        private void scheduleFaults(long now) {
            scheduledAt = now;
            injectedFaults.faults().crashes().forEach(this::schedule);
            if (injectedFaults.isReported()) {
                injectedFaults.faults().partitions().forEach(this::schedule);
            }
        }

        private void spawn(int i, Node node, long process) {
            FrameCodec codec = injectedFaults.faults().none() ? null : new FrameCodec(injectedFaults.seed(), hub);
            NodeActor.Hosting hosting = new NodeActor.Hosting(
                    i,
                    hub,
                    node,
                    Router.local(i, hub, codec),
                    snapshots,
                    this::onReport,
                    end::completeExceptionally,
                    null,
                    injectedFaults.of(i, hub, process));
            DispatcherSelector dispatcher = i == hub ? AkkaSettings.HUB_DISPATCHER : AkkaSettings.WORKER_DISPATCHER;
            actors.put(i, context.spawn(NodeActor.create(hosting), "node-" + i + "-" + process, dispatcher));
            starts.put(i, process + 1);
            alive.set(i);
        }

        private void schedule(FaultsConfig.Crash crash) {
            int worker = crash.worker();
            at(crash.atNanos(), () -> {
                context.stop(actors.get(worker));
                alive.clear(worker);
            });
            at(crash.atNanos() + DETECTION_NANOS, this::sendReachable);
            if (crash.backNanos() < Long.MAX_VALUE) {
                at(crash.backNanos(), () -> restart(worker));
            }
        }

        /** The rounds of training loops have no deadline. They go on only if the hub notices the partition. */
        private void schedule(FaultsConfig.Partition partition) {
            if (partition.backNanos() - partition.atNanos() <= DETECTION_NANOS) {
                return;
            }
            at(partition.atNanos() + DETECTION_NANOS, () -> {
                noticed.add(partition);
                sendReachable();
            });
            if (partition.backNanos() < Long.MAX_VALUE) {
                at(partition.backNanos(), () -> {
                    noticed.remove(partition);
                    sendReachable();
                });
            }
        }

        /** Schedules an action at a time of the faults. A resumed run skips the times that have already passed. */
        private void at(long nanos, Runnable what) {
            long left = nanos - scheduledAt;
            if (left >= 0) {
                context.scheduleOnce(Duration.ofNanos(left), context.getSelf(), what);
            }
        }

        private void restart(int worker) {
            spawn(worker, processes.start(worker, starts.get(worker), true), starts.get(worker));
            ActorRef<Commands.Node> actor = actors.get(worker);
            actors.values().forEach(each -> each.tell(new NodeActor.Connect(Map.of(worker, actor))));
            actor.tell(new NodeActor.Connect(actors));
            actor.tell(new NodeActor.Begin(System.nanoTime() - began));
            sendReachable();
        }

        private void sendReachable() {
            BitSet reachable = (BitSet) alive.clone();
            noticed.forEach(each -> each.workers().forEach(reachable::clear));
            actors.get(hub).tell(new NodeActor.Reachable(reachable));
        }
    }
}
