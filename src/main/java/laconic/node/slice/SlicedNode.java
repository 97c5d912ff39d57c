package laconic.node.slice;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import laconic.compress.FragmentCompressor;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.Timer;
import laconic.node.WorkerDisk;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerNode;
import laconic.node.server.WorkerStreams;
import laconic.node.slice.SliceTimers.Owner;
import laconic.replica.Replica;

/**
 * A worker node that also serves parts of the model, in a run whose server is sharded into {@link Slices}. It has a {@link SliceWorker} for
 * each slice, and the {@link HostedServers} that the hub assigns to it. The slice workers share one gradient.
 */
public final class SlicedNode implements Node {

    /** Observes the slice servers, for invariant checks. */
    public interface Observer {

        /** Called when a server replaces a lost one, before it opens its first round. */
        default void onTakeOver(int slice, int term, long round, List<Replica> replicas) {}

        default void onReport(int slice, int term, ServerNode server, Report report) {}
    }

    private final SliceSetup setup;
    private final Slices slices;
    private final int hub;
    final int self;
    private final long process;
    private final Gradients data;
    private final SharedGradient gradient;
    private final ModelCheckpoints checkpoints;
    private final List<SliceWorker> workers = new ArrayList<>();
    /** With fragments this node's own slice comes last, so that the other uplinks travel while it is encoded. */
    private final List<SliceWorker> sendingOrder;

    private final HostedServers servers;
    private final SliceTimers timers;

    private final Fetches fetches;
    private final EarlyDownlinks early = new EarlyDownlinks();
    final SharedScratch scratch = new SharedScratch();

    private boolean leaving;
    /** The assignment for which this worker has last told the hub that it is ready, or leaving. */
    private long presenceSent = -1;

    private SliceMessage.Status statusSent;

    /** Messages between a worker and a server of this node. */
    private final ArrayDeque<Runnable> local = new ArrayDeque<>();

    private SliceMessage.Assignment assignment;
    /** False while a new process waits for the hub's first assignment. */
    private boolean assigned;
    /** The newest round that other nodes have announced. */
    private long announcedRound = Message.Downlink.NONE;

    private long newestAtRetry = Message.Downlink.NONE;
    /** Why this node has left or failed; null while it runs. */
    private Message.NodeFailure broken;

    private Observer observer = new Observer() {};
    private Outbox out;
    private boolean armed;
    /** Whether the host will wake this node when the gradient's future completes. */
    private boolean awaitsGradient;

    /** A node whose servers have all their vectors in memory. */
    public SlicedNode(SliceSetup setup, int self, Gradients data, long process, boolean returning, WorkerDisk disk) {
        this(setup, self, data, process, returning, disk, ServerRoom.IN_MEMORY);
    }

    /**
     * @param self the worker's number
     * @param process a number that is higher than those of this worker's earlier processes
     * @param returning whether the run has begun without this process
     */
    public SlicedNode(
            SliceSetup setup,
            int self,
            Gradients data,
            long process,
            boolean returning,
            WorkerDisk disk,
            ServerRoom room) {
        this.setup = setup;
        this.self = self;
        this.data = data;
        this.process = process;
        slices = setup.slices();
        hub = setup.plan().hub();
        assignment = slices.firstAssignment();
        assigned = !returning;
        checkpoints = new ModelCheckpoints(setup, self, disk);
        gradient = new SharedGradient(
                data,
                slices,
                this::checkpointIfDue,
                round -> setup.allowsEarlyUplinks(round) && assignment.frozen().isEmpty());
        boolean isLarge = slices.methods().get(0) instanceof RangedMethod; // Else a server's heap has the old answers.
        Ring answers = setup.fetchesInPlace() && isLarge ? disk.ring(SliceSetup.answerBytes(setup.modelBytes())) : null;
        for (int s = 0; s < slices.count(); s++) {
            ServerMethod method = slices.methods().get(s);
            Plan plan = setup.plans().apply(s);
            WorkerNode node = new WorkerNode(method, plan, self, gradient.of(s), process, returning, scratch);
            if (setup.fetchesInPlace()) {
                node.keepReplicas();
            }
            if (answers != null && slices.layout().hasShare(self)) { // This node may inherit any slice.
                SliceWorker.model(node.replicas()).forEach(each -> each.keepIncrements(answers));
            }
            workers.add(new SliceWorker(
                    this, s, node, plan, returning, () -> new WorkerStreams(plan, method.streams(), self).ends()));
        }
        fetches = new Fetches(workers, setup, data);
        sendingOrder = slices.methods().get(0).streams().get(0).compressor() instanceof FragmentCompressor
                ? Arrays.stream(slices.layout().sendingOrder(self))
                        .mapToObj(workers::get)
                        .toList()
                : workers;
        timers = new SliceTimers(slices.count());
        servers = new HostedServers(this, setup, workers, answers, room);
        servers.create(IntStream.range(0, slices.count()).filter(s -> !returning && slices.host(s) == self));
    }

