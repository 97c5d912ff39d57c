package laconic.node.slice;

import java.util.OptionalLong;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.ServerMethod;
import laconic.node.AdaptiveTimeout;
import laconic.node.Durable;
import laconic.node.ForwardingOutbox;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.server.Barrier;
import laconic.node.server.RoundPolicy;
import laconic.node.server.ServerNode;

/**
 * Runs the {@link ServerNode} for one slice of the model inside a worker, and acts as that node's outbox. When an evaluation is due or the
 * run ends, it sends the hub its part of the model and waits.
 */
final class SliceServer extends ForwardingOutbox {

    final SlicedNode owner;
    private final SliceSetup setup;
    private final int slice;
    private final int term;
    final ServerNode node;
    private final AdaptiveTimeout timeout;

    /** The part that is resent until the hub answers; null if there is none. */
    private Message.Part pendingPart;

    private boolean forEvaluation;

    private boolean halted;
    /** The newest round in which a worker has reported a failure instead of a gradient. */
    private long failure = Message.Downlink.NONE;

    /** How many vectors of the previous server this one has added to its own. */
    private int inherited;

    SliceServer(SlicedNode owner, SliceSetup setup, int slice, int term) {
        this.owner = owner;
        this.setup = setup;
        this.slice = slice;
        this.term = term;
        Plan plan = setup.plans().apply(slice);
        RoundPolicy policy = new SliceBarrier(new Barrier(setup.participation(), plan.n()), setup, this);
        Schedule schedule = new Schedule(
                null,
                setup.cadence().atEachPause(),
                Double.NaN,
                Stop.after(setup.rounds()),
                Durable.Policy.NONE,
                ModelRetention.NOTHING,
                RemoteEvaluation.withoutFetching(setup.sendsModel()));
        node = new ServerNode(setup.slices().methods().get(slice), plan, policy, schedule, 0, owner.scratch);
        timeout = new AdaptiveTimeout(plan.retry());
    }

    /** Whether the slice is about to move. */
    boolean isFrozen() {
        return owner.assignment().frozen().get(slice);
    }

    @Override
    protected Outbox host() {
        return owner.out();
    }

    /** Whether the run is ending. This server then closes only rounds that another slice has closed. */
    boolean isHalted() {
        return halted;
    }

    boolean isOvertaken() {
        return node.nextRound() < owner.newestRound();
    }

    boolean hasFailure(long round) {
        return failure == round;
    }

    void onMessage(int from, Message message) {
        if (message instanceof Message.EvaluationResult result) {
            onRelease(result);
        } else if (message instanceof SliceMessage.Residual residual) {
            inherit(residual);
            owner.send(from, slice, new SliceMessage.ResidualReply(inherited));
        } else if (from == setup.plan().hub()) {
            halted = true;
            pendingPart = forEvaluation ? pendingPart : null;
        } else {
            failure = message instanceof Message.NodeFailure ? node.nextRound() : failure;
            node.onMessage(from, message, this);
        }
    }

    private void inherit(SliceMessage.Residual residual) {
        if (residual.index() != inherited || inherited == node.vectors().size()) {
            return;
        }
        StateVector own = node.vectors().get(inherited++);
        float[] values = residual.values();
        if (values.length == own.length()) {
            own.change(Span.all(values.length), (array, from, count, at) -> {
                for (int j = 0; j < count; j++) {
                    array[from + j] += values[at + j];
                }
            });
        }
    }

    /** Continues after the round that the hub releases. If that is not the pending round, the hub has missed the part, so it is resent. */
    private void onRelease(Message.EvaluationResult result) {
        if (pendingPart != null && pendingPart.round() == result.round()) {
            pendingPart = null;
            forEvaluation = false;
            halted = false;
            node.onMessage(owner.self, result, this);
        } else {
            repeat();
        }
    }

    /** Called when a slice has moved, because the hub then collects all parts again. */
    void resume() {
        halted = false;
        pendingPart = forEvaluation ? pendingPart : null;
        repeat();
    }

    /** Closes the rounds that other slices have closed, unless an uplink is still expected. */
    void proceed() {
        long before = Long.MIN_VALUE;
        while (isOvertaken() && node.nextRound() > before) {
            before = node.nextRound();
            node.closeIfOver(this);
        }
        if (halted) {
            sendPart(node.rounds());
        }
    }

    /** Sends the hub this slice's part of the model, or only its digest. */
    private void sendPart(long round) {
        if (pendingPart == null || pendingPart.round() != round) {
            Ranges x = setup.sendsModel() ? Ranges.of(node.model().clone()) : node.ranges();
            OptionalLong digest = setup.sendsModel() ? OptionalLong.empty() : OptionalLong.of(digest(x));
            pendingPart = new Message.Part(round, x, node.counts(this), digest);
            timeout.onRequest(nanos());
            repeat();
        }
    }

    /**
     * A repeatable model has the same digest in any slices and ranges, which takes a pass over the whole slice. Any other model takes its
     * replicas' digests, which the rounds keep up to date.
     */
    private long digest(Ranges x) {
        ServerMethod method = setup.slices().methods().get(slice);
        long offset = setup.slices().bounds()[slice];
        if (method.isRepeatable()) {
            return x.digest(offset);
        }
        long digest = offset;
        for (int s = 0; s < method.streams().size(); s++) {
            digest = Message.Downlink.digest(digest, node.shared(s, owner.self).digest());
        }
        return digest;
    }

    private void repeat() {
        if (pendingPart != null) {
            super.send(setup.plan().hub(), setup.slices().addressed(slice, term, pendingPart));
        }
    }

    boolean awaitsHub() {
        return pendingPart != null;
    }

    void retry() {
        if (pendingPart != null && timeout.isExpired(nanos())) {
            timeout.onRetry(nanos());
            repeat();
        }
    }

    @Override
    public void send(int to, Message message) {
        if (message instanceof Message.EvaluationRequest request) {
            forEvaluation = true;
            sendPart(request.round());
        } else {
            owner.send(to, slice, message);
        }
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        owner.wakeServer(slice, nanos, timer);
    }

    /** Drops reports of rows, rounds and lost workers. The hub reports those, because it sees all slices. */
    @Override
    public void report(Report report) {
        owner.observer().onReport(slice, term, node, report);
        if (report instanceof Report.Finished end && end.outcome() != Report.Outcome.STOPPED) {
            owner.reportEnd(new Message.NodeFailure(end.outcome(), end.reason()));
        } else if (report instanceof Report.Incident incident && shouldForward(incident.kind())) {
            super.report(incident);
        }
    }

    private boolean shouldForward(Report.Incident.Kind kind) {
        return switch (kind) {
            case WORKER_LOST, WORKER_RETURNED -> false;
            case JOINED -> slice == 0;
            case ASKED_AGAIN -> !halted;
            default -> true;
        };
    }
}
