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
     * @param processes for each worker the newest process that has sent a {@link Message.Join}; -1 for none
     * @param hosts one for each slice
     */
    record Assignment(long number, long round, BitSet reachable, List<Long> processes, List<Host> hosts)
            implements SliceMessage {}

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
