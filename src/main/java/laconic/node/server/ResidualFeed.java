package laconic.node.server;

import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import laconic.compress.Payload;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.ServerMethod;
import laconic.node.StepGradients;
import laconic.replica.Fold;
import laconic.replica.Proposal;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * Tells a training loop's gradient source what a worker has sent, and which coordinates of the model are about to change. The loop merges
 * both into its own model. Does nothing unless the method {@linkplain ServerMethod#leavesResidual leaves the residual} to the loop.
 */
final class ResidualFeed {

    /** A range of the model, and the uplink that belongs to it. */
    private record Range(long offset, StateVector x, Proposal uplink) {}

    private final StepGradients gradients;
    private final Map<Replica, Range> ranges = new IdentityHashMap<>();
    private final List<Replica> ends;

    ResidualFeed(ServerMethod method, WorkerStreams streams, StepGradients gradients) {
        this.gradients = gradients;
        ends = streams.ends();
        Iterator<Stream> model = method.modelStreams().iterator();
        long offset = 0;
        for (Replica end : ends) {
            if (method.leavesResidual() && end instanceof Proposal uplink) {
                Replica x = (Replica) streams.down(model.next());
                ranges.put(x, new Range(offset, x.state(), uplink));
                offset += x.state().length();
            }
        }
    }

    /** The step ends. {@code counted} is whether the server has counted its uplink. */
    void sent(boolean counted) {
        for (Replica end : ends) {
            Range range = ranges.get(end);
            if (range != null) {
                Payload payload = counted ? range.uplink.pendingPayload() : null;
                gradients.source.beforeChange(
                        range.offset, range.x, payload == null ? Span.EMPTY : payload.span(), payload);
            }
        }
    }

    /** @param increment null if the state will be replaced */
    void beforeChange(Replica replica, Payload increment) {
        Range range = ranges.get(replica);
        if (range != null && increment != null && replica.stream().fold() instanceof Fold.Rounded fold) {
            gradients.source.beforeAdding(
                    range.offset, range.x, increment, fold.add().rate().applyAsDouble(replica.version()));
        } else if (range != null) {
            gradients.source.beforeChange(
                    range.offset, range.x, increment == null ? Span.all(range.x.length()) : increment.span(), null);
        }
    }

    /** All replicas are about to be replaced. */
    void beforeReplacing() {
        ends.forEach(end -> beforeChange(end, null));
    }
}
