package laconic.node;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import laconic.coding.Chunks;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.replica.CatchUp;
import laconic.replica.Increment;

/** What nodes tell each other. */
public sealed interface Message {

    /** Bits of the payloads and states that it carries, headers excluded; models for evaluation are not counted. */
    default long payloadBits() {
        return 0;
    }

    /** Bytes of what it carries besides training: models for evaluation, model files, a training loop's buffers and state. */
    default long otherBytes() {
        return 0;
    }

    /** The kinds are in {@link SliceMessage}. */
    non-sealed interface OfSlices extends Message {}

    /**
     * Server to worker: take part in a round.
     *
     * @param term the server's term; a worker ignores lower ones than it has seen
     * @param incarnation the addressee's incarnation
     * @param round the round
     * @param coins how the server's coins fell, bit k for the k-th coin
     * @param acknowledged the round of the last uplink of this incarnation that counted; {@link #NONE} where none did
     * @param offers for every stream of the method, in its order, what brings the worker's copy to the server's version: the
     *     increments or the state; for an uplink stream an empty replay, which names the base version
     * @param digest of all copies' states at those versions, see {@link #digest(long, long)}
     */
    record Downlink(
            int term, int incarnation, long round, int coins, long acknowledged, List<CatchUp> offers, long digest)
            implements Message {

        /** No round. */
        public static final long NONE = -2;

        /** The digest of the streams so far and one more; it starts at 0. */
        public static long digest(long soFar, long next) {
            return SeededRandomness.mix(soFar) + next;
        }

        @Override
        public long payloadBits() {
            return offers.stream().mapToLong(CatchUp::bits).sum();
        }
    }

    /**
     * Worker to server: the answer to a downlink.
     *
     * @param incarnation the sender's incarnation
     * @param round the round it answers
     * @param versions of the downlink streams, in the method's order
     * @param increments of the uplink streams, in the method's order; empty where the worker declines: a gradient
     *     is not finite, or will not be there
     * @param lostBits payload bits of earlier uplinks of this incarnation that did not count
     * @param repeatedBits payload bits of uplinks that it sent again
     */
    record Uplink(
            int incarnation, long round, long[] versions, List<Increment> increments, long lostBits, long repeatedBits)
            implements Message {

        @Override
        public long payloadBits() {
            return increments.stream().mapToLong(Increment::bits).sum();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Uplink that
                    && incarnation == that.incarnation
                    && round == that.round
                    && Arrays.equals(versions, that.versions)
                    && increments.equals(that.increments)
                    && lostBits == that.lostBits
                    && repeatedBits == that.repeatedBits;
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(round) + increments.hashCode();
        }
    }

    /**
     * Server to worker, before an evaluation: the next downlink's increments, without a step. The worker then holds the model. The downlink
     * itself follows the evaluation, and lacks these increments.
     */
    record Update(Downlink downlink) implements Message {
        @Override
        public long payloadBits() {
            return downlink.payloadBits();
        }
    }

    /** Worker to server: I have the {@link Update} for this round. */
    record Updated(int incarnation, long round) implements Message {}

    /**
     * Worker to server, peer to coordinator: I hold no state, or one that does not match; I want to take part from here on.
     *
     * @param nonce names this attempt; a repeat has the same. To the hub of slices it is the number of the new process
     */
    record Join(long nonce) implements Message {}

    /** Server to worker: the answer to a join. The state comes with the next downlink. */
    record Welcome(long nonce, int term, int incarnation) implements Message {}

    /** Peer to neighbour. */
    sealed interface Gossip extends Message {

        /** The {@link Epoch}'s number: what belongs to another one is not taken. */
        int epoch();
    }

    /**
     * Peer to neighbour: what the neighbour's copy of x̂ lacks.
     *
     * @param offer the increments that it has not acknowledged, or the whole vector
     * @param acknowledged the version of the neighbour's x̂ that the sender holds; -1 for none
     * @param digest of the sender's x̂ after them
     */
    record Exchange(int epoch, CatchUp offer, long acknowledged, long digest) implements Gossip {

