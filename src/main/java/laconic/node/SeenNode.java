package laconic.node;

import java.util.BitSet;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.Saved;
import laconic.math.Ranges;

/**
 * A worker or peer whose model the hub has looked at: it answers looks beside whatever the node itself does, the newest only.
 */
public final class SeenNode implements Node {

    private final Node node;
    private final Looks looks;
    private final int hub;
    private final LongWork longWork;
    private long round;
    private Looks.Pending pending;
    /** A look that waits until the node holds its model; null for none. */
    private Message.Look waiting;
    /** The newest look, whose file the hub may fetch. */
    private Looks.Pending newest;

    /** @param plan of the run's nodes */
    public SeenNode(Node node, Looks looks, Plan plan) {
        this.node = node;
        this.looks = looks;
        hub = plan.hub();
        longWork = new LongWork(Timer.Cause.LOOKING, plan);
    }

    @Override
    public void onStart(Outbox out) {
        node.onStart(out);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.Look look) {
            if (pending == null || look.round() != round) {
                waiting = look;
            }
        } else if (message instanceof Message.Fetch fetch) {
            fetch(fetch, out);
        } else {
            node.onMessage(from, message, out);
        }
        beginLook(out);
    }

    private void beginLook(Outbox out) {
        Ranges held = waiting == null || waiting.x().length > 0 ? null : node.heldModel(waiting.round());
        if (held != null || waiting != null && waiting.x().length > 0) {
            round = waiting.round();
            newest = looks.at(waiting, held);
            waiting = null;
            pending = newest;
            answer(out);
        }
    }

    private void fetch(Message.Fetch fetch, Outbox out) {
        if (newest == null || fetch.round() > round && round >= 0) {
            out.send(hub, new Message.Unseen(fetch.round(), "the process that evaluated the model was replaced"));
        } else if (fetch.round() == round) {
            pending = newest.chunk(fetch.index());
            answer(out);
        }
    }

    @Override
    public Ranges heldModel(long rounds) {
        return node.heldModel(rounds);
    }

    private void answer(Outbox out) {
        Message answer = pending.answer();
        if (answer == null) {
            out.wakeOnNews(pending, new Timer(Timer.Cause.LOOK, round));
            longWork.begins(round, out);
        } else {
            longWork.ends();
            pending = null;
            out.send(hub, answer);
        }
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (timer.cause() != Timer.Cause.LOOK && timer.cause() != Timer.Cause.LOOKING) {
            node.onTimer(timer, out);
            beginLook(out);
        } else if (pending != null && timer.number() == round) {
            Message.Working working = longWork.due(timer, out);
            if (working == null) {
                answer(out);
            } else {
                out.send(hub, working);
            }
        }
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        node.onPeers(reachable, out);
    }

    @Override
    public Saved save() {
        return node.save();
    }

    @Override
    public void restore(Saved snapshot, List<Saved> entries) throws DecodeException {
        node.restore(snapshot, entries);
    }
}
