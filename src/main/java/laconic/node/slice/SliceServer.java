package laconic.node.slice;

import java.util.OptionalLong;
import laconic.math.Ranges;
import laconic.node.AdaptiveTimeout;
import laconic.node.Durable;
import laconic.node.ForwardingOutbox;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.RemoteEvaluation;
import laconic.node.Report;
import laconic.node.Schedule;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.node.server.Barrier;
import laconic.node.server.RoundPolicy;
import laconic.node.server.ServerNode;

/**
 * The server of one slice: its {@link ServerNode}, and that node's outbox. When an evaluation is due, or the run ends, it sends the hub its
 * part of the model and waits.
 */
final class SliceServer extends ForwardingOutbox {

    private final SlicedNode owner;
    private final SliceSetup setup;
    private final int slice;
    private final int term;
    private final ServerNode node;
    private final AdaptiveTimeout timeout;

    /** What the hub has not answered yet; it is sent again until then. */
    private Message.Part told;

    /** Whether that is for an evaluation. */
    private boolean evaluates;

    private boolean halted;
    /** The newest round in which a worker has said why it has no gradient. */
    private long failure = Message.Downlink.NONE;

    SliceServer(SlicedNode owner, SliceSetup setup, int slice, int term) {
        this.owner = owner;
        this.setup = setup;
        this.slice = slice;
        this.term = term;
        Plan plan = setup.plans().apply(slice);
        RoundPolicy closing = new SliceBarrier(new Barrier(setup.participation(), plan.n()), this);
        Schedule schedule = new Schedule(
                null,
                setup.evaluateEvery(),
                Double.NaN,
                Stop.after(setup.rounds()),
                Durable.Policy.NONE,
                ModelRetention.NOTHING,
                RemoteEvaluation.withoutFetching(setup.sendsModel()));
        node = new ServerNode(setup.slices().methods().get(slice), plan, closing, schedule, 0);
        timeout = new AdaptiveTimeout(plan.retry());
    }

    ServerNode node() {
        return node;
    }

    @Override
    protected Outbox host() {
        return owner.out();
    }

    /** Whether the run ends: it only closes rounds that another slice has closed. */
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
            released(result);
        } else if (from == setup.plan().hub()) {
            halted = true;
            told = evaluates ? told : null;
        } else {
            failure = message instanceof Message.Broken ? node.nextRound() : failure;
            node.onMessage(from, message, this);
        }
    }

    /** The hub lets the slice go on after this round. If that is another round than the last one, the hub has missed a message. */
    private void released(Message.EvaluationResult result) {
        if (told != null && told.round() == result.round()) {
            told = null;
            evaluates = false;
            halted = false;
            node.onMessage(owner.self(), result, this);
        } else {
            repeat();
        }
    }

    /** Some slice has moved, so the hub collects the parts anew. */
    void resume() {
        halted = false;
        told = evaluates ? told : null;
        repeat();
    }

    /** Closes the rounds that are over elsewhere, as far as no answer is to come. */
    void proceed() {
        long before = Long.MIN_VALUE;
        while (isOvertaken() && node.nextRound() > before) {
            before = node.nextRound();
            node.closeIfOver(this);
        }
        if (halted) {
            tell(node.rounds());
        }
    }

    /** Sends the hub this slice's part of the model, or only its digest. */
    private void tell(long round) {
        if (told == null || told.round() != round) {
            told = setup.sendsModel()
                    ? new Message.Part(round, Ranges.of(node.model().clone()), node.counts(this), OptionalLong.empty())
                    : new Message.Part(
                            round,
                            node.ranges(),
                            node.counts(this),
                            OptionalLong.of(node.ranges().digest(setup.slices().bounds()[slice])));
            timeout.ask(nanos());
            repeat();
        }
    }

    private void repeat() {
        if (told != null) {
            super.send(setup.plan().hub(), Slices.addressed(slice, term, told));
        }
    }

    /** Whether the hub's answer is missing. */
    boolean awaitsHub() {
        return told != null;
    }

    /** Sends the hub again what it has not answered in time. */
    void retry() {
        if (told != null && timeout.isOver(nanos())) {
            timeout.askAgain(nanos());
            repeat();
        }
    }

    @Override
    public void send(int to, Message message) {
        if (message instanceof Message.EvaluationRequest request) {
            evaluates = true;
            tell(request.round());
        } else {
            owner.send(to, slice, message);
        }
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        owner.wakeServer(slice, nanos, timer);
    }

    /** Rows, rounds and lost workers are the hub's to report: it sees all slices. */
    @Override
    public void report(Report report) {
        owner.observer().reports(slice, term, node, report);
        if (report instanceof Report.Finished end && end.outcome() != Report.Outcome.STOPPED) {
            owner.ends(new Message.Broken(end.outcome(), end.reason()));
        } else if (report instanceof Report.Incident incident && isNews(incident.kind())) {
            super.report(incident);
        }
    }

    private boolean isNews(Report.Incident.Kind kind) {
        return switch (kind) {
            case WORKER_LOST, WORKER_RETURNED -> false;
            case JOINED -> slice == 0;
            case ASKED_AGAIN -> !halted;
            default -> true;
        };
    }
}
