package laconic.script.process;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.Oracle;
import laconic.node.FetchProgress;
import laconic.node.Message;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.RoundSettings;

/**
 * A worker's model in its training loop. The displacement of a round's steps comes through the {@link LoopVector}. In a run without local
 * steps, the gradient of the loop's closure comes in the same way.
 */
final class LoopModel extends WorkerModel<LoopModel.Result> {

    private static final float[] NONE = {};

    private static final Oracle.Gradient NO_CHANGE = Oracle.Gradient.of(
            (first, into) -> Arrays.fill(into, 0), (first, count, into, at) -> Arrays.fill(into, at, at + count, 0));

    /** The location of a displacement. It stays in the vector, and is copied here before another request of the same step. */
    static final class Result {
        private Oracle.Gradient copy;
    }

    private final LocalStepPlan plan;
    private final OptionalDouble learningRate;
    private final LoopVector vector;
    private boolean checkpointed;
    /** The result of {@link TrainingLoop#prepareReturn}; null unless the worker is returning in the background. */
    private CompletableFuture<Void> prepared;

    LoopModel(
            ModelProcesses processes,
            ScriptEvaluator evaluator,
            int worker,
            LocalStepPlan plan,
            OptionalDouble learningRate) {
        super(processes, evaluator, worker);
        this.plan = plan;
        this.learningRate = learningRate;
        vector = processes.vector(worker, plan);
        vector.invalidate();
    }

    @Override
    public List<ModelSpan> serve(boolean thisRound, boolean nextRound) {
        RoundSettings automatic = processes.automatic();
        return vector.serve(round(), thisRound, nextRound && automatic != null && automatic.reportsAhead(round()));
    }

    @Override
    Answer<Result> ask(long round, RequestParameters x, Ranges z, Result spare, List<Answer<Result>> earlier) {
        for (Answer<Result> each : earlier) {
            if (each.result().copy == null) {
                double[] displacement = new double[Math.toIntExact(model.dimension())];
                read(each, 0, displacement);
                each.result().copy = Oracle.Gradient.of(displacement);
            }
        }
        prepared = null;
        if (plan.allowsRoundsWithoutScript() && processes.workers() > 1) {
            processes.loop(worker).process.allowRestartsAside();
        }
        Path folder = processes.loop(worker).folder();
        if (folder != null) {
            processes.storeStart(folder);
        }
        Map<String, Object> fields = new HashMap<>(vector.prepare(round, x, z));
        if (plan.merges() && !processes.loop(worker).hasTrained() && processes.isOwnStart() && z.isZero()) {
            fields.put("at_start", true);
        }
        fields.put("delay", plan.delay());
        fields.put("gossip", plan.gossips());
        fields.put("screen", plan.measuresRounds());
        if (plan.steps() == 0) {
            fields.put("gradients", true);
            fields.put(ScriptRequest.Steps.AGAIN, !earlier.isEmpty());
            learningRate.ifPresent(rate -> fields.put("rate", rate));
        }
        if (checkpointed) {
            checkpointed = false;
            fields.put(ScriptRequest.Steps.KEEP, true);
            fields.putAll(processes.loop(worker).stop.place());
        }
        RoundSettings automatic = processes.automatic();
        fields.put(ScriptRequest.Steps.LEAD, automatic != null && automatic.overlaps(round) ? 1 : 0);
        ScriptRequest request = new ScriptRequest.Steps(
                worker, round, automatic == null ? Math.max(1, plan.steps()) : automatic.steps(round), fields);
        CompletableFuture<Map<String, Double>> future = processes.ask(worker, request, x, NONE, NONE);
        vector.onRequestSent(future);
        return new Answer<>(request, x, new Result(), future);
    }

    @Override
    Oracle.Gradient accept(Answer<Result> answer, boolean whole) {
        if (answer.future().join().containsKey(LoopProcess.EXCUSED)) {
            return NO_CHANGE;
        }
        if (!((ScriptRequest.Steps) answer.request()).isAgain()) {
            evaluator.recordAnswer(worker, answer.x(), NONE, answer.future().join());
        }
        if (answer.result().copy != null) {
            return answer.result().copy;
        }
        return Oracle.Gradient.of(
                (first, into) -> read(answer, first, into),
                (first, count, into, at) -> check(answer, vector.displacement(answer.x(), first, count, into, at)));
    }

    private void read(Answer<Result> answer, long first, double[] into) {
        check(answer, vector.displacement(answer.x(), first, into));
    }

    private void check(Answer<Result> answer, long coordinate) {
        if (coordinate >= 0) {
            throw notFinite(answer, coordinate);
        }
    }

    /** A request with a merge is not cancelled, because the next merge builds on it. */
    @Override
    void drop(Answer<Result> answer) {
        if (!plan.merges()) {
            super.drop(answer);
        }
    }

    @Override
    CompletableFuture<?> obstacle() {
        if (prepared != null && !prepared.isDone()) {
            return prepared;
        }
        return vector.pendingRequest().isDone() ? null : vector.pendingRequest();
    }

    @Override
    public boolean prepareReturn(long round) {
        if (prepared == null) {
            prepared = processes.loop(worker).prepareReturn(Math.max(0, round));
        }
        return prepared.isDone() && processes.loop(worker).refusalOfScript() == null;
    }

    @Override
    public void onFetch(FetchProgress progress) {
        processes.loop(worker).onFetch(progress);
    }

    @Override
    boolean asksAtReplica() {
        return plan.residualInModel();
    }

    @Override
    public void beforeChange(long offset, StateVector x, Span span, Payload counted) {
        vector.beforeChange(offset, x, span, counted);
    }

    @Override
    public void beforeAdding(long offset, StateVector x, Payload increment, double rate) {
        vector.beforeAdding(offset, x, increment, rate);
    }

    @Override
    public boolean wantsCheckpoint(long round) {
        return processes.loop(worker).stop.isWanted(round);
    }

    @Override
    public double effectiveWorkers() {
        return processes.loop(worker).effectiveWorkers();
    }

    @Override
    public boolean isCheckpointPinned() {
        return processes.loop(worker).isPinned();
    }

    @Override
    public boolean skipsCheckpoint(long round) {
        ModelDescription model = processes.begun().join();
        boolean mayBePinned = model.ownData() && model.ownPace();
        TrainingLoop loop = processes.loop(worker);
        return mayBePinned && loop.postponesCheckpoint(round)
                || isCheckpointPinned()
                || loop.stop.isFinal()
                || loop.isRestarting();
    }

    @Override
    public void checkpointed() {
        checkpointed = true;
    }

    @Override
    public void onCheckpointFailed(String error) {
        processes.loop(worker).stop.onFailure(error);
    }

    @Override
    public void save(StateWriter out) {
        if (isLevel()) {
            processes.saveState(worker);
        }
        if (plan.merges()) {
            vector.save(out);
        }
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        if (plan.merges()) {
            vector.load(in);
        }
    }

    @Override
    public Pending at(Message.EvaluationRequest request, Ranges held) {
        return evaluator.at(worker, request, held, NONE);
    }
}
