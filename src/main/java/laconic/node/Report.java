package laconic.node;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.Wording;
import laconic.node.event.WorkerNames;

/** An event that a node reports to its host: a closed round, an evaluation, a model file, an incident, or the run's end. */
public sealed interface Report {

    /**
     * A round closed. The bit counts are cumulative.
     *
     * @param participants the number of sampled workers
     * @param responders the workers whose uplinks counted, ascending; in a gossip run all peers. The method, the seed and these lists
     *     suffice to recompute a run without a network
     */
    record RoundClosed(long round, int participants, int[] responders, long upBits, long downBits, long gossipBits)
            implements Report {

        /** Whether a sampled worker did not count. */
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

    /** A worker or peer has a checkpoint of its model and its training loop. This report stays in the server's process. */
    record Checkpointed(long round) implements Report {}

    /** A round was evaluated. */
    record Evaluated(Row row) implements Report {}

    /**
     * The model of an evaluated round.
     *
     * @param content the file that a script wrote for users; or, if the hub evaluates the model itself, its values as float64
     */
    record ModelFile(long round, Chunks content) implements Report {

        /** Stands in place of the round of a model that the run keeps beside its newest one, as {@link RunEvent.LossRise} says. */
        public static final long EARLIER = 1L << 59;

        public ModelFile(long round, byte[] file) {
            this(round, Chunks.of(List.of(file)));
        }

        public boolean isEarlier() {
            return round == EARLIER;
        }

        public static ModelFile of(long round, double[] model) {
            byte[] bytes = new byte[Math.multiplyExact(Double.BYTES, model.length)];
            ByteBuffer.wrap(bytes).asDoubleBuffer().put(model);
            return new ModelFile(round, bytes);
        }

        /** The content in one array, which holds 2 GB at most. */
        public byte[] file() {
            return content.toBytes();
        }

        /** The model's values, if the content is float64 values. */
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
     * A fault or membership change that the protocol handled, and that may interest an operator or an alert.
     *
     * @param nanos the hub's clock, set by the hub's host; 0 until the incident arrives there
     */
    record Incident(Kind kind, int node, long round, String detail, long nanos, Cause cause) implements Report {

        /** Why a node is lost. The order is a stored format. */
        public enum Cause {
            /** A fault, or the incident is no loss. */
            OTHER,
            /** The node's script has finished training. */
            END_OF_LOOP,
            /** The run's owner has removed the node's machine. */
            REMOVAL;

            public static Cause ofLoss(boolean hasLeft) {
                return hasLeft ? END_OF_LOOP : OTHER;
            }
        }

        public Incident(Kind kind, int node, long round, String detail, long nanos) {
            this(kind, node, round, detail, nanos, Cause.OTHER);
        }

        public boolean isLoss() {
            return kind.isLoss();
        }

        public boolean isEndOfLoop() {
            return cause == Cause.END_OF_LOOP;
        }

        public Incident asRemoval() {
            return new Incident(kind, node, round, Wording.REMOVED, nanos, Cause.REMOVAL);
        }

        public boolean isRemoval() {
            return cause == Cause.REMOVAL;
        }

        /** An incident without a time yet. */
        public Incident(Kind kind, int node, long round, String detail) {
            this(kind, node, round, detail, 0);
        }

        /** Stamps an incident that has no time yet. Returns any other report unchanged. */
        public static Report at(long nanos, Report report) {
            return report instanceof Incident it && it.nanos == 0
                    ? new Incident(it.kind, it.node, it.round, it.detail, nanos, it.cause)
                    : report;
        }

        public enum Kind {
            /** A worker asked for the whole state. */
            JOINED,
            /** A request was retried, because a quorum or an answer was missing. */
            ASKED_AGAIN,
            /** A message arrived after its round, or belongs to an old incarnation. */
            LATE,
            /** Two replicas of the same version differ. */
            DIGEST_MISMATCH,
            /** A replica lacked earlier increments. */
            GAP,
            /** A message could not be decoded. */
            UNDECODABLE,
            /** A node has nothing to send in a round: a vector was not finite, or it had no gradient. */
            DECLINED,
            /** A peer left, died or was cut off: its edges are suspended. */
            PEER_LOST,
            /** A lost peer takes part again. */
            PEER_RETURNED,
            /** All live peers have agreed on new weights. */
            EPOCH,
            /** A peer was lost, so perhaps only one end of an edge has applied an exchange. */
            FLOW_ABANDONED,
            /** A worker cannot be reached, and a round has closed without it. */
            WORKER_LOST,
            /** A worker that was lost counts again. */
            WORKER_RETURNED,
            /** A slice of the server has moved to this worker, with its residual. */
            SLICE_MOVED;

            public boolean isLoss() {
                return this == WORKER_LOST || this == PEER_LOST;
            }
        }
    }

    /** An event of a worker's script, or a warning of any node. {@code round} is the number of finished rounds. */
    record Script(int worker, long round, RunEvent event) implements Report {

        /** The training loops' progress in a report; null for any other report. */
        public static LoopProgress progressIn(Report report) {
            return report instanceof Script script && script.event() instanceof LoopProgress it ? it : null;
        }
    }

    /**
     * The run ended.
     *
     * @param ranges the method's final model, shape (d)
     * @param absent the nodes that were missing at the end, ascending
     * @param knownDigest the digest of a script's model. If it is given, the model does not cross the network again: it has come as a
     *     {@link ModelFile}
     */
    record Finished(
            Outcome outcome, String reason, Ranges ranges, List<Absent> absent, OptionalLong knownDigest, Cause cause)
            implements Report {

        /** The order is a stored format. */
        public enum Cause {
            /** The scripts have finished their training. */
            TRAINED,
            /** The scripts have ended before their last step. */
            EARLY,
            /** Some nodes have left, and the others cannot go on without them. */
            DESERTED,
            CANCELLED,
            NO_CHECKPOINT,
            /** A script has failed when the training was over and its model was saved. */
            AFTER_TRAINING,
            /** A machine has refused the first machine, because the run has gone on under another one. */
            FORMER_FIRST,
            /** A signal has ended the recording of the run. */
            INTERRUPTED,
            OTHER;

            public boolean isByLeaving() {
                return this == TRAINED || this == EARLY || this == DESERTED;
            }
        }

        /** The reason of a cancelled run, whose outcome is {@link Outcome#FAILED}. */
        public static final String CANCELLED = "it was cancelled";

        /** The reason of a run with slices or gossip that could only start over. */
        public static final String NO_CHECKPOINT =
                "it has had a checkpoint, but no machine has one in the folder workers of its LACONIC_STATE"
                        + " (nothing was deleted: bring back a machine or a folder that has one, or start over with --new)";

        /** An end without a model. */
        public Finished(Outcome outcome, String reason, Cause cause) {
            this(outcome, reason, Ranges.of(new double[0]), List.of(), OptionalLong.empty(), cause);
        }

        /** The reason {@link #CANCELLED} cancels the run. */
        public Finished(Outcome outcome, String reason, double[] model, List<Absent> absent) {
            this(
                    outcome,
                    reason,
                    Ranges.of(model),
                    absent,
                    OptionalLong.empty(),
                    CANCELLED.equals(reason) ? Cause.CANCELLED : Cause.OTHER);
        }

        /** An end with no node known to be absent. */
        public Finished(Outcome outcome, String reason, double[] model) {
            this(outcome, reason, model, List.of());
        }

        /** The final model in one array. Empty where the run did not get that far, and for a script's model on a cluster. */
        public double[] model() {
            return ranges.whole();
        }

        public boolean hasModel() {
            return knownDigest.isPresent() || ranges.length() > 0;
        }

        /** The final model's digest, as 16 hexadecimal digits; empty without a model. */
        public String digest() {
            return hasModel() ? HexFormat.of().toHexDigits(knownDigest.orElseGet(() -> ranges.digest(0))) : "";
        }

        /** This end with the outcome {@link Outcome#FAILED}. */
        public Finished failed(String why) {
            return with(Outcome.FAILED, why);
        }

        /** This end with the outcome {@link Outcome#FAILED}, although the final model is saved. */
        public Finished failedAfterTraining(String error) {
            String why = Wording.TRAINING_OVER + ", but a script failed on " + error;
            return new Finished(Outcome.FAILED, why, ranges, absent, knownDigest, Cause.AFTER_TRAINING);
        }

        public Finished with(Outcome other, String why) {
            return new Finished(other, why, ranges, absent, knownDigest, Cause.OTHER);
        }

        /** This end with the workers' names in its reason. A run directory's reader parses the reason of a run without a failure. */
        public Finished named(WorkerNames names) {
            boolean isParsed = outcome == Outcome.STOPPED && cause != Cause.EARLY;
            return isParsed ? this : new Finished(outcome, names.in(reason), ranges, absent, knownDigest, cause);
        }

        /** This end, for scripts that have left before their last step. */
        public Finished endedEarly(String why) {
            return new Finished(outcome, Wording.EARLY + " (" + why + ")", ranges, absent, knownDigest, Cause.EARLY);
        }

        /** Whether the run ended because nodes that it needs have left. The others may be in the middle of a round. */
        public boolean isDeserted() {
            return outcome == Outcome.STOPPED && cause.isByLeaving();
        }

        /** How the run has ended, for its user: "finished", "stopped by rounds". */
        public String ending() {
            String why = reason.replace(
                    "workers have" + Wording.LEFT + Wording.LOOP_OVER,
                    "workers have ended their training loops, and the rest were away or had missed rounds");
            return switch (outcome) {
                case STOPPED ->
                    cause == Cause.TRAINED
                            ? "finished"
                            : (cause == Cause.EARLY ? "" : isDeserted() ? "stopped because " : "stopped by ") + why;
                case DIVERGED -> "diverged: " + reason;
                case FAILED -> "failed: " + reason;
            };
        }

        /** Whether the run has failed without being cancelled. */
        public boolean hasFailed() {
            return outcome == Outcome.FAILED && !cancelled();
        }

        public boolean lacksCheckpoint() {
            return outcome == Outcome.FAILED && cause == Cause.NO_CHECKPOINT;
        }

        /** Whether the run was cancelled. */
        public boolean cancelled() {
            return outcome == Outcome.FAILED && cause == Cause.CANCELLED;
        }
    }

    /**
     * A worker or peer that was lost, or always late, until the run's end.
     *
     * @param since the first round without it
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
