package laconic.node.gossip;

import java.util.List;
import java.util.function.Consumer;

/**
 * Calls to a {@link LoopPeerNode} beside the ticks. Each reply completes in a later event of the calling node.
 *
 * <p>The coordinator's calls are <b>orders</b>, whose numbers rise, also from one coordinator to the next. An order ends a peer's work on
 * all earlier ones.
 */
public interface PeerCalls {

    /** The source of a peer that keeps the model that it has. */
    int NO_SOURCE = -1;

    /**
     * A peer's model, as it has arrived.
     *
     * @param pieces little-endian numbers, of the type in which peers store their models
     */
    record Model(long tick, List<byte[]> pieces) {}

    /**
     * Asks for a part of a mean.
     *
     * @param isUp whether it is the mean of the callee's subtree, and not the common model
     * @param heldDigest of the caller's copy of the callee's x̂; null for none
     */
    record MeanPart(MeanTree tree, int part, boolean isUp, Long heldDigest) {}

    /**
     * A peer holds the common model.
     *
     * @param hasCounted whether its own model is in that mean
     * @param distance the squared distance of its own model from the mean
     * @param moved the mean's squared length
     */
    record Averaged(boolean hasCounted, double distance, double moved, long digest) {

        /** The reply of a peer that is being stopped, and takes no part. */
        public static final Averaged DECLINED = new Averaged(false, -1, -1, 0);
    }

    PeerReply<Model> model(int peer);

    /** Gives the sink a neighbour's x̂ in pieces as those of a {@link Model}, unless it has this digest. The result is its digest. */
    PeerReply<Long> shown(int peer, long heldDigest, Consumer<byte[]> sink);

    PeerReply<byte[]> meanPart(int peer, MeanPart request);

    /** As {@link LoopPeerNode#prepareReturn}. */
    PeerReply<Long> prepareReturn(int peer, long order, int epoch, long tick, int source);

    /** As {@link LoopPeerNode#copy}. */
    PeerReply<Boolean> copy(int peer, long order, List<Integer> neighbours);

    /** As {@link LoopPeerNode#average}. */
    PeerReply<Averaged> average(int peer, MeanTree tree);
}
