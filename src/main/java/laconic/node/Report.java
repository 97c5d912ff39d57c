package laconic.node;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import laconic.coding.Chunks;
import laconic.math.Ranges;

/** What a node tells its host about the run. */
public sealed interface Report {

    /**
     * A round closed, with the cumulative counts at that moment.
     *
     * @param participants how many were asked
     * @param responders the workers whose uplinks counted, ascending; all peers of a gossip run. With the method, the seed
     *     and this schedule a run can be computed again without any network
     */
    record RoundClosed(long round, int participants, int[] responders, long upBits, long downBits, long gossipBits)
            implements Report {

        /** Whether somebody who was asked did not count. */
        public boolean missed() {
            return Arrays.stream(responders).distinct().count() < participants;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof RoundClosed that
                    && round == that.round
                    && participants == that.participants
                    && Arrays.equals(responders, that.responders)
                    && upBits == that.upBits
                    && downBits == that.downBits
                    && gossipBits == that.gossipBits;
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(round) + Arrays.hashCode(responders);
        }
    }

    /** A round was evaluated. */
    record Evaluated(Row row) implements Report {}

    /**
     * The model of an evaluated round.
     *
     * @param content a file for its users, where it is not the hub that knows how to write one; else its numbers, of eight bytes each
     */
    record ModelFile(long round, Chunks content) implements Report {

        public ModelFile(long round, byte[] file) {
            this(round, Chunks.of(List.of(file)));
        }

        /** A model that the hub has. */
        static ModelFile of(long round, double[] model) {
            byte[] bytes = new byte[Math.multiplyExact(Double.BYTES, model.length)];
            ByteBuffer.wrap(bytes).asDoubleBuffer().put(model);
            return new ModelFile(round, bytes);
        }

        /** The content in one array, which holds 2 GB at most. */
        public byte[] file() {
            return content.toBytes();
        }

        /** The model, of a file that is its numbers. */
        public double[] numbers() {
            byte[] file = file();
            double[] model = new double[file.length / Double.BYTES];
            ByteBuffer.wrap(file).asDoubleBuffer().get(model);
            return model;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof ModelFile that && round == that.round && Arrays.equals(file(), that.file());
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(round) + Long.hashCode(content.length());
        }
    }

    /**
     * Something happened that the protocol handled and that a person or an alert may want to know.
     *
     * @param nanos of the hub's clock, whose host sets it; 0 on the way there
     */
    record Incident(Kind kind, int node, long round, String detail, long nanos) implements Report {

        /** One that the hub has not heard of yet. */
        public Incident(Kind kind, int node, long round, String detail) {
            this(kind, node, round, detail, 0);
        }

        /** The report as the hub passes it on, which is now. */
        public static Report at(long nanos, Report report) {
            return report instanceof Incident it && it.nanos == 0
                    ? new Incident(it.kind, it.node, it.round, it.detail, nanos)
                    : report;
        }

        /** Whether a node is no longer counted only because its script has trained to its end. */
        public boolean isEndOfLoop() {
            return (kind == Kind.WORKER_LOST || kind == Kind.PEER_LOST) && detail.endsWith(Finished.LOOP_OVER);
        }

        public enum Kind {
            /** A worker asked for the whole state. */
            JOINED,
            /** A round was asked again, for want of a quorum or of an answer. */
            ASKED_AGAIN,
            /** A message came after its round, or belongs to an old incarnation. */
            LATE,
            /** Two copies of one version differ. */
            DIGEST_MISMATCH,
            /** Increments were missing in between. */
            GAP,
            /** Bytes that no encoder writes. */
            UNDECODABLE,
            /** A node has nothing to send in a round: a vector was not finite, or its gradients were declined. */
            DECLINED,
            /** A peer left, died or was cut off: its edges are suspended. */
            PEER_LOST,
            /** A peer that was away takes part again. */
            PEER_RETURNED,
            /** All live peers have agreed on new weights. */
            EPOCH,
            /** A flow of an edge may have been taken at one end only, since the other was lost. */
            FLOW_ABANDONED,
            /** A worker cannot be reached, and a round has closed without it. */
            WORKER_LOST,
            /** A worker that was lost counts again. */
            WORKER_RETURNED;