    private void checkpointIfDue(long round) {
        if (data.skipsCheckpoint(round)) {
            return;
        }
        boolean isWanted = data.wantsCheckpoint(round);
        if (checkpoints.writeIfDue(round, isWanted, workers, out)) {
            data.checkpointed();
        } else if (isWanted) {
            checkpoints.failure().ifPresent(data::onCheckpointFailed);
        }
    }

    public void observe(Observer by) {
        observer = by;
    }

    /** The location of a slice's server in this node's assignment, for invariant checks. */
    public SliceMessage.Host host(int slice) {
        return assignment.hosts().get(slice);
    }

    /** A slice's worker, for invariant checks; null until it has received a downlink from the slice's current server. */
    public WorkerNode worker(int slice) {
        WorkerNode node = workers.get(slice).node;
        return node.caughtUp() == Message.Downlink.NONE ? null : node;
    }

    /** A slice's server, for invariant checks; null if it is not here. */
    public ServerNode server(int slice) {
        return servers.node(slice);
    }

    private List<Node> nodes() {
        return java.util.stream.Stream.<Node>concat(
                        workers.stream().map(each -> each.node),
                        servers.all().stream().map(each -> each.node))
                .toList();
    }

    @Override
    public SavedState save() {
        StateWriter state = new StateWriter();
        Slices.save(assignment, state);
        state.flag(assigned).workers(servers.slices());
        NestedStates.save(nodes(), state);
        return state.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        assignment = slices.load(in);
        if (!in.isBefore(4)) {
            assigned = in.flag();
            servers.create(Arrays.stream(in.workers(slices.count())));
        }
        gradient.restoring(true);
        NestedStates.restore(nodes(), in, snapshot.format());
        gradient.restoring(false);
        in.end();
    }

    @Override
    public Ranges heldModel(long rounds) {
        List<Ranges> held =
                workers.stream().map(each -> each.node.heldModel(rounds)).toList();
        return held.stream().anyMatch(Objects::isNull) ? null : Ranges.joined(held);
    }

    @Override
    public long keepNewestModel() throws WorkerDisk.Failure {
        boolean hasHandedOver = leaving && !takesPart() && servers.isEmpty();
        return hasHandedOver || data.isCheckpointPinned() ? 0 : checkpoints.writeNewest(workers);
    }

    @Override
    public Ranges keptModel() {
        Ranges model = Ranges.joined(
                workers.stream().map(each -> each.node.modelOf(each.replicas())).toList());
        return model.length() == 0 ? null : model;
    }

    @Override
    public boolean keepModel(long rounds, Outbox host) {
        return checkpoints.writeIfDue(rounds, true, workers, host);
    }

    @Override
    public void onStart(Outbox host) {
        on(host, () -> {
            if (assigned) {
                workers.forEach(each -> each.node.onStart(each));
                servers.startAll();
            } else {
                checkpoints.read(workers, out);
                out.send(hub, new Message.Join(process));
            }
        });
    }

    @Override
    public void onNewRelay(Outbox host) {
        on(host, () -> servers.all().forEach(each -> each.node.onNewRelay(each)));
    }

    @Override
    public void onMessage(int from, Message message, Outbox host) {
        on(host, () -> {
            if (message instanceof SliceMessage.Assignment next) {
                onAssignment(next);
            } else if (message instanceof SliceMessage.Ahead ahead) {
                announcedRound = ahead.number() == assignment.number()
                        ? Math.max(announcedRound, ahead.round())
                        : announcedRound;
            } else if (assigned) {
                deliver(from, message);
            }
        });
    }

