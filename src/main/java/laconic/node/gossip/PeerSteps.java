package laconic.node.gossip;

import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.GossipMethod;
import laconic.node.Gradients;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.StepGradients;
import laconic.replica.Outlet;
import laconic.replica.Writer;

/**
 * Runs one gossip peer's training steps and holds the peer's own vectors. A step has two parts: writing the increment, and the work that
 * the increment does not depend on. Either part may wait for a gradient, but the increment is written only once.
 */
final class PeerSteps implements GossipMethod.PeerEnds {

    /** The writer of x̂_i, the vector that this peer sends to its neighbours. */
    final Outlet own;

    final GossipMethod.PeerHalf half;
    final StepGradients gradients;
    private final List<StateVector> vectors = new ArrayList<>();
    private boolean written;

    /** @param minRetained the least number of increments of x̂_i to retain for resending, ≥ 1 */
    PeerSteps(GossipMethod method, Plan plan, int peer, int minRetained, Gradients data) {
        own = new Outlet(method.stream(), peer, plan.n(), plan.randomness(), plan.wire(), minRetained);
        half = method.peer(peer, this);
        gradients = new StepGradients(data, plan);
    }

    /**
     * Runs or resumes the step of a tick.
     *
     * @param show called once the increment is written
     * @return false if a gradient is pending: the peer {@link #isWaiting} for it, and then calls this again
     */
    boolean tryStep(long tick, Runnable show, Outbox out) {
        if (!written) {
            long version = own.version();
            if (!gradients.runStep(tick, oracle -> half.step(tick, oracle), out)) {
                if (own.version() != version) {
                    throw new IllegalStateException(
                            "a peer's step asks for a gradient after it has written its increment");
                }
                return false;
            }
            written = true;
            show.run();
        }
        if (!gradients.runStep(tick, oracle -> half.finish(tick, oracle), out)) {
            return false;
        }
        written = false;
        gradients.settle(true);
        return true;
    }

    /** Computes the next gradient early, if it does not depend on the flows of this tick. */
    void prepare(long tick) {
        gradients.prefetch(tick, oracle -> half.prepare(tick, oracle));
    }

    /** Whether a step has begun and waits for a gradient. */
    boolean isWaiting() {
        return gradients.isWaiting();
    }

    /** Writes the peer's vectors, without the state of the gradient source. */
    void save(StateWriter out) {
        own.save(out);
        vectors.forEach(out::state);
    }

    void load(StateReader in) throws DecodeException {
        own.load(in);
        for (StateVector vector : vectors) {
            in.state(vector);
        }
    }

    @Override
    public Writer show() {
        return own;
    }

    @Override
    public double[] vector(double[] start) {
        return state(StateVector.of(start.clone())).doubles();
    }

    @Override
    public StateVector state(StateVector vector) {
        vectors.add(vector);
        return vector;
    }

    @Override
    public void beforeChange(StateVector model, Span span) {
        gradients.source.beforeChange(0, model, span, null);
    }
}
