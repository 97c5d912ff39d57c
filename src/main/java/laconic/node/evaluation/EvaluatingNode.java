package laconic.node.evaluation;

import laconic.math.Ranges;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.ProgressHeartbeat;
import laconic.node.Timer;

/** Wraps a worker or peer so that it also answers the hub's evaluation requests. Only the newest request is answered. */
public final class EvaluatingNode extends NodeWrapper {

    private final AsyncEvaluator evaluator;
    private final int hub;
    private final ProgressHeartbeat heartbeat;
    private long round;
    private AsyncEvaluator.Pending pending;
    /** A request that waits until the node holds the model to evaluate; null for none. */
    private Message.EvaluationRequest waiting;
    /** The newest evaluation, whose model file the hub may fetch. */
    private AsyncEvaluator.Pending newest;

    public EvaluatingNode(Node node, AsyncEvaluator evaluator, Plan plan) {
        super(node);
        this.evaluator = evaluator;
        hub = plan.hub();
        heartbeat = new ProgressHeartbeat(Timer.Cause.EVALUATION_HEARTBEAT, plan);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.EvaluationRequest request) {
            if (pending == null || request.round() != round) {
                waiting = request;
            }
        } else if (message instanceof Message.Fetch fetch) {
            fetch(fetch, out);
        } else {
            node.onMessage(from, message, out);
        }
        beginEvaluation(out);
    }

    private void beginEvaluation(Outbox out) {
        Ranges held = waiting == null || waiting.hasModel() ? null : node.heldModel(waiting.round());
        if (held != null || waiting != null && waiting.hasModel()) {
            round = waiting.round();
            newest = evaluator.at(waiting, held);
            waiting = null;
            pending = newest;
            answer(out);
        }
    }

    private void fetch(Message.Fetch fetch, Outbox out) {
        if (newest == null || fetch.round() > round && round >= 0) {
            out.send(
                    hub,
                    new Message.EvaluationFailure(fetch.round(), "the process that evaluated the model was replaced"));
        } else if (fetch.round() == round) {
            pending = newest.chunk(fetch.index());
            answer(out);
        }
    }

    private void answer(Outbox out) {
        Message answer = pending.answer();
        if (answer == null) {
            out.wakeWhenDone(pending, new Timer(Timer.Cause.EVALUATION, round));
            heartbeat.start(round, out);
        } else {
            heartbeat.stop();
            pending = null;
            out.send(hub, answer);
        }
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (timer.cause() != Timer.Cause.EVALUATION && timer.cause() != Timer.Cause.EVALUATION_HEARTBEAT) {
            node.onTimer(timer, out);
            beginEvaluation(out);
        } else if (pending != null && timer.number() == round) {
            Message.Heartbeat working = heartbeat.onTimer(timer, out);
            if (working == null) {
                answer(out);
            } else {
                out.send(hub, working);
            }
        }
    }
}
