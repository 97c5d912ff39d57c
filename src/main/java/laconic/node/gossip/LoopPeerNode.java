package laconic.node.gossip;

import java.util.List;
import java.util.function.Consumer;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.GossipMethod;
import laconic.method.topology.Mixing;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.event.RunEvent.WentBack;
import laconic.replica.Replica;

/**
 * A peer whose training loop gossips in fragments. It reports a {@link Sketch} in place of its model.
 *
 * <p>After an absence the peer takes a live peer's model, while the others train. Its own old model would pull the others back. If no peer
 * is live, it keeps its own model or reads its checkpoint. Then it and its neighbours copy each other's x̂.
 */
public final class LoopPeerNode extends PeerNode {

    private static final Timer POLL = new Timer(Timer.Cause.STEP, 0);
    private static final long POLL_NANOS = 100_000_000;
    private static final long NO_TICK = -1;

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

    /** The number of the newest order. The work on it is in one of the next three fields, or in none. */
    private long order = -1;

    private Return open;
    private Averaging averaging;

    /** The order whose copies may still be written. */
    private Long copying;

    /** The tick of the common model, while this peer holds that. */
    private long commonTick = NO_TICK;

    /** The newest epoch that is known to go on without this peer. */
    private int missedEpoch = -1;

    /** Null unless the model has come from the disk, and no step has followed. */
    private WentBack wentBack;

    /** The parameters are those of {@link PeerNode}. */
    public LoopPeerNode(GossipMethod method, Plan plan, Mixing mixing, int peer, Gradients data, long process) {
        super(method, plan, mixing, peer, data, process);
        this.data = data;
        for (TickingEdge edge : edges) {
            edge.isCopiedAhead = true;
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
        return commonTick != rounds && isPaused() && tick == rounds ? liveModel() : commonModel(rounds);
    }

    /** The peers' mean after so many rounds; null unless this peer holds that. */
    public Ranges commonModel(long rounds) {
        return commonTick == rounds ? Ranges.of(List.of(half.state())) : null;
    }

    @Override
    boolean forgetsIncrements() {
        return true;
    }

    /** The script saves its last state under the run's last round. */
    @Override
    public boolean keepModel(long rounds, Outbox out) {
        tick = commonTick == rounds || FinalMean.endsWithRun(tick, rounds) ? rounds : tick;
        return super.keepModel(rounds, out);
    }

    private void accept(long newerOrder) {
        order = newerOrder;
        abandonOrder();
    }

    private void abandonOrder() {
        close(null);
        copying = null;
        if (averaging != null) {
            averaging.cancel();
            averaging = null;
        }
    }

    /**
     * Gets ready for the next epoch.
     *
     * @param epoch the present one, in which this peer takes no part
     * @param source a live peer, or {@link PeerCalls#NO_SOURCE}
     * @return the tick of this peer's model; null if the source has given no model, or if the request is outdated
     */
    public PeerReply<Long> prepareReturn(long number, int epoch, long runsTick, int source, Outbox out) {
        if (epoch < missedEpoch || epoch() != null && epoch < epoch().number() || number <= order) {
            return PeerReply.of(null);
        }
        accept(number);
        missedEpoch = epoch;
        withdraw();
        if (source != PeerCalls.NO_SOURCE && broken == null) {
            open = new Return(runsTick, source);
            out.wakeAfter(0, POLL);
            return open.result;
        }
        if (lacksModel) {
            // x̂ is about to equal the model, so the checkpoint needs no vector of its own.
            PeerCheckpoints.Stored stored = checkpoints == null ? null : checkpoints.read(own.overwrite(), out);
            if (stored != null) {
                take(stored.tick(), model -> model.set(stored.model()));
            } else {
                own.overwrite().set(half.state());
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

    private void take(long ofTick, Consumer<StateVector> overwrite) {
        StateVector model = half.state();
        steps.beforeChange(model, Span.all(model.length()));
        overwrite.accept(model);
        half.onModelReplaced();
        own.overwrite().set(model);
        own.renumber(ofTick);
        tick = ofTick;
        commonTick = NO_TICK;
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
            PieceWriter writer = new PieceWriter();
            take(fetched.tick(), model -> fetched.pieces().forEach(piece -> writer.write(piece, model)));
        }
        close(fetched == null ? null : tick);
    }

    /** Fetches these neighbours' x̂ into this peer's copies, before an epoch in which either end returns. The ticks wait meanwhile. */
    public PeerReply<Boolean> copy(long number, List<Integer> neighbours) {
        if (number <= order) {
            return PeerReply.of(null);
        }
        accept(number);
        copying = number;
        PeerReply<Boolean> all = PeerReply.of(true);
        for (int neighbour : neighbours) {
            PeerReply<Boolean> one = fetchShown(number, neighbour);
            all = all.then(before -> one);
        }
        return all;
    }

    private PeerReply<Boolean> fetchShown(Long number, int neighbour) {
        Replica copy = copyOf(neighbour);
        PieceWriter writer = new PieceWriter();
        Consumer<byte[]> sink = piece -> {
            if (number.equals(copying)) {
                writer.write(piece, copy.overwrite());
            }
        };
        return calls.shown(neighbour, copy.digest(), sink)
                .map(digest -> number.equals(copying) && digest == copy.digest() ? true : null);
    }

    /** Replaces the model by the peers' mean. The ticks wait meanwhile. */
    public PeerReply<PeerCalls.Averaged> average(MeanTree tree) {
        Averaging attempt = attemptOf(tree);
        return attempt == null
                ? PeerReply.of(null)
                : attempt.run().map(done -> {
                    commonTick = tree.tick();
                    half.onModelReplaced();
                    return done;
                });
    }

    /** A neighbour's request may come before the coordinator's order. */
    public PeerReply<byte[]> meanPart(PeerCalls.MeanPart request) {
        Averaging attempt = attemptOf(request.tree());
        return attempt == null ? PeerReply.of(null) : attempt.answer(request);
    }

    /** Null for an outdated tree. */
    private Averaging attemptOf(MeanTree tree) {
        boolean counts = tree.counted().contains(peer);
        boolean isInLaterTick = broken == null && isGrantedBeyond(tree.tick());
        if (tree.order() > order && (!counts || !isInLaterTick || tree.isLast())) {
            accept(tree.order());
            commonTick = NO_TICK;
            if (!counts || isInLaterTick) { // It may still be in a tick of its own, as while its script starts again.
                withdraw();
            }
            averaging = new Averaging(tree, this, calls);
        }
        return tree.order() == order ? averaging : null;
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
            if (!isGrantedBeyond(grant.tick() - 1)) { // The pause is over. A late copy of a grant ends none.
                abandonOrder();
                commonTick = NO_TICK;
            }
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