            /** @deprecated the name that {@link #DECLINED} had while a vector that is not finite was its only reason */
            @Deprecated
            public static final Kind NOT_FINITE = DECLINED;
        }
    }

    /**
     * Something that a worker's script has said or done.
     *
     * @param round how many rounds were done
     * @param code the exit code of {@link Kind#EXIT}; else 0
     */
    record Script(Kind kind, int worker, long round, int code, String text) implements Report {

        /** Begins the text of a {@link Kind#CHOICE}. */
        public static final String CHOSEN = "# Laconic has chosen ";

        public enum Kind {
            /** Lines that it has printed. */
            OUTPUT,
            /** What Laconic has understood of its training loop. */
            UNDERSTOOD,
            /** What the reader of the result must know. */
            WARNING,
            /** It has failed, once or for good. */
            EXIT,
            /** The settings that the run has chosen, as lines of an experiment file below a comment. */
            CHOICE,
            /** How the training loops get on, as {@link LoopProgress} writes it. */
            PROGRESS
        }
    }

    /**
     * The run ended.
     *
     * @param ranges the method's final model, shape (d)
     * @param absent the nodes that have not counted to the end, ascending
     * @param knownDigest of a script's model. If it is given, the model does not cross the network: it has come as a {@link ModelFile}
     */
    record Finished(Outcome outcome, String reason, Ranges ranges, List<Absent> absent, OptionalLong knownDigest)
            implements Report {

        /** The reason of a run that somebody ended, for which the outcome is {@link Outcome#FAILED}. */
        public static final String CANCELLED = "it was cancelled";

        /** Between who has left and why, in the reason of a run that cannot go on without them. */
        public static final String LEFT = " left: ";

        /** Why a worker leaves whose script has trained to its end. */
        public static final String LOOP_OVER = "its training loop is over";

        /** Whether a run with this reason has ended as its scripts meant it to. */
        public static boolean isTrainedToEnd(String reason) {
            return reason.matches("(all \\w+ have|worker \\d+ has)" + LEFT + LOOP_OVER);
        }

        public Finished(Outcome outcome, String reason, double[] model, List<Absent> absent) {
            this(outcome, reason, Ranges.of(model), absent, OptionalLong.empty());
        }

        /** An end to which nobody was absent, as far as is known. */
        public Finished(Outcome outcome, String reason, double[] model) {
            this(outcome, reason, model, List.of());
        }

        /** The final model in one array. Empty where the run did not get that far, and for a script's model on a cluster. */
        public double[] model() {
            return ranges.whole();
        }

        /** Whether the run has come to a final model. */
        public boolean hasModel() {
            return knownDigest.isPresent() || ranges.length() > 0;
        }

        /** Of the final model, as 16 hexadecimal digits; empty without one. */
        public String digest() {
            return hasModel() ? HexFormat.of().toHexDigits(knownDigest.orElseGet(() -> ranges.digest(0))) : "";
        }

        /** The same end as a failure. */
        public Finished failed(String why) {
            return new Finished(Outcome.FAILED, why, ranges, absent, knownDigest);
        }

        /** Whether nodes have left without which the run cannot go on. The others may be in the middle of a round. */
        public boolean deserted() {
            return outcome == Outcome.STOPPED && reason.contains(LEFT);
        }

        /** Whether somebody wanted this end. */
        public boolean cancelled() {
            return outcome == Outcome.FAILED && reason.equals(CANCELLED);
        }
    }

    /**
     * A worker or peer that was lost, or never in time, and stayed so to the run's end.
     *
     * @param since the first round that has done without it
     */
    record Absent(int node, long since) {}

    /** How a run ended. */
    enum Outcome {
        /** A stop criterion was met. */
        STOPPED,
        /** The loss was beyond float32, or a vector was not finite. */
        DIVERGED,
        /** The run could not be finished. */
        FAILED
    }
}
