package laconic.node.gossip;

import java.util.function.Consumer;

/** Calls to a {@link LoopPeerNode} beside the ticks. Each reply completes in a later event of the calling node. */
public interface PeerCalls {

    /** The source of a peer that keeps the model that it has. */
    int NO_SOURCE = -1;

    /**
     * A peer's model, as it has arrived.
     *
     * @param addTo adds the model to an array
     */
    record Model(long tick, Consumer<double[]> addTo) {}

    PeerReply<Model> model(int peer);

    /** As {@link LoopPeerNode#prepareReturn}. */
    PeerReply<Long> prepareReturn(int peer, int epoch, long tick, int source);
}
