package laconic.node.gossip;

import java.util.List;
import laconic.math.Ranges;
import laconic.method.GossipMethod;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.RunEvent.WentBack;
import laconic.node.Timer;
import laconic.replica.CatchUp;
import laconic.topology.Mixing;

/**
 * A peer whose training loop gossips in fragments. It reports a {@link Sketch} in place of its model.
 *
 * <p>After an absence the peer takes a live peer's model, while the others train. Its own old model would pull the others back. If no peer
 * is live, it keeps its own model or reads its checkpoint.
 */
public final class LoopPeerNode extends PeerNode {

    private static final Timer POLL = new Timer(Timer.Cause.STEP, 0);
    private static final long POLL_NANOS = 100_000_000;

    /** A whole vector takes as long as 30 turns with signs. It is resent only after so many of the plan's time-outs. */
    private static final int OPENING_TIMEOUTS = 16;

    /** An open request of the coordinator. */
    private static final class Return {
        private final long tick;
        private final int source;
        private final PeerReply<Long> result = new PeerReply<>();

        /** Null until the script is ready. */
        private PeerReply<PeerCalls.Model> model;

        Return(long tick, int source) {
            this.tick = tick;
            this.source = source;
        }
    }

    private final Gradients data;
    private PeerCalls calls;
    private Return open;

    /** The newest epoch that is known to go on without this peer. */
    private int missedEpoch = -1;

    /** Null unless the model has come from the disk, and no step has followed. */
    private WentBack wentBack;

    /** The parameters are those of {@link PeerNode}. */
    public LoopPeerNode(GossipMethod method, Plan plan, Mixing mixing, int peer, Gradients data, long process) {
        super(method, plan, mixing, peer, data, process);
        this.data = data;
        for (TickingEdge edge : edges) {
            edge.openingTimeoutNanos = OPENING_TIMEOUTS * plan.timeoutNanos();
        }
    }

    /** Call it before the first event. */
    public void connect(PeerCalls toOthers) {
        calls = toOthers;
    }

    /** The model as it is. Later ticks change it. */
    public Ranges liveModel() {
        return lacksModel ? null : Ranges.of(List.of(half.state()));
    }

    public long tick() {
        return tick;
    }

    @Override
    public Ranges heldModel(long rounds) {
        return isPaused() && tick == rounds ? liveModel() : null;
    }

    /** The script saves its last state under the run's last round. */
    @Override
    public boolean keepModel(long rounds, Outbox out) {
        tick = LoopCoordinatorNode.endsWithRun(tick, rounds) ? rounds : tick;
        return super.keepModel(rounds, out);
    }

    /**
     * Gets ready for the next epoch.
     *
     * @param epoch the present one, in which this peer takes no part
     * @param source a live peer, or {@link PeerCalls#NO_SOURCE}
     * @return the tick of this peer's model; null if the source has given no model, or if the request is outdated
     */
    public PeerReply<Long> prepareReturn(int epoch, long runsTick, int source, Outbox out) {
        if (epoch < missedEpoch || epoch() != null && epoch < epoch().number()) {
            return PeerReply.of(null);
        }
        missedEpoch = epoch;
        close(null);
        withdraw();
        if (source != PeerCalls.NO_SOURCE && broken == null) {
            open = new Return(runsTick, source);
            out.wakeAfter(0, POLL);
            return open.result;
        }
        if (lacksModel) {
            CatchUp.Snapshot stored = checkpoints == null ? null : checkpoints.read(out);
            if (stored != null) {
                take(stored.version(), stored.state());
            }
            lacksModel = false;
            wentBack = new WentBack(WentBack.PEERS, stored == null ? -1 : tick, WentBack.After.LOSS);
        }
        return PeerReply.of(tick);
    }

    private void close(Long result) {
        if (open != null) {
            open.result.complete(result);
            open = null;
        }
    }

    private void take(long ofTick, double[] model) {
        half.restore(model);
        own.take(new CatchUp.Snapshot(ofTick, model, null));
        tick = ofTick;
        lacksModel = false;
        wentBack = null;
    }

    /** The model comes last, so that it is as new as it can be. */
    private void advanceReturn(Outbox out) {
        if (open.model == null && data.prepareReturn(open.tick)) {
            open.model = calls.model(open.source);
        }
        if (open.model == null || !open.model.isDone()) {
            out.wakeAfter(POLL_NANOS, POLL);
            return;
        }
        PeerCalls.Model fetched = open.model.value();
        if (fetched != null) {
            double[] model = new double[half.state().length()];
            fetched.addTo().accept(model);
            take(fetched.tick(), model);
        }
        close(fetched == null ? null : tick);
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (!timer.equals(POLL)) {
            super.onTimer(timer, out);
        } else if (open != null) {
            advanceReturn(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.Grant grant) {
            if (grant.epoch().number() <= missedEpoch || grant.epoch().processes()[peer] != process) {
                return;
            }
            close(null);
            if (wentBack != null && grant.epoch().members().nextSetBit(0) == peer) {
                out.report(new Report.Script(peer, tick, wentBack));
            }
            wentBack = null;
        }
        super.onMessage(from, message, out);
    }

    @Override
    double[] reportedModel() {
        return tick % Sketch.EVERY == 0 ? Sketch.of(half.state()) : new double[0];
    }
}