        @Override
        public long payloadBits() {
            return offer.bits();
        }
    }

    /**
     * Peer to neighbour, without a global round: the sender's half of an exchange over their edge.
     *
     * @param number of the exchange on this edge, from 0
     * @param offer what brings the neighbour's copy from the sender's half of the exchange before to that of this one
     * @param digest of the sender's x̂ then
     */
    record Meeting(int epoch, long number, CatchUp offer, long digest) implements Gossip {

        @Override
        public long payloadBits() {
            return offer.bits();
        }
    }

    /**
     * Peer to neighbour: I have lost x̂_i; what do you hold of it?
     *
     * @param whole whether to send the vector itself, instead of its version and digest
     */
    record Recall(int epoch, boolean whole) implements Gossip {}

    /**
     * Peer to neighbour: what I hold of your x̂.
     *
     * @param version 0 for nothing
     * @param state shape (d), or empty
     */
    record Recollection(int epoch, long version, long digest, double[] state) implements Gossip {

        @Override
        public long payloadBits() {
            return 64L * state.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Recollection that
                    && epoch == that.epoch
                    && version == that.version
                    && digest == that.digest
                    && Arrays.equals(state, that.state);
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(version) + Long.hashCode(digest);
        }
    }

    /**
     * Coordinator to peer: run until {@code tick} ticks are done, then report.
     *
     * @param epoch who takes part
     * @param lost members that were lost since the epoch began: do not wait for them
     */
    record Grant(long tick, Epoch epoch, BitSet lost) implements Message {}

    /**
     * Coordinator to peer, without a global round: go on, and report when {@code grant.tick} own steps are done; or
     * rest, which is to take no further step, and report.
     *
     * @param number of all that the coordinator asks, from 1; what it asked earlier does not count any more
     */
    record Ask(long number, boolean rest, Grant grant) implements Message {}

    /**
     * Peer to coordinator: where it stands after {@code tick} ticks.
     *
     * @param model x_i, shape (d)
     * @param gossipBits payload bits sent so far, once per receiver, repeats included
     * @param repeatedBits the part that was sent again
     * @param theoryBits the papers' count
     * @param wireBytes bytes over the transport; -1 where there is none
     * @param repairs increments and states that were sent again, or instead of lost ones
     * @param abandoned flows that may have been taken at this end only
     */
    record PeerStatus(
            long tick,
            double[] model,
            long gossipBits,
            long repeatedBits,
            double theoryBits,
            long wireBytes,
            long repairs,
            long abandoned)
            implements Message {

        @Override
        public long otherBytes() {
            return 8L * model.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof PeerStatus that
                    && tick == that.tick
                    && Arrays.equals(model, that.model)
                    && gossipBits == that.gossipBits
                    && repeatedBits == that.repeatedBits
                    && theoryBits == that.theoryBits
                    && wireBytes == that.wireBytes
                    && repairs == that.repairs
                    && abandoned == that.abandoned;
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(tick) + Arrays.hashCode(model);
        }
    }

    /**
     * Peer to coordinator, without a global round: how far it has come.
     *
     * @param status its tick counts its own steps
     * @param heard the number of the newest {@link Ask} that it has heard
     * @param rests whether it takes no further step and no exchange of its is open
     * @param lagMax the most steps it has been ahead of an edge's last exchange
     * @param exchanges that it has taken over each of its edges, in the order of neighbours, counted from the edge's epoch times
     *     2^32 on
     */
    record Progress(PeerStatus status, long heard, boolean rests, int lagMax, long[] exchanges) implements Message {

        @Override
        public long otherBytes() {
            return status.otherBytes();
        }

        /** Whether it was said after another word of the same peer. */
        public boolean after(Progress other) {
            long more = Arrays.stream(exchanges).sum()
                    - Arrays.stream(other.exchanges).sum();
            return more > 0 || more == 0 && status.tick >= other.status.tick;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Progress that
                    && status.equals(that.status)
                    && heard == that.heard
                    && rests == that.rests
                    && lagMax == that.lagMax
                    && Arrays.equals(exchanges, that.exchanges);
        }

