package laconic.node.slice;

import java.util.List;
import java.util.function.Supplier;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.node.ForwardingOutbox;
import laconic.node.Message;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.server.WorkerNode;
import laconic.node.server.WorkerStreams;
import laconic.replica.Replica;
import laconic.replica.Stream;

/** Runs the {@link WorkerNode} for one slice of the model, acts as that node's outbox, and retains its newest replicas. */
final class SliceWorker extends ForwardingOutbox {

    private final SlicedNode owner;
    private final int slice;
    private final WorkerNode node;

    /** Retained while the node rejoins, in case no other worker has the slice. Null for the initial state. */
    private List<Replica> replicas;

    private long replicaRound = Message.Downlink.NONE;
    private boolean live;
    private Timer callback;

    private boolean left;

    private final Supplier<List<Replica>> initialReplicas;

    /** @param returning whether this process replaces one that was lost */
    SliceWorker(
            SlicedNode owner, int slice, WorkerNode node, boolean returning, Supplier<List<Replica>> initialReplicas) {
        this.initialReplicas = initialReplicas;
        this.owner = owner;
        this.slice = slice;
        this.node = node;
        live = !returning;
    }

    WorkerNode node() {
        return node;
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

    boolean isLive() {
        return live;
    }

    void onMessage(int from, Message message) {
        node.onMessage(from, message, this);
        retainReplicas();
    }

    /** As {@link WorkerNode#takeRanges}. */
    int takeRanges(Message.Downlink ranges) {
        int held = node.takeRanges(ranges, this);
        retainReplicas();
        return held;
    }

    private void retainReplicas() {
        if (node.caughtUp() != Message.Downlink.NONE) {
            replicas = node.replicas();
            replicaRound = node.caughtUp();
            live = true;
        }
    }

    void changeServer() {
        node.changeServer(replicas());
        replicas = node.replicas();
    }

    /** Writes the replicas of the model to a checkpoint. */
    void saveModel(StateWriter out) {
        node.replicas().stream().filter(SliceWorker::isOfModel).forEach(replica -> replica.save(out));
    }

    /** Reads what {@link #saveModel} wrote into the fresh replicas of {@code empty}. */
    static List<Replica> loadModel(StateReader in, WorkerStreams empty) throws DecodeException {
        for (Replica replica : empty.ends()) {
            if (isOfModel(replica)) {
                replica.load(in);
            }
        }
        return empty.ends();
    }

    void adoptCheckpoint(List<Replica> loaded, long round) {
        replicas = loaded;
        replicaRound = round;
    }

    private static boolean isOfModel(Replica replica) {
        return replica.stream().way() == Stream.Way.DOWN;
    }

    /** Continues a waiting step if the gradient has arrived, or skips the step if the gradient never will. */
    void proceed(SharedGradient gradient) {
        if (node.isWaiting() && gradient.isReady()) {
            node.onTimer(callback, this);
        } else if (node.isWaiting() && gradient.isMissed(slice, owner.newestRound())) {
            node.skip(this);
        }
    }

    void toServer(Message message) {
        owner.toServer(slice, message);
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
            String why = "worker " + owner.self() + " has nothing to send: " + ((Report.Incident) report).detail();
            owner.toServer(
                    slice,
                    new Message.NodeFailure(
                            Report.Outcome.DIVERGED, why)); // A failure's own reason follows, and replaces it.
        }
        if (!declines || slice == 0) {
            super.report(report);
        }
    }
}
