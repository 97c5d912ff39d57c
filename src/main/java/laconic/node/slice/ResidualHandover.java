package laconic.node.slice;

import java.util.List;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.node.AdaptiveTimeout;
import laconic.node.Plan;
import laconic.node.SliceMessage;
import laconic.node.server.ServerNode;

/**
 * Sends the residual and the momentum of a slice that has moved to its new server, one range at a time. That server has begun with zeros,
 * and adds what arrives. So the rounds wait for the transfer only if the slice has to move again.
 */
final class ResidualHandover {

    private final SliceWorker worker;
    private final List<StateVector> vectors;
    private final AdaptiveTimeout timeout;
    /** The vector that is sent next, or is under way. */
    private int index;

    private boolean open;

    /** @param worker this node's end of the slice */
    ResidualHandover(SliceWorker worker, ServerNode previous, Plan plan) {
        this.worker = worker;
        vectors = previous.vectors();
        timeout = new AdaptiveTimeout(plan.retry().startingAtMin());
    }

    void proceed() {
        if (!open) {
            open = true;
            timeout.onRequest(worker.nanos());
            send();
        }
    }

    /** Returns whether the server has all vectors. */
    boolean onReply(SliceMessage.ResidualReply reply) {
        if (reply.count() > index) {
            timeout.onReply(worker.nanos());
            index = reply.count();
            open = false;
        }
        return index >= vectors.size();
    }

    void retry() {
        if (open && timeout.isExpired(worker.nanos())) {
            timeout.onRetry(worker.nanos());
            send();
        }
    }

    private void send() {
        StateVector vector = vectors.get(index);
        worker.toServer(
                new SliceMessage.Residual(index, Ranges.of(List.of(vector)).floats(0, vector.length())));
    }
}
