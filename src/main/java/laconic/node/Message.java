package laconic.node;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.replica.CatchUp;
import laconic.replica.Increment;

/** The messages that workers, peers, server and coordinator exchange. The comment of each record names its sender and receiver. */
public sealed interface Message {

    /** Bits of the payloads and states in this message, without headers and without models sent for evaluation. */
    default long payloadBits() {
        return 0;
    }

    /** Bytes of non-training content: models for evaluation, model files, a training loop's buffers and state. */
    default long otherBytes() {
        return 0;
    }

    /** The messages of runs with slices; {@link SliceMessage} lists them. */
    non-sealed interface OfSlices extends Message {}

    /**
     * Server to worker: take part in a round.
     *
     * @param term the server's term; a worker ignores terms below the highest that it has received
     * @param incarnation the receiver's incarnation
     * @param coins the server's coin tosses, bit k for the k-th coin
     * @param acknowledged the round of this incarnation's last uplink that counted; {@link #NONE} if none did
     * @param offers for each stream of the method, in order, the increments or state that bring the worker's replica to the server's
     *     version; for an uplink stream an empty replay, which names the base version
     * @param digest of all replicas at those versions, see {@link #digest(long, long)}
     */
    record Downlink(
            int term, int incarnation, long round, int coins, long acknowledged, List<CatchUp> offers, long digest)
            implements Message {

        /** In place of a round number: there is no such round. */
        public static final long NONE = -2;

        /** Combines one more stream's digest with those so far. Start with 0. */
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
     * @param versions of the worker's replicas, in the method's order of streams
     * @param increments of the uplink streams, in the method's order; empty if the worker declines: it has no finite gradient
     * @param lostBits payload bits of this incarnation's earlier uplinks that did not count
     * @param repeatedBits payload bits of resent uplinks
     */
    record Uplink(
            int incarnation, long round, long[] versions, List<Increment> increments, long lostBits, long repeatedBits)
            implements Message {

        @Override
        public long payloadBits() {
            return increments.stream().mapToLong(Increment::bits).sum();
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

    /** Worker to server: acknowledges the {@link Update} of this round. */
    record Updated(int incarnation, long round) implements Message {}

    /**
     * Worker to server, peer to coordinator: a request to take part, from a node that has no state or one that does not match.
     *
     * @param nonce identifies this attempt; a retry has the same. In a sliced run it is the number of the new process
     */
    record Join(long nonce) implements Message {}

    /** Server to worker: the answer to a join. The state comes with the next downlink. */
    record Welcome(long nonce, int term, int incarnation) implements Message {}

    /** Peer to neighbour. */
    sealed interface Gossip extends Message {

        /** The {@link Epoch}'s number. A message of another epoch is not applied. */
        int epoch();
    }

    /**
     * Peer to neighbour: brings the neighbour's replica of the sender's x̂ up to date.
     *
     * @param offer the unacknowledged increments, or the whole vector
     * @param acknowledged the version of the neighbour's x̂ that the sender holds; -1 for none
     * @param digest of the sender's x̂ after the offer
     */
    record Exchange(int epoch, CatchUp offer, long acknowledged, long digest) implements Gossip {

        @Override
        public long payloadBits() {
            return offer.bits();
        }
    }

    /**
     * Peer to neighbour, in asynchronous gossip: the sender's half of an exchange over their edge.
     *
     * @param number of the exchange on this edge, from 0
     * @param offer brings the neighbour's replica from the sender's x̂ at the previous exchange to its x̂ at this one
     * @param digest of the sender's x̂ after the offer
     */
    record AsyncExchange(int epoch, long number, CatchUp offer, long digest) implements Gossip {

        @Override
        public long payloadBits() {
            return offer.bits();
        }
    }

    /**
     * Peer to neighbour: a peer that has lost its x̂ requests the neighbour's replica of it.
     *
     * @param whole whether to send the vector itself, instead of its version and digest
     */
    record Recall(int epoch, boolean whole) implements Gossip {}

    /**
     * Peer to neighbour: the reply to a {@link Recall}.
     *
     * @param version 0 if the sender has no replica
     * @param state shape (d), or empty
     */
    record RecallReply(int epoch, long version, long digest, double[] state) implements Gossip {

        @Override
        public long payloadBits() {
            return 64L * state.length;
        }
    }

    /**
     * Coordinator to peer: run until {@code tick} ticks are done, then report.
     *
     * @param lost members lost since the epoch began, for which the peer must not wait
     */
    record Grant(long tick, Epoch epoch, BitSet lost) implements Message {}

    /**
     * Coordinator to peer: pause soon, so that an absent peer can return. No later grant of this epoch moves that pause.
     *
     * @param tick at which all peers are to pause; 0 until all have sent their {@link Halted}
     */
    record Halt(int epoch, long tick) implements Message {}

    /** Peer to coordinator: after a {@link Halt}, this peer trains up to this tick and no further. */
    record Halted(int epoch, long tick) implements Message {}

    /**
     * Coordinator to peer, in asynchronous gossip: continue, and report after {@code grant.tick} own steps; or, with {@code rest}, pause
     * and report.
     *
     * @param number counts the coordinator's requests, from 1; a request replaces all earlier ones
     */
    record Ask(long number, boolean rest, Grant grant) implements Message {}

    /**
     * Peer to coordinator: the peer's model and counters after {@code tick} ticks.
     *
     * @param model x_i, shape (d)
     * @param gossipBits payload bits sent so far, once per receiver, retries included
     * @param repeatedBits the part of {@code gossipBits} that was resent
     * @param theoryBits the bits as the papers count them
     * @param wireBytes bytes over the transport; -1 without a transport
     * @param repairs increments and states that were resent, or sent in place of lost ones
     * @param abandoned edge exchanges that perhaps only this end has applied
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
    }

    /**
     * Peer to coordinator, in asynchronous gossip: the peer's progress.
     *
     * @param status its tick is the number of the peer's own steps
     * @param lastAskNumber the number of the newest {@link Ask} received
     * @param paused whether the peer has paused and has no open exchange
     * @param lagMax the most steps that the peer has been ahead of an edge's last exchange
     * @param exchanges completed on each edge, in the order of neighbours; an edge counts from its epoch times 2^32
     */
    record Progress(PeerStatus status, long lastAskNumber, boolean paused, int lagMax, long[] exchanges)
            implements Message {

        @Override
        public long otherBytes() {
            return status.otherBytes();
        }

        /** Whether this report is at least as new as another of the same peer. */
        public boolean isAtLeastAsNewAs(Progress other) {
            long more = Arrays.stream(exchanges).sum()
                    - Arrays.stream(other.exchanges).sum();
            return more > 0 || more == 0 && status.tick >= other.status.tick;
        }
    }

    /**
     * Worker to server, peer to neighbours, evaluating node to hub: a heartbeat during a slow gradient or evaluation. It keeps the receiver
     * from mistaking the delay for a lost message.
     *
     * @param round the round or tick of the step or evaluation
     * @param nextHeartbeatNanos the time until the next heartbeat, if the work lasts
     */
    record Heartbeat(long round, long nextHeartbeatNanos) implements Message {}

    /**
     * Node to hub: a peer cannot continue, or a worker's gradient failed, which matters only if the round has too few others. With the
     * outcome {@link Report.Outcome#STOPPED}, the node has left the run, because its training loop is over.
     */
    record NodeFailure(Report.Outcome outcome, String reason) implements Message {}

    /**
     * Hub to node: evaluate the model x. For models that the hub cannot evaluate itself.
     *
     * @param round the finished rounds, or their complement {@code ~round} if training continues meanwhile; the reply has the same
     * @param x shape (d); empty if the node holds the model itself, or gets it as {@code wide}
     * @param wide the model, if it is exchanged in float64; else empty
     */
    record EvaluationRequest(long round, float[] x, double[] wide) implements Message {

        public EvaluationRequest(long round, float[] x) {
            this(round, x, new double[0]);
        }

        public boolean hasModel() {
            return x.length + wide.length > 0;
        }

        @Override
        public long otherBytes() {
            return 4L * x.length + 8L * wide.length;
        }
    }

    /** Node to hub: the reply to an {@link EvaluationRequest}. The hub may then {@link Fetch} the model's file. */
    record EvaluationResult(long round, Evaluator.Evaluation at) implements Message {}

    /**
     * Server of a slice to hub: its part of the model after {@code round} rounds. The reply is an {@link EvaluationResult}.
     *
     * @param x the slice's coordinates
     * @param counts the slice's traffic counters
     * @param digest the slice's contribution to the model's digest. If it is given, x does not cross the network
     */
    record Part(long round, Ranges x, Row counts, OptionalLong digest) implements Message {
        @Override
        public long otherBytes() {
            return digest.isPresent() ? 0 : 8L * x.length();
        }
    }

    /** Hub to the node that answered an {@link EvaluationRequest}: send this chunk of the model file. */
    record Fetch(long round, int index) implements Message {}

    /** Node to hub: the reply to a {@link Fetch}. The model file has {@code count} chunks. */
    record FileChunk(long round, int index, int count, Chunks.Chunk chunk) implements Message {
        @Override
        public long otherBytes() {
            return chunk.length();
        }
    }

    /** Node to hub: the node cannot evaluate the model. */
    record EvaluationFailure(long round, String why) implements Message {}

    /**
     * Node to node, in a run with training loops: a remote call. The hub relays calls between two workers.
     *
     * @param id chosen by the caller; a retry has the same
     * @param peer on the way to the hub the callee, on the way from it the caller
     * @param request an encoded {@code LoopRequest}; empty after the first piece
     * @param index the piece of the result that is wanted
     */
    record Call(long id, int peer, byte[] request, int index) implements Message {
        @Override
        public long otherBytes() {
            return request.length;
        }
    }

    /**
     * A piece of the result of a {@link Call}.
     *
     * @param peer on the way to the hub the caller, on the way from it the callee
     * @param count of the result's pieces, {@link #NONE} or {@link #PENDING}
     */
    record Reply(long id, int peer, int count, int index, byte[] piece) implements Message {

        /** There is no result. */
        public static final int NONE = -1;

        /** The callee is still computing the result. */
        public static final int PENDING = -2;

        @Override
        public long otherBytes() {
            return piece.length;
        }
    }
}
