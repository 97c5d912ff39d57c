package laconic.node.evaluation;

import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Vectors;
import laconic.node.Checkpointer;
import laconic.node.Column;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.Row;
import laconic.node.Timer;

/**
 * Runs the evaluations of a server or coordinator, reports their rows, and finishes the run when its {@link StopCheck} says so. Without a local
 * evaluator it sends an evaluation request to a node, and the run waits for the result.
 */
public final class Hub {

    private final Plan plan;
    private final Schedule schedule;
    private final HubModel model;
    private final Supplier<List<Report.Absent>> absent;
    private final StopCheck stopCheck;
    private final Checkpointer checkpointer;
    private final EvaluationBudget budget = new EvaluationBudget();
    private long evaluated = -1;
    /** The last round whose optional evaluation has failed. */
    private long skipped = -1;
    /** The round of the newest model file that all scripts can end with, bit for bit. */
    private long fetched = -1;

    /** Whether the run was known to end when the evaluation was requested. */
    private boolean isFinal;
    /** The network's byte count when the evaluation was requested. */
    private long wireBytes;

    /** The gap (loss − optimum) of the last evaluation; NaN if unknown. */
    private double gap = Double.NaN;

    /** Why the run must end; null while it continues. */
    private String endReason;

    private Cause cause = Cause.OTHER;
    private boolean finished;
    private PendingEvaluation evaluation;
    private BitSet avoided = new BitSet();

    /** @param absent the workers that are absent now, for the final report */
    public Hub(Plan plan, Schedule schedule, HubModel model, Supplier<List<Report.Absent>> absent) {
        this.plan = plan;
        this.schedule = schedule;
        this.model = model;
        this.absent = absent;
        stopCheck = new StopCheck(schedule);
        checkpointer = new Checkpointer(schedule.durability());
    }

    public Checkpointer checkpointer() {
        return checkpointer;
    }

    public void save(StateWriter out) {
        // A run that goes on drops a last row outside the schedule. It needs that row again if its scripts end at once.
        boolean isDropped =
                finished && cause.isByLeaving() && !schedule.cadence().includes(evaluated);
        out.number(isDropped ? -1 : evaluated);
    }

    public void load(StateReader in, long rounds) throws DecodeException {
        evaluated = in.number();
        checkpointer.onRestored(rounds);
    }

    /** Takes the rows that earlier hubs of this run have reported. */
    public void restoreRows(List<Row> rows) {
        stopCheck.restore(rows);
    }

    public boolean finished() {
        return finished;
    }

    /** Whether a request is open. Training must then pause, unless {@link #evaluateConcurrently} sent the request. */
    public boolean isEvaluating() {
        return evaluation != null;
    }

    /** The next round count at which the run pauses, perhaps for an evaluation. */
    public long nextEvaluation(long rounds) {
        return Math.min(schedule.cadence().nextPause(rounds), schedule.stop().rounds());
    }

    private boolean isScheduled(long rounds, Outbox out) {
        Cadence cadence = schedule.cadence();
        return cadence.isOptional(rounds)
                ? rounds != skipped && budget.allows(rounds, out.nanos())
                : cadence.requires(rounds);
    }

    /**
     * Evaluates the model while the nodes keep training. If a criterion seems met it reports no row: the caller pauses the nodes and evaluates
     * again. A loss that only nodes can compute needs {@link #evaluateConcurrently}.
     */
    public boolean seemsMet(long rounds, Row counts, Outbox out) {
        stopCheck.continueAt(rounds);
        double[] x = model.ranges().whole();
        if (!Vectors.finite(x)) {
            return true;
        }
        if (schedule.evaluator() == null) {
            return met(rounds, Double.NaN, counts, out) != null;
        }
        Evaluator.Evaluation at = schedule.evaluator().at(x);
        Row row = row(at, stamped(rounds, counts, out));
        boolean met = seemsMet(at, row, out);
        if (!met) {
            report(row, x, out);
        }
        return met;
    }

    private boolean seemsMet(Evaluator.Evaluation at, Row row, Outbox out) {
        return at.hasDiverged() || endReason != null || stopCheck.wouldStop(row, out.nanos());
    }

    /**
     * Requests an evaluation while the nodes keep training, unless one is open or the hub evaluates itself. The request's number is negative,
     * so a late result cannot be mistaken for that of a paused run in the same round.
     */
    public void evaluateConcurrently(long rounds, Row counts, BitSet available, Outbox out) {
        if (schedule.evaluator() == null && evaluation == null && isScheduled(rounds, out)) {
            requestEvaluation(~rounds, stamped(rounds, counts, out), available, out);
        }
    }

    private void requestEvaluation(long number, Row counts, BitSet available, Outbox out) {
        evaluation = new PendingEvaluation(
                number, counts, model, plan.timeoutNanos(), schedule.remote().float64());
        isFinal = met(counts.round(), gap, counts, out) != null;
        wireBytes = out.wireBytes();
        share(out);
        onPeers(available, out);
    }

