package laconic.node;

import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.coding.Chunks;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.math.Vectors;

/**
 * The part of a hub (server or coordinator) that watches the run: it takes rows, reports them and decides when to stop. Where the
 * schedule has no evaluator a node measures the model, and the run waits for its answer.
 */
public final class Hub {

    private final Plan plan;
    private final Schedule schedule;
    private final HubModel model;
    private final Supplier<List<Report.Absent>> absent;
    private long evaluated = -1;
    /** The round of the newest model file with whose very bits all scripts can end. */
    private long fetched = -1;

    /** Whether the run was known to end when the inquiry began. */
    private boolean isFinal;
    /** What had crossed the network by then. */
    private long wireBytes;

    /** In the round that was looked at last; NaN where it is not known. */
    private double gap = Double.NaN;

    private BestRow stopping;
    private BestRow retaining;
    private List<Row> earlierRows = List.of();
    private long kept;
    private long stateBytes;
    private long logBytes;
    /** Why the run goes on no more; null while it does. */
    private String endReason;

    private boolean finished;
    private PendingEvaluation evaluation;

    /** @param absent who has not counted to this moment, for the run's end */
    public Hub(Plan plan, Schedule schedule, HubModel model, Supplier<List<Report.Absent>> absent) {
        this.plan = plan;
        this.schedule = schedule;
        this.model = model;
        this.absent = absent;
        stopping = BestRow.by(schedule.stop().measure());
        retaining = BestRow.by(schedule.retention().best());
    }

    public void save(StateWriter out) {
        out.number(evaluated);
    }

    public void load(StateReader in, long rounds) throws DecodeException {
        evaluated = in.number();
        kept = rounds;
    }

    /** Takes what hubs of this run have reported before this one; rows of rounds that were lost do not count. */
    public void restoreRows(List<Row> rows) {
        earlierRows = rows;
    }

    private void count(Row row) {
        stopping = stopping.after(row);
        retaining = retaining.after(row);
    }

    private void recallUntil(long rounds) {
        earlierRows.stream().filter(row -> row.round() <= rounds).forEach(this::count);
        earlierRows = List.of();
    }

    /** Keeps the state with which a server begins: nobody hears of its term before that is durable. */
    public void checkpointAtStart(long rounds, Supplier<SavedState> state, Outbox out) {
        if (schedule.durability().keeps()) {
            keep(rounds, state.get(), out);
        }
    }

    private void keep(long rounds, SavedState state, Outbox out) {
        kept = rounds;
        stateBytes = state.length();
        logBytes = 0;
        out.persist(new Durable(true, rounds, state));
    }

    /** Keeps a round that closed, before anybody hears of it: an entry of the log, or the state where the log has grown to it. */
    public void logRound(long rounds, Supplier<SavedState> entry, Supplier<SavedState> state, Outbox out) {
        if (!keepsLog()) {
            return;
        }
        SavedState saved = entry.get();
        logBytes += saved.length();
        if (logBytes < stateBytes) {
            out.persist(new Durable(false, rounds, saved));
        } else {
            keep(rounds, state.get(), out);
        }
    }

    /** Keeps the state after {@code rounds} rounds that were looked at, now and then. */
    public void checkpointPeriodically(long rounds, Supplier<SavedState> state, Outbox out) {
        if (isCheckpointDue(rounds)) {
            keep(rounds, state.get(), out);
        }
    }

    /** Whether {@link #checkpointPeriodically} would keep it. */
    public boolean isCheckpointDue(long rounds) {
        Durable.Policy policy = schedule.durability();
        return losesRounds()
                && (rounds - kept >= policy.every()
                        || rounds > kept && policy.now().getAsBoolean());
    }

    /** Keeps the state after {@code rounds} ticks, before any peer hears what follows. */
    public void checkpointIfStrict(long rounds, Supplier<SavedState> state, Outbox out) {
        if (keepsLog()) {
            keep(rounds, state.get(), out);
        }
    }

    private boolean keepsLog() {
        return schedule.durability().mode() == Durable.Mode.STRICT;
    }

    /** Whether rounds are lost with a server: those after the last state that was kept. */
    public boolean losesRounds() {
        return schedule.durability().mode() == Durable.Mode.RELAXED;
    }

    public boolean finished() {
        return finished;
    }

    /** Whether a node looks at the model. Unless that began by {@link #evaluateConcurrently}, nothing else may go on. */
    public boolean isEvaluating() {
        return evaluation != null;
    }

