package laconic.method;

import java.util.BitSet;
import laconic.compress.Compressor;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * The interface of decentralized training methods, in which peers exchange updates without a server. Every peer sends increments of one
 * vector, x̂_i, to its neighbours, and moves towards their vectors.
 *
 * <p>{@link PeerHalf#absorb} is called once for each edge and tick, in the order of ticks and neighbours, with both ends' vectors of that
 * same tick. So what one end gains the other loses.
 */
public non-sealed interface GossipMethod extends Method {

    /** The vector x̂_i that peer i sends to its neighbours. */
    Stream stream();

    /** The stream at a neighbour's end, which holds a copy of x̂_i or only the newest increment. */
    default Stream copy() {
        return stream();
    }

    /**
     * Creates one peer's half. The method must request all its vectors in this call, always in the same order.
     *
     * @param peer its number, from 0 to n − 1
     */
    PeerHalf peer(int peer, PeerEnds ends);

    /**
     * The bits that the papers count for one tick of one peer. By default every neighbour gets one increment.
     *
     * @param bits the increment's size, as the papers count it
     */
    default double theoryBits(double bits, int neighbours) {
        return neighbours * bits;
    }

    /** A clause that says why all peers must be at the same tick; null if edges may advance independently. */
    default String needsTicks() {
        return null;
    }

    /** Whether the neighbours' replica of a peer can replace that peer's lost model. */
    default boolean survives() {
        return true;
    }

    /**
     * The factor in (0, 1] on the consensus step after peers were lost.
     *
     * @param whole the graph that the consensus step was chosen for
     * @param now the graph of the remaining peers
     */
    default double consensusScale(Mixing whole, Mixing now, BitSet members) {
        return 1;
    }

    /** The factor by which the theoretical consensus step falls in the worst connected part of the graph; at most 1. */
    static double consensusScale(Mixing whole, Mixing now, BitSet members, Compressor compressor, int dimension) {
        double alpha = compressor instanceof Compressor.Contractive contractive
                ? contractive.alpha(dimension)
                : 1 / (1 + ((Compressor.Unbiased) compressor).omega(dimension));
        if (whole instanceof MixingMatrix all && now instanceof MixingMatrix left) {
            double step = left.leastOfParts(members, part -> part.theoryConsensusStep(alpha));
            return Math.min(1, step / all.theoryConsensusStep(alpha));
        }
        return 1;
    }

    /**
     * One peer's part of the algorithm. A call that needs a gradient asks for it before it changes anything: if the gradient is not there
     * yet, the call is repeated.
     */
    interface PeerHalf {

        /**
         * Applies the flow of one edge: the weighted difference of its two ends' vectors.
         *
         * @param weight w_ij of the mixing matrix
         * @param mine the state x̂_i at the tick
         * @param theirs the neighbour's state x̂_j at the same tick
         */
        void absorb(double weight, double[] mine, double[] theirs);

        /** The same in synchronous gossip, where both ends' newest increments are known. */
        default void absorb(double weight, Reader mine, Reader theirs) {
            absorb(weight, mine.now(), theirs.now());
        }

        /** One step: writes the next increment of x̂_i. */
        void step(long tick, Oracle oracle);

        /** The part of a step that the increment does not depend on. Called after sending, and before the tick's flows. */
        default void finish(long tick, Oracle oracle) {
            // The increment is the whole step.
        }

        /**
         * Computes the next step's gradient while the increment travels, if that gradient does not depend on this tick's flows. Whether and
         * when this is called changes no bit of the result.
         *
         * @param tick the next step's tick
         */
        default void prepare(long tick, Oracle oracle) {
            // By default the flows move the model, so the next gradient must wait for them.
        }

        /** x_i, shape (d). */
        double[] model();

        /** As {@link #model}, but does not copy a packed model. */
        default StateVector state() {
            return StateVector.of(model());
        }

        /** Restores a lost peer from its neighbours' copy: x_i := x̂_i. The rest of the peer's state is lost. */
        default void restore(double[] xHat) {
            Vectors.copy(xHat, model());
        }

        /** Called after the peer has overwritten {@link #state} with the peers' mean, or with another peer's model. */
        default void onModelReplaced() {
            // By default no other state depends on the model.
        }

        /** Called when the set of participants changes, from the next step on. All participants are notified at the same tick. */
        default void renew() {
            // By default a peer's state does not depend on who takes part.
        }
    }

    /** A peer's context: gives a method the writer of the peer's stream, and private vectors. */
    @FunctionalInterface
    interface PeerEnds {

        /** The writer of x̂_i, which the neighbours read. */
        Writer show();

        /** A vector that only this peer holds, part of its checkpoint; starts as a copy of {@code start}. */
        default double[] vector(double[] start) {
            return start.clone();
        }

        /** Makes a vector part of this peer's checkpoint, and returns it. */
        default StateVector state(StateVector vector) {
            return vector;
        }

        /** Announces coordinates of the model before they change. A training loop with fragments adds that change to its own model. */
        default void beforeChange(StateVector model, Span span) {}
    }
}
