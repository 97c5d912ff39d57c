package laconic.node;

import java.util.BitSet;
import java.util.List;

/** The recovery messages for lost or late workers when several servers share the model. An undisturbed run with all workers sends none. */
public sealed interface SliceMessage extends Message.OfSlices {

    /** The worker that hosts a slice's server. {@code term} is the number of earlier servers of the slice. */
    record Host(int worker, int term) {}

    /** Wraps a message to or from a slice's replacement server. Messages of a slice's first server are not wrapped. */
    record Addressed(int slice, int term, Message message) implements SliceMessage {

        @Override
        public long payloadBits() {
            return message.payloadBits();
        }

        @Override
        public long otherBytes() {
            return message.otherBytes();
        }
    }

    /**
     * Hub to worker: which workers take part, and which one serves each slice. The reply is a {@link Status}.
     *
     * @param number grows with each assignment
     * @param round the first round of new servers
     * @param reachable the workers that take part in rounds. A worker that is not in this set is returning or leaving
     * @param processes for each worker the newest process that has sent a {@link Message.Join}; -1 for none
     * @param hosts one for each slice
     * @param frozen the slices that are about to move. Their servers close no round
     */
    record Assignment(long number, long round, BitSet reachable, List<Long> processes, List<Host> hosts, BitSet frozen)
            implements SliceMessage {}

    /**
     * Worker to hub: the worker has caught up and wants to take part, or it is leaving.
     *
     * @param number the worker's assignment; the hub ignores any but the newest
     */
    record Presence(long number, boolean takesPart) implements SliceMessage {}

    /** State that travels between a worker and a slice's server beside the rounds, one piece at a time. */
    sealed interface Transfer extends SliceMessage {}

    /**
     * Returning worker to server: asks for the next ranges of the slice.
     *
     * @param number grows with each request; a retry has the same
     * @param held how many streams the last reply has covered
     * @param versions of all the worker's replicas
     */
    record RangesRequest(long number, int incarnation, int held, List<Long> versions) implements Transfer {

        /** Stands for the version of a replica that needs the whole state. */
        public static final long NO_STATE = 1L << 48;
    }

    /** The reply: a downlink that asks for no step, with offers for the first streams only. */
    record RangesReply(long number, Message.Downlink downlink) implements Transfer {

        /** The number of a reply without offers, which tells the worker to begin its requests. */
        public static final long UNASKED = 0;

        @Override
        public long payloadBits() {
            return downlink.payloadBits();
        }
    }

    /** A slice's previous host to its server: one vector of the residual or the momentum, which the server adds to its own. */
    record Residual(int index, float[] values) implements Transfer {

        @Override
        public long otherBytes() {
            return (long) Float.BYTES * values.length;
        }
    }

    /** The reply to a {@link Residual}: the server has added {@code count} vectors so far. */
    record ResidualReply(int count) implements Transfer {}

    /** Worker to hub: the worker's state of each slice, after it has applied assignment {@code number}. */
    record Status(long number, List<Holding> slices) implements SliceMessage {}

    /**
     * A worker's state of one slice.
     *
     * @param replicaRound the round whose model the replica holds; {@link Message.Downlink#NONE} for the initial model
     * @param live false if a new process has loaded the replica from a checkpoint, or has only the initial model
     * @param serverRound the round of the slice's server at this worker; {@link Message.Downlink#NONE} if it has none
     */
    record Holding(long replicaRound, boolean live, long serverRound) {}

    /**
     * To a worker: some slice has reached this round, so earlier rounds are over.
     *
     * @param number the sender's assignment. After a rollback to a checkpoint, the rounds of earlier assignments mean nothing
     */
    record Ahead(long number, long round) implements SliceMessage {}
}