    private void deliver(int from, Message received) {
        Message bare = received instanceof SliceMessage.Addressed it ? it.message() : received;
        boolean down = bare instanceof Message.Downlink
                || bare instanceof Message.Update
                || bare instanceof Message.Welcome
                || bare instanceof SliceMessage.RangesReply
                || bare instanceof SliceMessage.ResidualReply;
        SliceMessage.Addressed addressed = slices.unwrap(received, down ? from : self, assignment);
        if (addressed == null) {
            early.offer(from, received, assignment);
            return;
        }
        int slice = addressed.slice();
        if (bare instanceof SliceMessage.RangesReply reply) {
            fetches.onReply(slice, reply, out.nanos());
        } else if (bare instanceof SliceMessage.ResidualReply reply) {
            servers.onResidualReply(slice, reply);
        } else if (down) {
            workers.get(slice).onMessage(from, bare);
        } else {
            servers.ifHere(slice, server -> server.onMessage(from, bare));
        }
    }

    /** A new process ignores assignments that do not name it, because they may be meant for its predecessor. */
    private void onAssignment(SliceMessage.Assignment next) {
        if (!assigned && next.processes().get(self) == process) {
            assigned = true;
            assignment = next;
            workers.forEach(each -> each.node.onStart(each));
        } else if (assigned && next.number() > assignment.number()) {
            change(next);
            early.takeAll().forEach(each -> local.add(() -> deliver(each.from(), each.message())));
        }
        if (assigned && next.number() == assignment.number()) {
            sendStatus();
        }
    }

    /** A frozen slice moves when all have answered. So a node that still hands over that slice's residual answers only after that. */
    private void sendStatus() {
        if (!servers.handsOverAnyOf(assignment.frozen())) {
            statusSent = status();
            out.send(hub, statusSent);
        }
    }

    private SliceMessage.Status status() {
        return new SliceMessage.Status(
                assignment.number(),
                IntStream.range(0, slices.count()).mapToObj(this::holding).toList());
    }

    private SliceMessage.Holding holding(int slice) {
        ServerNode server = server(slice);
        SliceWorker worker = workers.get(slice);
        return new SliceMessage.Holding(
                worker.replicaRound(), worker.isLive(), server == null ? Message.Downlink.NONE : server.nextRound());
    }

    private void change(SliceMessage.Assignment next) {
        int[] moved = IntStream.range(0, slices.count())
                .filter(s -> !host(s).equals(next.hosts().get(s)))
                .toArray();
        SliceMessage.Assignment before = assignment;
        assignment = next;
        announcedRound = next.round();
        for (int s : moved) {
            servers.onMoved(s, before);
            workers.get(s).changeServer();
            fetches.onNewServer(s);
        }
        servers.follow(next, moved);
    }

    /** The highest round of any slice, as far as this node knows. */
    long newestRound() {
        long newest = announcedRound;
        for (SliceWorker each : workers) {
            newest = Math.max(newest, each.node.caughtUp());
        }
        for (SliceServer each : servers.all()) {
            newest = Math.max(newest, each.node.nextRound());
        }
        return newest;
    }

    @Override
    public void onTimer(Timer timer, Outbox host) {
        on(host, () -> {
            SliceTimers.Owned owned = timers.unwrap(timer);
            switch (owned.owner()) {
                case WORKER -> workers.get(owned.slice()).onTimer(owned.timer());
                case SERVER -> servers.ifHere(owned.slice(), server -> server.node.onTimer(owned.timer(), server));
                case NODE -> onOwnTimer(owned.timer());
            }
        });
    }

    private void onOwnTimer(Timer timer) {
        if (timer.cause() == Timer.Cause.FUTURE_DONE) {
            awaitsGradient = false;
            if (gradient.isPending()) {
                gradient.request();
            }
        } else {
            retry();
        }
    }

    void wakeWorker(int slice, long nanos, Timer timer) {
        out.wakeAfter(nanos, timers.wrap(Owner.WORKER, slice, timer));
    }

    void wakeServer(int slice, long nanos, Timer timer) {
        out.wakeAfter(nanos, timers.wrap(Owner.SERVER, slice, timer));
    }

    /** Resends what the hub has not answered. If no round has begun since the last retry, announces the newest round: a slice may lag. */
    private void retry() {
        armed = false;
        if (!assigned || broken != null) {
            out.send(hub, assigned ? broken : new Message.Join(process));
        }
        servers.all().forEach(SliceServer::retry);
        fetches.retry();
        servers.handovers().forEach(ResidualHandover::retry);
        presenceSent = -1;
        long newest = newestRound();
        if (mayDrift() && newest == newestAtRetry) {
            IntStream.concat(
                            assignment.hosts().stream().mapToInt(SliceMessage.Host::worker),
                            servers.all().stream()
                                    .filter(SliceServer::isOvertaken)
                                    .flatMapToInt(each -> each.node.awaited()))
                    .filter(i -> i != self && assignment.reachable().get(i))
                    .distinct()
                    .forEach(i -> out.send(i, new SliceMessage.Ahead(assignment.number(), newest)));
        }
        newestAtRetry = newest;
    }