    /** The next round count at which the run pauses to be looked at. */
    public long nextEvaluation(long rounds) {
        long every = schedule.evaluateEvery();
        return Math.min((rounds / every + 1) * every, schedule.stop().rounds());
    }

    /**
     * Looks at a run whose nodes do not stand at the moment: reports a row, or nothing where a criterion seems met, so that they
     * have to be looked at when they do. A loss that nodes measure is not known yet: {@link #evaluateConcurrently} asks for it.
     */
    public boolean seemsMet(long rounds, Row counts, Outbox out) {
        recallUntil(rounds);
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
        BestRow earlier = stopping;
        stopping = stopping.after(row);
        boolean met = at.hasDiverged() || met(row.round(), row.gap(), row, out) != null;
        stopping = earlier; // A row counts when it is reported.
        return met;
    }

    /**
     * Has a node look at the model while the others go on, if it is nodes that measure it and none is at it. The question's number is
     * below 0, so that no late answer is taken for one about the same round when all stand.
     */
    public void evaluateConcurrently(long rounds, Row counts, BitSet available, Outbox out) {
        if (schedule.evaluator() == null && evaluation == null) {
            requestEvaluation(~rounds, stamped(rounds, counts, out), available, out);
        }
    }

    private void requestEvaluation(long number, Row counts, BitSet available, Outbox out) {
        evaluation = new PendingEvaluation(number, counts, model, plan.timeoutNanos());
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

    /** The run goes on no more: {@link #continues} ends it, after a last look at the model if somebody can take it. */
    public void end(String why) {
        endReason = why;
    }

    /** The model has changed under it: forgets the evaluation that is under way, and that the run was to end. */
    public void abandon() {
        evaluation = null;
        endReason = null;
    }

    /** Whether {@link #end} was said. */
    public boolean isEnding() {
        return endReason != null;
    }

    private String met(long rounds, double gap, Row counts, Outbox out) {
        if (endReason != null) {
            return endReason;
        }
        String met = schedule.stop()
                .metCriterion(rounds, gap, counts.upBits(), counts.downBits(), counts.gossipBits(), out.nanos());
        return met == null ? schedule.stop().metCriterion(stopping) : met;
    }

    /**
     * Looks at the run after {@code rounds} rounds; true if it goes on.
     *
     * @param available the nodes that can be asked what the model is like; while one of them is, see {@link #isEvaluating}, the run does not go on
     */
    public boolean continues(long rounds, Row counts, BitSet available, Outbox out) {
        recallUntil(rounds);
        gap = evaluated == rounds ? gap : Double.NaN;
        if (endReason == null && schedule.remote().cancelled().getAsBoolean()) {
            endReason = Report.Finished.CANCELLED;
        }
        String met = met(rounds, gap, counts, out);
        boolean lacksFile = fetched != rounds && schedule.remote().files() != RemoteEvaluation.Files.ATTACHED;
        boolean due =
                evaluated != rounds ? rounds % schedule.evaluateEvery() == 0 || met != null : met != null && lacksFile;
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
     * A node has answered a look, or cannot.
     *
     * @return whether to ask again what {@link #continues} says; of a look beside the run, whether a criterion {@link #seemsMet}
     */
    public boolean onAnswer(int node, Message answer, BitSet available, Outbox out) {
        if (answer instanceof Message.EvaluationFailure failure
                && evaluation != null
                && evaluation.matches(failure.round())) {
            long round = evaluation.counts().round();
            out.report(new Report.Incident(Report.Incident.Kind.DECLINED, node, round, failure.why()));
            if (!evaluation.refused(node, available, out)) {
                String why = endReason == null ? failure.why() : endReason;
                finish(endReason == null ? Report.Outcome.FAILED : Report.Outcome.STOPPED, why, out);
            }
        } else if (answer instanceof Message.EvaluationResult result
                && evaluation != null
                && evaluation.matches(result.round())) {
            return evaluation.result() == null && onResult(node, result, out);
        } else if (answer instanceof Message.FileChunk chunk
                && evaluation != null
                && evaluation.matches(chunk.round())) {
            Chunks file = evaluation.onChunk(node, chunk, schedule.remote().spools(), out);
            if (file != null) {
                boolean common = isFinal
                        || !model.isHeldBy(node)
                        || IntStream.range(0, plan.n()).allMatch(model::isHeldBy);
                fetched = common ? evaluation.counts().round() : fetched;
                return complete(evaluation.result(), file, out);
            }
        }
        return false;
    }

    private boolean onResult(int node, Message.EvaluationResult result, Outbox out) {
        Row row = row(result.at(), evaluation.counts());
        boolean met = seemsMet(result.at(), row, out);
        if (result.round() < 0 && met) {
            evaluation = null;
            return true;
        }
        boolean wanted =
                switch (schedule.remote().files()) {
                    case ATTACHED -> false;
                    case KEPT ->
                        met
                                || row.round() == evaluated
                                || schedule.retention().isPeriodic(row.round())
                                || retaining.after(row).isNewest();
                    case ALL -> true;
                };
        if (wanted) {
            evaluation.fetch(node, result, out);
            return false;
        }
        return complete(result, Chunks.of(List.of(result.file())), out);
    }

    /** Reports an evaluation. A round that is evaluated again, for its file alone, gets no second row. */
    private boolean complete(Message.EvaluationResult result, Chunks file, Outbox out) {
        Row row = evaluation.counts();
        evaluation = null;
        if (schedule.remote().files() == RemoteEvaluation.Files.KEPT && row.count(Column.WIRE_BYTES) >= 0) {
            row.add(Column.WIRE_BYTES, out.wireBytes() - wireBytes); // The last row has the last model's file, too.
        }
        if (file.length() > 0) {
            out.report(new Report.ModelFile(row.round(), file));
        }
        if (row.round() != evaluated) {
            report(row, null, out);
        }
        return isUsable(result.at(), row, out) && result.round() >= 0;
    }

    /** A node is at work on something that takes long: on a look, if it was asked for one. */
    public void onHeartbeat(int node, Message.Heartbeat working, Outbox out) {
        if (evaluation != null && evaluation.matches(working.round())) {
            evaluation.onHeartbeat(node, working.nextHeartbeatNanos(), out);
        }
    }

    /** Other nodes are there than before: who was to look at the model may be gone. */
    public void onPeers(BitSet available, Outbox out) {
        if (evaluation == null || evaluation.asked() >= 0 && available.get(evaluation.asked())) {
            return;
        }
        if (endReason != null && available.isEmpty()) {
            finish(Report.Outcome.STOPPED, endReason, out);
        } else {
            evaluation.ask(available, out);
        }
    }

    /** A new process stands for a node, and has not heard what the one before was asked. */
    public void onJoin(int node, BitSet available, Outbox out) {
        if (evaluation != null && evaluation.asked() == node) {
            evaluation.ask(available, out);
        }
    }

    /** Nobody has said for long what the model is like. */
    public void onTimer(Timer timer, BitSet available, Outbox out) {
        if (evaluation != null && evaluation.matches(timer.number())) {
            share(out);
            evaluation.onTimer(available, out);
        }
    }

    /** True, unless the loss is lost or the experiment looks for a column that rows do not have: then the run ends. */
    private boolean isUsable(Evaluator.Evaluation at, Row row, Outbox out) {
        if (at.hasDiverged()) {
            String when = row.round() == 0
                    ? " before any training: look at the data and at the model's start"
                    : " after round " + row.round();
            return finish(Report.Outcome.DIVERGED, "the loss is " + row.loss() + when, out);
        }
        for (BestRow each : List.of(stopping, retaining)) {
            if (each.isMetricMissing()) {
                Stream<String> known = Stream.of(Column.LOSS, Column.ACCURACY)
                        .filter(column -> !Double.isNaN(row.get(column)))
                        .map(Column::key);
                String why = "the experiment names the column " + each.measure().column() + "; evaluations have "
                        + Stream.concat(known, row.further().keySet().stream()).collect(Collectors.joining(", "));
                return finish(Report.Outcome.FAILED, why, out);
            }
        }
        return true;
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

    /** @param x the model; null where its file has been reported */
    private void report(Row row, double[] x, Outbox out) {
        evaluated = row.round();
        gap = row.gap();
        count(row);
        if (x != null && (schedule.retention().isPeriodic(evaluated) || retaining.isNewest())) {
            out.report(Report.ModelFile.of(evaluated, x));
        }
        out.report(new Report.Evaluated(row));
    }

    /** Ends the run, after which nobody writes to its model; always false, for use in a return. */
    public boolean finish(Report.Outcome outcome, String reason, Outbox out) {
        if (!finished) {
            finished = true;
            evaluation = null;
            out.report(new Report.Finished(
                    reason.equals(Report.Finished.CANCELLED) ? Report.Outcome.FAILED : outcome,
                    reason,
                    model.ranges(),
                    absent.get(),
                    schedule.remote().reportsModel() ? OptionalLong.empty() : OptionalLong.of(model.digest())));
        }
        return false;
    }
}