    private void share(Outbox out) {
        if (!schedule.remote().sendsModel()) {
            model.share(isFinal, out);
        }
    }

    /** Makes {@link #continues} end the run, after a last evaluation if a node can compute it. */
    public void end(Cause by, String why) {
        if (endReason == null && by.isByLeaving()) {
            fetched =
                    -1; // Workers leave in an open round, and a method such as EF21 moves its model when a round opens.
        }
        cause = by;
        endReason = why;
    }

    /** For a model that was rolled back: drops the open evaluation and the reason to end. */
    public void abandon() {
        evaluation = null;
        end(Cause.OTHER, null);
    }

    public boolean isEnding() {
        return endReason != null;
    }

    private String met(long rounds, double gap, Row counts, Outbox out) {
        return endReason != null ? endReason : stopCheck.met(rounds, gap, counts, out.nanos());
    }

    /**
     * Evaluates if that is due after {@code rounds} rounds. Returns false if the run has finished, or waits for an evaluation or a common model.
     *
     * @param available the nodes that can evaluate
     */
    public boolean continues(long rounds, Row counts, BitSet available, Outbox out) {
        stopCheck.continueAt(rounds);
        gap = evaluated == rounds ? gap : Double.NaN;
        if (endReason == null && schedule.remote().cancelled().getAsBoolean()) {
            end(Cause.CANCELLED, Report.Finished.CANCELLED);
        }
        String met = met(rounds, gap, counts, out);
        if (met != null && !model.isCommon()) {
            fetched = -1;
            return false;
        }
        boolean lacksFile = fetched != rounds && schedule.remote().files() != RemoteEvaluation.Files.NONE;
        boolean due = evaluated != rounds ? met != null || isScheduled(rounds, out) : met != null && lacksFile;
        if (schedule.evaluator() == null && due) {
            requestEvaluation(rounds, stamped(rounds, counts, out), available, out);
            return false;
        }
        if (due && evaluated != rounds) {
            evaluate(rounds, counts, out);
            if (finished) {
                return false;
            }
            met = met(rounds, gap, counts, out);
        }
        return met == null || !finished && finish(Report.Outcome.STOPPED, met, out);
    }

    /** Whether a message is for {@link #onAnswer}. */
    public static boolean isAnswer(Message message) {
        return message instanceof Message.EvaluationResult
                || message instanceof Message.FileChunk
                || message instanceof Message.EvaluationFailure;
    }

    /**
     * Takes an evaluation's result, failure or file chunk.
     *
     * @return whether to call {@link #continues} again; for a concurrent evaluation, whether a criterion {@link #seemsMet}
     */
    public boolean onAnswer(int node, Message answer, BitSet available, Outbox out) {
        if (answer instanceof Message.EvaluationFailure failure && isOpen(failure.round())) {
            if (isOptional()) {
                return skip(failure.round(), out);
            }
            long round = evaluation.counts.round();
            out.report(new Report.Incident(Report.Incident.Kind.DECLINED, node, round, failure.why()));
            if (!evaluation.refused(node, available, out)) {
                String why = endReason == null ? failure.why() : endReason;
                finish(endReason == null ? Report.Outcome.FAILED : Report.Outcome.STOPPED, why, out);
            }
        } else if (answer instanceof Message.EvaluationResult result && isOpen(result.round())) {
            return evaluation.result() == null && onResult(node, result, out);
        } else if (answer instanceof Message.FileChunk chunk && isOpen(chunk.round())) {
            Chunks file = evaluation.onChunk(node, chunk, schedule.remote().spools(), out);
            if (file != null) {
                boolean common = isFinal
                        || !model.isHeldBy(node)
                        || IntStream.range(0, plan.n()).allMatch(model::isHeldBy);
                fetched = common ? evaluation.counts.round() : fetched;
                return complete(evaluation.result(), file, out);
            }
        }
        return false;
    }

    private boolean isOpen(long number) {
        return evaluation != null && evaluation.matches(number);
    }

    private boolean isOptional() {
        return !isFinal && schedule.cadence().isOptional(evaluation.counts.round());
    }

    /** A point of the curve must not end a run, which may recover from a bad batch or a failed script. Returns as {@link #onAnswer}. */
    private boolean skip(long number, Outbox out) {
        skipped = evaluation.counts.round();
        budget.onEvaluation(out.nanos() - evaluation.counts.nanos(), true);
        evaluation = null;
        return number >= 0;
    }

    private boolean onResult(int node, Message.EvaluationResult result, Outbox out) {
        if (isOptional() && result.at().hasDiverged()) {
            return skip(result.round(), out);
        }
        Row row = row(result.at(), evaluation.counts);
        boolean met = seemsMet(result.at(), row, out);
        if (result.round() < 0 && met) {
            evaluation = null;
            return true;
        }
        boolean wanted = switch (schedule.remote().files()) {
            case NONE -> false;
            case KEPT ->
                met
                        || row.round() == evaluated
                        || schedule.retention().isPeriodic(row.round())
                        || stopCheck.isBest(row);
            case ALL -> true;
        };
        if (wanted) {
            evaluation.fetch(node, result, out);
            return false;
        }
        return complete(result, Chunks.of(List.of()), out);
    }

