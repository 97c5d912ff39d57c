package laconic.node;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import laconic.coding.Chunks;
import laconic.math.Ranges;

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

        public ModelFile(long round, byte[] file) {
            this(round, Chunks.of(List.of(file)));
        }

        static ModelFile of(long round, double[] model) {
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
    record Incident(Kind kind, int node, long round, String detail, long nanos) implements Report {

        /** An incident without a time yet. */
        public Incident(Kind kind, int node, long round, String detail) {
            this(kind, node, round, detail, 0);
        }

        /** Stamps an incident that has no time yet. Returns any other report unchanged. */
        public static Report at(long nanos, Report report) {
            return report instanceof Incident it && it.nanos == 0
                    ? new Incident(it.kind, it.node, it.round, it.detail, nanos)
                    : report;
        }

        /** Whether a node is lost only because its script has finished training. */
        public boolean isEndOfLoop() {
            return (kind == Kind.WORKER_LOST || kind == Kind.PEER_LOST) && detail.endsWith(Finished.LOOP_OVER);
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

            /** @deprecated use {@link #DECLINED} */
            @Deprecated
            public static final Kind NOT_FINITE = DECLINED;
        }
    }

    /**
     * Output or an event of a worker's script.
     *
     * @param round the number of finished rounds
     * @param code the exit code of {@link Kind#EXIT}; else 0
     */
    record Script(Kind kind, int worker, long round, int code, String text) implements Report {

        /** Begins the text of a {@link Kind#CHOICE}. */
        public static final String CHOSEN = "# Laconic has chosen ";

        /** Begins the {@link Kind#UNDERSTOOD} text that names the workers' devices. Earlier releases could not decode a new kind. */
        public static final String DEVICES = "devices = ";

        /** Begins a warning, with the slice, its workers before and after, and the round. A run's summary is made from this text. */
        public static final String SLICE_LOST =
                "Slice %s of the server was lost with worker %s. Worker %s continues it in round %s";

        /** Follows the name of what was lost, in a warning that the run's summary is also made from. */
        public static final String RUN_RETURNS = " lost. The run returns to ";

        /** A warning, with a count of batches, and the count so far. A run's summary is made from this text. */
        public static final String REPEATED =
                "Batches of a lost worker were trained again, because the model may lack them: %s more, and %s so far.";

        /** As {@link #REPEATED}. */
        public static final String MISSED =
                "The model may lack batches of a lost worker, whose epoch the others had left: %s more, and %s so far.";

        /** Replaces {@link #RUN_RETURNS} after an orderly stop. */
        public static final String STOPPED_RUN_RETURNS = " stopped. The run returns to ";

        /** Replaces {@link #RUN_RETURNS} after an orderly stop that has cost no round. */
        public static final String RUN_CONTINUES = " stopped. The run continues from ";

        /** Whether the text says that a late worker takes part from now on, at which step a stopped run goes on, or a new learning rate. */
        public boolean namesChange() {
            return kind == Kind.UNDERSTOOD
                    && (text.startsWith("Worker ")
                            || text.startsWith("The run goes on ")
                            || text.startsWith("scale_lr "));
        }

        /** Begins the {@link Kind#UNDERSTOOD} text that names the worker for which the others wait. */
        public static final String PACE = "The pace is set by ";

        public boolean namesPace() {
            return kind == Kind.UNDERSTOOD && text.startsWith(PACE);
        }

        public boolean namesDevices() {
            return kind == Kind.UNDERSTOOD && text.startsWith(DEVICES);
        }

        /** The sentence of the choice in a report's text or an experiment file; empty if there is none. */
        public static String choiceIn(String text) {
            return text.lines()
                    .filter(line -> line.startsWith(CHOSEN))
                    .findFirst()
                    .orElse("")
                    .replaceFirst("^# ", "");
        }

        /** An experiment file without the choice at its end. */
        public static String withoutChoice(String text) {
            return text.replaceFirst("(?ms)^" + CHOSEN + ".*", "");
        }

        public enum Kind {
            /** Lines that the script printed. */
            OUTPUT,
            /** What Laconic has detected about the training loop. */
            UNDERSTOOD,
            /** A warning for the reader of the result. */
            WARNING,
            /** The script failed. It may be restarted. */
            EXIT,
            /** The settings that the run has chosen, as lines of an experiment file below a comment. Replaces any earlier choice. */
            CHOICE,
            /** The progress of the training loops, as {@link LoopProgress} writes it; or a {@link Validation}. */
            PROGRESS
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
    record Finished(Outcome outcome, String reason, Ranges ranges, List<Absent> absent, OptionalLong knownDigest)
            implements Report {

        /** The reason of a cancelled run, whose outcome is {@link Outcome#FAILED}. */
        public static final String CANCELLED = "it was cancelled";

        /** The reason of a run with slices that could only start over. */
        public static final String NO_CHECKPOINT =
                "it has had a checkpoint, but no machine has one in the folder workers of its LACONIC_STATE"
                        + " (nothing was deleted: bring back a machine or a folder that has one, or start over with --new)";

        /** Separates who left from why, in the reason of a run that cannot continue without those nodes. */
        public static final String LEFT = " left: ";

        /** The reason of a worker that leaves because its script has finished training. */
        public static final String LOOP_OVER = "its training loop is over";

        /** Begins the reason of a run whose scripts have ended before their last step. */
        private static final String EARLY = "ended early";

        /** Whether this reason means that the scripts finished training normally. */
        public static boolean isTrainedToEnd(String reason) {
            return reason.matches("(all \\w+ have|worker \\d+ has)" + LEFT + LOOP_OVER);
        }

        public Finished(Outcome outcome, String reason, double[] model, List<Absent> absent) {
            this(outcome, reason, Ranges.of(model), absent, OptionalLong.empty());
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

        public Finished with(Outcome other, String why) {
            return new Finished(other, why, ranges, absent, knownDigest);
        }

        /** This end, for scripts that have left before their last step. */
        public Finished endedEarly(String why) {
            return new Finished(outcome, EARLY + " (" + why + ")", ranges, absent, knownDigest);
        }

        public static boolean isEarly(String reason) {
            return reason.startsWith(EARLY);
        }

        /** Whether the run ended because nodes that it needs have left. The others may be in the middle of a round. */
        public boolean isDeserted() {
            return outcome == Outcome.STOPPED && (reason.contains(LEFT) || isEarly(reason));
        }

        /** How the run has ended, for its user: "finished", "stopped by rounds". */
        public String ending() {
            return switch (outcome) {
                case STOPPED ->
                    isTrainedToEnd(reason)
                            ? "finished"
                            : (isEarly(reason) ? "" : isDeserted() ? "stopped because " : "stopped by ") + reason;
                case DIVERGED -> "diverged: " + reason;
                case FAILED -> "failed: " + reason;
            };
        }

        /** Whether the run has failed without being cancelled. */
        public boolean hasFailed() {
            return outcome == Outcome.FAILED && !cancelled();
        }

        public boolean lacksCheckpoint() {
            return outcome == Outcome.FAILED && reason.equals(NO_CHECKPOINT);
        }

        /** Whether the run was cancelled. */
        public boolean cancelled() {
            return outcome == Outcome.FAILED && reason.equals(CANCELLED);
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
