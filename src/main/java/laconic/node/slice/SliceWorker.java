package laconic.node.slice;

import java.util.List;
import java.util.function.Supplier;
import laconic.node.ForwardingOutbox;
import laconic.node.Message;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.server.WorkerNode;
import laconic.replica.Replica;
import laconic.replica.Stream;

/** Runs the {@link WorkerNode} for one slice of the model, acts as that node's outbox, and retains its newest replicas. */
final class SliceWorker extends ForwardingOutbox {

    private final SlicedNode owner;
    private final int slice;
    final WorkerNode node;
    private final HeldDownlinks held;

    /** Retained while the node rejoins, in case no other worker has the slice. Null for the initial state. */
    private List<Replica> replicas;

    private long replicaRound = Message.Downlink.NONE;
    private boolean live;
    private Timer callback;

    private boolean left;

    /** The round for which the server has told this worker to fetch, and that of its last downlink or update. */
    private long calledRound = Message.Downlink.NONE;

    private long servedRound = Message.Downlink.NONE;

    /** Makes new replicas at version 0. */
    final Supplier<List<Replica>> initialReplicas;

    /** @param returning whether this process replaces one that was lost */
    SliceWorker(
            SlicedNode owner,
            int slice,
            WorkerNode node,
            Plan plan,
            boolean returning,
            Supplier<List<Replica>> initialReplicas) {
        held = new HeldDownlinks(plan);
        this.initialReplicas = initialReplicas;
        this.owner = owner;
        this.slice = slice;
        this.node = node;
        live = !returning;
    }

    @Override
    protected Outbox host() {
        return owner.out();
    }

    /** The newest replicas, in the order of the streams. A new process that has fetched only some ranges has the initial ones. */
    List<Replica> replicas() {
        return replicas != null ? replicas : node.isPartial() ? initialReplicas.get() : node.replicas();
    }

    long replicaRound() {
        return replicaRound;
    }

    /** As {@link #replicaRound}, but none while a fetch or a mismatch has left the replicas unfit for a checkpoint. */
    long intactRound() {
        boolean isIntact = live && !node.isPartial() && replicas().stream().noneMatch(Replica::isSuspect);
        return isIntact ? replicaRound : Message.Downlink.NONE;
    }

    boolean isLive() {
        return live;
    }

    void onMessage(int from, Message message) {
        long round = roundOf(message);
        if (owner.holds(slice, round)) {
            held.add(from, message, round, this);
            return;
        }
        if (round >= held.round()) {
            held.takeAll().forEach(each -> deliver(each.from(), each.message()));
        }
        deliver(from, message);
    }

    private static long roundOf(Message message) {
        return switch (message) {
            case Message.Downlink downlink -> downlink.round();
            case Message.Update update -> update.downlink().round();
            default -> Message.Downlink.NONE;
        };
    }

    private void deliver(int from, Message message) {
        node.onMessage(from, message, this);
        if (roundOf(message) != Message.Downlink.NONE && roundOf(message) == node.caughtUp()) {
            servedRound = node.caughtUp();
        }
        retainReplicas();
    }

    boolean mayRelease() {
        return held.round() != Message.Downlink.NONE && !owner.holds(slice, held.round());
    }

    /** Applies the held downlink, unless it must still wait. */
    void release() {
        if (mayRelease()) {
            held.takeAll().forEach(each -> deliver(each.from(), each.message()));
        }
    }

    void onTimer(Timer timer) {
        if (timer.cause() != Timer.Cause.HOLDING) {
            node.onTimer(timer, this);
        } else if (held.heartbeatFor(timer, this) instanceof Message.Heartbeat working) {
            toServer(working);
        }
    }

    void onCallToFetch(long round) {
        calledRound = Math.max(calledRound, round);
    }

    /** Whether the server holds back a downlink until this worker has fetched what it lacks. */
    boolean isCalledToFetch() {
        return calledRound > servedRound;
    }

    /** The worker that serves this slice. */
    int server() {
        return owner.host(slice).worker();
    }

    /** As {@link WorkerNode#takeRanges}. */
    int takeRanges(Message.Downlink ranges) {
        int held = node.takeRanges(ranges, this);
        retainReplicas();
        return held;
    }

    private void retainReplicas() {
        servedRound = node.joining() ? Message.Downlink.NONE : servedRound;
        if (node.caughtUp() != Message.Downlink.NONE) {
            replicas = node.replicas();
            replicaRound = node.caughtUp();
            live = true;
        }
    }

    void changeServer() {
        held.takeAll();
        calledRound = Message.Downlink.NONE;
        servedRound = Message.Downlink.NONE;
        node.changeServer(replicas());
        replicas = node.replicas();
    }

    /** Of these replicas, those of the model. */
    static List<Replica> model(List<Replica> replicas) {
        return replicas.stream()
                .filter(each -> each.stream().way() == Stream.Way.DOWN)
                .toList();
    }

    void adoptCheckpoint(List<Replica> loaded, long round) {
        replicas = loaded;
        replicaRound = round;
    }

    /** Continues a waiting step if the gradient has arrived, or skips the step if the gradient never will. */
    void proceed(SharedGradient gradient, long newestRound) {
        if (node.isWaiting() && gradient.isReady()) {
            node.onTimer(callback, this);
        } else if (node.isWaiting() && gradient.isMissed(slice, newestRound)) {
            node.skip(this);
        }
    }

    void toServer(Message message) {
        owner.send(server(), slice, message);
    }

    @Override
    public void send(int to, Message message) {
        if (message instanceof Message.NodeFailure why && why.outcome() == Report.Outcome.STOPPED) {
            left = true;
            owner.reportEnd(why);
        } else if (!left || !(message instanceof Message.Uplink)) { // No slice may advance until the hub ends the run.
            toServer(message);
        }
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        owner.wakeWorker(slice, nanos, timer);
    }

    @Override
    public void wakeWhenDone(NodeFuture of, Timer timer) {
        callback = timer;
    }

    /** All slices decline for the same reason, so the first one reports it. */
    @Override
    public void report(Report report) {
        boolean declines =
                report instanceof Report.Incident incident && incident.kind() == Report.Incident.Kind.DECLINED;
        if (declines) {
            String why = "worker " + owner.self + " has nothing to send: " + ((Report.Incident) report).detail();
            // A failure's own reason follows, and replaces this one.
            toServer(new Message.NodeFailure(Report.Outcome.DIVERGED, why));
        }
        if (!declines || slice == 0) {
            super.report(report);
        }
    }
}