    /** Whether a server here may close a round without a worker that another slice waits for. */
    private boolean mayDrift() {
        return !servers.isEmpty() && (assignment.number() > 0 || !setup.waitsForAll());
    }

    /** Handles an event and all local messages that result from it. */
    private void on(Outbox host, Runnable event) {
        out = host;
        local.add(event);
        while (!local.isEmpty()) {
            local.remove().run();
            gradient.askIfComplete();
            long newest = newestRound();
            // All slice workers get the gradient before any of them can receive the next round.
            sendingOrder.forEach(each -> each.proceed(gradient, newest));
            sendingOrder.stream().filter(SliceWorker::mayRelease).findFirst().ifPresent(it -> local.add(it::release));
            servers.all().forEach(SliceServer::proceed);
            if (assigned && setup.returnsInBackground()) {
                comeOrGo();
            }
        }
        if (gradient.isPending() && !awaitsGradient) {
            awaitsGradient = true;
            host.wakeWhenDone(data, timers.wrap(Owner.NODE, 0, new Timer(Timer.Cause.FUTURE_DONE, 0)));
        }
        if (!armed
                && (!assigned
                        || broken != null
                        || mayDrift()
                        || fetches.isActive()
                        || !servers.handovers().isEmpty()
                        || leaving && takesPart()
                        || servers.all().stream().anyMatch(SliceServer::awaitsHub))) {
            armed = true;
            out.wakeAfter(setup.plan().retryNanos(), timers.wrap(Owner.NODE, 0, new Timer(Timer.Cause.RETRY, 0)));
        }
    }

    /** Whether a slice's downlink of this round must wait. The other slices may be frozen, and a move waits for all downlinks. */
    boolean holds(int slice, long round) {
        return takesPart()
                && (gradient.isBeforeGradient(slice, round)
                        || gradient.isBeforeOthers(slice, round)
                                && assignment.frozen().isEmpty());
    }

    private boolean takesPart() {
        return assignment.reachable().get(self);
    }

    /** Advances this worker's return or departure, and the moves of slices. */
    private void comeOrGo() {
        fetches.proceed(!takesPart() && !leaving, out.nanos());
        servers.handovers().forEach(ResidualHandover::proceed);
        if (presenceSent != assignment.number() && (leaving ? takesPart() : !takesPart() && isReady(fetches.round()))) {
            presenceSent = assignment.number();
            out.send(hub, new SliceMessage.Presence(assignment.number(), !leaving));
        }
        if (!assignment.frozen().isEmpty()
                && !status().equals(statusSent)) { // The hub waits for the last downlink to arrive.
            sendStatus();
        }
    }

    /** Whether this returning worker could take its next step at once. The gradient source prepares while the model travels. */
    private boolean isReady(long round) {
        return round != Message.Downlink.NONE && data.prepareReturn(round) && fetches.isComplete();
    }

    @Override
    public boolean leave(Outbox host) {
        if (!assigned || !setup.returnsInBackground()) {
            return true;
        }
        if (!leaving) {
            leaving = true;
            presenceSent = -1;
            on(host, () -> {});
        }
        boolean isLast = assignment.reachable().stream().allMatch(i -> i == self);
        return isLast
                || !takesPart() && servers.isEmpty() && servers.handovers().isEmpty();
    }

    SliceMessage.Assignment assignment() {
        return assignment;
    }

    /** Sends a slice's message to the slice worker or slice server at node {@code to}. */
    void send(int to, int slice, Message message) {
        Message addressed = slices.addressed(slice, host(slice).term(), message);
        if (to == self) {
            local.add(() -> deliver(self, addressed));
        } else {
            out.send(to, addressed);
        }
    }

    /** Reports that this worker has left or a local server has failed. The message is repeated until the hub ends the run. */
    void reportEnd(Message.NodeFailure why) {
        if (broken == null) {
            broken = why;
            out.send(hub, why);
        }
    }

    Outbox out() {
        return out;
    }

    Observer observer() {
        return observer;
    }

    double effectiveWorkers() {
        return data.effectiveWorkers();
    }
}