    /** Reports an evaluation. A round that is evaluated again, for its file alone, gets no second row. */
    private boolean complete(Message.EvaluationResult result, Chunks file, Outbox out) {
        Row row = evaluation.counts;
        budget.onEvaluation(out.nanos() - row.nanos(), isOptional());
        evaluation = null;
        if (schedule.remote().files() == RemoteEvaluation.Files.KEPT && row.count(Column.WIRE_BYTES) >= 0) {
            row.add(Column.WIRE_BYTES, out.wireBytes() - wireBytes); // This counts the model file, too.
        }
        if (file.length() > 0) {
            out.report(new Report.ModelFile(row.round(), file));
        }
        if (row.round() != evaluated) {
            report(row, null, out);
        }
        return isUsable(result.at(), row, out) && result.round() >= 0;
    }

    public void onHeartbeat(int node, Message.Heartbeat heartbeat, Outbox out) {
        if (isOpen(heartbeat.round())) {
            evaluation.onHeartbeat(node, heartbeat.nextHeartbeatNanos(), out);
        }
    }

    /** From now on these nodes evaluate only if no other one can. */
    public void avoid(BitSet nodes, BitSet available, Outbox out) {
        avoided = nodes;
        if (!available.isEmpty()) {
            onPeers(available, out);
        }
    }

    private BitSet preferred(BitSet available) {
        BitSet others = (BitSet) available.clone();
        others.andNot(avoided);
        return others.isEmpty() ? available : others;
    }

    /** Asks another node if the evaluating one is no longer available. */
    public void onPeers(BitSet all, Outbox out) {
        BitSet available = preferred(all);
        if (evaluation == null || evaluation.asked() >= 0 && available.get(evaluation.asked())) {
            return;
        }
        if (endReason != null && available.isEmpty()) {
            finish(Report.Outcome.STOPPED, endReason, out);
        } else {
            evaluation.ask(available, out);
        }
    }

    /** Repeats the request if the evaluating node has restarted. */
    public void onJoin(int node, BitSet available, Outbox out) {
        if (evaluation != null && evaluation.asked() == node) {
            evaluation.ask(preferred(available), out);
        }
    }

    /** Retries an evaluation that has timed out. */
    public void onTimer(Timer timer, BitSet available, Outbox out) {
        if (isOpen(timer.number())) {
            share(out);
            evaluation.onTimer(preferred(available), out);
        }
    }

    /** Finishes the run, and returns false, if it has diverged or evaluations lack a metric that it needs. */
    private boolean isUsable(Evaluator.Evaluation at, Row row, Outbox out) {
        if (at.hasDiverged()) {
            String when = row.round() == 0
                    ? " before any training: look at the data and at the model's start"
                    : " after round " + row.round();
            return finish(Report.Outcome.DIVERGED, "the loss is " + row.loss() + when, out);
        }
        String missing = stopCheck.missingMetric(row);
        return missing == null || finish(Report.Outcome.FAILED, missing, out);
    }

    private static Row stamped(long rounds, Row counts, Outbox out) {
        return counts.set(Column.ROUND, rounds).set(Column.TIME_S, out.nanos() / 1e9);
    }

    private void evaluate(long rounds, Row counts, Outbox out) {
        double[] x = model.ranges().whole();
        Evaluator.Evaluation at = schedule.evaluator().at(x);
        Row row = row(at, stamped(rounds, counts, out));
        report(row, x, out);
        isUsable(at, row, out);
    }

    private Row row(Evaluator.Evaluation at, Row counts) {
        at.writeTo(counts);
        return counts.set(Column.GAP, at.loss() - schedule.optimum());
    }

    /** @param x the model; null if its model file has been reported instead */
    private void report(Row row, double[] x, Outbox out) {
        evaluated = row.round();
        gap = row.gap();
        stopCheck.count(row);
        if (x != null && (schedule.retention().isPeriodic(evaluated) || stopCheck.isBest(row))) {
            out.report(Report.ModelFile.of(evaluated, x));
        }
        out.report(new Report.Evaluated(row));
    }

    /** Ends the run; nobody may write to the model afterwards. Always returns false, so that callers can return it. */
    public boolean finish(Report.Outcome outcome, String reason, Outbox out) {
        return finish(outcome, outcome == Report.Outcome.STOPPED ? cause : Cause.OTHER, reason, out);
    }

    public boolean finish(Report.Outcome outcome, Cause by, String reason, Outbox out) {
        if (!finished) {
            finished = true;
            evaluation = null;
            out.report(new Report.Finished(
                    by == Cause.CANCELLED ? Report.Outcome.FAILED : outcome,
                    reason,
                    model.ranges(),
                    absent.get(),
                    schedule.remote().reportsModel() ? OptionalLong.empty() : OptionalLong.of(model.digest()),
                    by));
        }
        return false;
    }
}
