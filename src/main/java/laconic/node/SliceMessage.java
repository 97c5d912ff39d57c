package laconic.node;

import java.util.BitSet;
import java.util.List;

/** What the nodes of a run in slices need when workers are lost or late. An undisturbed run with all workers sends none of it. */
public sealed interface SliceMessage extends Message.OfSlices {

    /**
     * Where a slice has its server.
     *
     * @param term how many servers the slice has had before this one
     */
    record Host(int worker, int term) {}

    /** To or from the server of a slice that has moved. With a first server the message travels bare. */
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
     * Hub to worker: who takes part, and who serves which slice. The answer is a {@link Status}.
     *
     * @param number of all assignments, which grows
     * @param round with which new servers begin
     * @param processes for each worker the newest process that has sent a {@link Message.Join}; -1 for none
     * @param hosts for each slice
     */
    record Assignment(long number, long round, BitSet reachable, List<Long> processes, List<Host> hosts)
            implements SliceMessage {}

    /**
     * Worker to hub: what it has of each slice.
     *
     * @param number of the assignment that it has applied
     */
    record Status(long number, List<Holding> slices) implements SliceMessage {}

    /**
     * What a worker has of one slice.
     *
     * @param replicaRound the round whose model its replica is; {@link Message.Downlink#NONE} for the start
     * @param live false if a new process has the replica from a checkpoint, or has only the start
     * @param serverRound the round of the slice's server at this worker; {@link Message.Downlink#NONE} if it has none
     */
    record Holding(long replicaRound, boolean live, long serverRound) {}

    /**
     * To a worker: some slice is at this round, so earlier ones are over.
     *
     * @param number of the sender's assignment. After a return to a checkpoint, rounds of earlier ones mean nothing
     */
    record Ahead(long number, long round) implements SliceMessage {}
}