        @Override
        public int hashCode() {
            return 31 * status.hashCode() + Arrays.hashCode(exchanges);
        }
    }

    /**
     * Worker to server, peer to neighbours: I have heard, and my gradient takes a while; to the hub, of a {@link EvaluationRequest}: it takes a
     * while. Said now and then, so that nobody takes long work for a message that was lost.
     *
     * @param round or tick of the step, or of the look
     * @param againNanos after which it is said again if the work still takes
     */
    record Working(long round, long againNanos) implements Message {}

    /**
     * To the hub: a peer cannot go on, or a worker's gradient failed, which matters where the round has no other. With the outcome
     * {@link Report.Outcome#STOPPED}: the node has left the run.
     */
    record Broken(Report.Outcome outcome, String reason) implements Message {}

    /**
     * Hub to node: what do you measure at x? For models that the hub cannot evaluate itself.
     *
     * @param round after which, or ~round where the others go on meanwhile; the answer has the same
     * @param x shape (d); empty where the node holds the model itself
     */
    record EvaluationRequest(long round, float[] x) implements Message {
        @Override
        public long otherBytes() {
            return 4L * x.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof EvaluationRequest that && round == that.round && Arrays.equals(x, that.x);
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(round) + Arrays.hashCode(x);
        }
    }

    /**
     * Node to hub: the answer to a look.
     *
     * @param at what was measured
     * @param file the model at x as a file for its users; empty where the hub asks for that by {@link Fetch}
     */
    record EvaluationResult(long round, Evaluator.Evaluation at, byte[] file) implements Message {
        @Override
        public long otherBytes() {
            return file.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof EvaluationResult that
                    && round == that.round
                    && at.equals(that.at)
                    && Arrays.equals(file, that.file);
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(round) + at.hashCode();
        }
    }

    /**
     * Server of a slice to the hub: its part of the model after this many rounds. The answer is a {@link EvaluationResult}.
     *
     * @param x of the slice, shape (its width)
     * @param counts of its messages
     * @param digest what x adds to the model's digest. If it is given, x does not cross the network
     */
    record Part(long round, Ranges x, Row counts, OptionalLong digest) implements Message {
        @Override
        public long otherBytes() {
            return digest.isPresent() ? 0 : 8L * x.length();
        }
    }

    /** Hub to the node that has answered a {@link EvaluationRequest}: send this chunk of the model's file. */
    record Fetch(long round, int index) implements Message {}

    /**
     * One chunk of the file of the model after a round.
     *
     * @param count of the file's chunks
     */
    record FileChunk(long round, int index, int count, Chunks.Chunk chunk) implements Message {
        @Override
        public long otherBytes() {
            return chunk.length();
        }
    }

    /** Node to hub: I cannot measure anything there. */
    record EvaluationFailure(long round, String why) implements Message {}

    /**
     * Between the nodes of a run with training loops: a remote call. The hub passes one between two workers on.
     *
     * @param id chosen by the caller; a retry has the same
     * @param peer on the way to the hub the callee, on the way from it the caller
     * @param offset from which the result is wanted
     */
    record Call(long id, int peer, String topic, byte[] argument, int offset) implements Message {
        @Override
        public long otherBytes() {
            return argument.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Call that
                    && id == that.id
                    && peer == that.peer
                    && topic.equals(that.topic)
                    && Arrays.equals(argument, that.argument)
                    && offset == that.offset;
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(id) + offset;
        }
    }

    /**
     * A piece of the result of a {@link Call}.
     *
     * @param peer on the way to the hub the caller, on the way from it the callee
     * @param length of the whole result, {@link #NONE} or {@link #PENDING}
     */
    record Reply(long id, int peer, int length, int offset, byte[] piece) implements Message {

        /** There is no result. */
        public static final int NONE = -1;

        /** The callee is still computing it. */
        public static final int PENDING = -2;

        @Override
        public long otherBytes() {
            return piece.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Reply that
                    && id == that.id
                    && peer == that.peer
                    && length == that.length
                    && offset == that.offset
                    && Arrays.equals(piece, that.piece);
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(id) + offset;
        }
    }
}
