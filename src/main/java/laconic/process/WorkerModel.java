package laconic.process;

import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.NonFiniteException;
import laconic.compress.Payload;
import laconic.math.Float32Summary;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.AsyncEvaluator;
import laconic.node.DeclinedException;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Report;
import laconic.objective.Layer;
import laconic.process.vector.Parameters;
import laconic.process.vector.StepState;

/**
 * Supplies one worker's gradients and evaluations by requesting them from the process of a user's script.
 *
 * <p>The trained vector is z = x − x⁰. So every vector starts at zero, and a node without a process need not know the initial model x⁰.
 * With local steps, the gradient is their displacement.
 */
public final class WorkerModel implements Gradients, AsyncEvaluator {

    private final ModelProcesses processes;
    private final ModelDescription model;
    private final ScriptEvaluator evaluator;
    private final int worker;
    private final LocalStepPlan rounds;

    /** Null if each new common model replaces the script's model. */
    private final MergeVector merged;

    private final double weightDecay;
    private final StepState state;
    private final List<Answer> answers = new ArrayList<>();
    private long round;
    private boolean hasLeft;
    private boolean asked;
    private boolean checkpointed;

    /** A finished answer. The next request reuses its arrays, because allocating costs more than the transfer to the process. */
    private Answer spare;

    /** Whether the last call found its answer pending. If it is the only answer, the next call takes it without comparing points. */
    private boolean awaited;

    private CompletableFuture<?> newest = CompletableFuture.completedFuture(null);

    /** A request of this step, and its future result. */
    private record Answer(
            ScriptRequest request,
            RequestParameters x,
            float[] gradient,
            float[] state,
            CompletableFuture<Map<String, Double>> future) {}

    /** The parameters of a request. Another thread may {@link #copy} them while the worker overwrites them. */
    private static final class RequestParameters implements Parameters {

        private final Parameters point;
        /** The backing array; null if the worker's replica is read directly. */
        private final float[] array;

        private volatile boolean overwritten;

        RequestParameters(Parameters point, float[] array) {
            this.point = point;
            this.array = array;
        }

        @Override
        public void read(int from, int count, float[] into, int at) {
            point.read(from, count, into, at);
        }

        @Override
        public Parameters copy(int dimension) {
            Parameters copy = overwritten ? null : point.copy(dimension);
            VarHandle.acquireFence();
            return overwritten ? null : copy;
        }
    }

    /**
     * @param processes whose first process has completed its handshake
     * @param evaluator shared by all workers of these processes
     * @param localSteps steps of the script's own optimizer in place of each gradient; 0 for gradients
     * @param weightDecay λ ≥ 0: gradients are those of f + λ/2 ‖x‖²
     */
    public WorkerModel(
            ModelProcesses processes, ScriptEvaluator evaluator, int worker, int localSteps, double weightDecay) {
        this(processes, evaluator, worker, new LocalStepPlan(localSteps, 0, false), weightDecay);
    }

    public WorkerModel(
            ModelProcesses processes, ScriptEvaluator evaluator, int worker, LocalStepPlan rounds, double weightDecay) {
        this.processes = processes;
        this.evaluator = evaluator;
        model = processes.begun().join();
        processes.addWorker(worker);
        this.worker = worker;
        this.rounds = rounds;
        merged = model.loop() && rounds.merges() ? processes.mergeVector(worker, rounds.residualInModel()) : null;
        if (merged != null) {
            merged.invalidate();
        }
        this.weightDecay = weightDecay;
        state = new StepState(model.state());
    }

    @Override
    public void begin(long next) {
        round = next;
        dropAnswers();
    }

    /** Drops this step's answers. A request that has not started is cancelled, unless the loop merges. */
    private void dropAnswers() {
        for (Answer answer : answers) {
            spare = answer.future.isDone() && !evaluator.retainsParameters() ? answer : spare;
            if (merged == null) {
                answer.future.cancel(false);
            }
            answer.x.overwritten |= answer.x.array == null;
        }
        answers.clear();
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        Answer answer = answer(() -> {
            Parameters point = processes.runStart().plus(Ranges.of(x));
            return answers.stream()
                    .filter(each -> isAt(point, each))
                    .findFirst()
                    .orElseGet(() -> ask(copied(point), Ranges.of(x)));
        });
        if (answer == null) {
            return false;
        }
        if (merged != null) {
            readMerged(answer, 0, into);
            accept(answer);
            return true;
        }
        long seen = Kernels.over(
                into.length, (kernels, from, count) -> kernels.widen(answer.gradient, into, from, from + count));
        if (!new Float32Summary(seen).finite()) {
            throw notFinite(answer, j -> Float.isFinite(answer.gradient[j]));
        }
        decay(answer, 0, into);
        accept(answer);
        return true;
    }

    @Override
    public Oracle.Gradient gradient(Ranges x) {
        Answer answer = answer(() -> answers.isEmpty()
                ? ask(new RequestParameters(processes.runStart().plus(x), null), x)
                : answers.get(0));
        if (answer == null) {
            return null;
        }
        if (merged != null) {
            accept(answer);
            return (first, into) -> readMerged(answer, first, into);
        }
        float[] gradient = answer.gradient;
        if (ParallelPasses.sum(gradient.length, (from, to) -> isFinite(gradient, from, to) ? 0 : 1) > 0) {
            throw notFinite(answer, j -> Float.isFinite(answer.gradient[j]));
        }
        accept(answer);
        return (first, into) -> {
            ParallelPasses.each(into.length, (from, to) -> widen(gradient, first, into, from, to));
            decay(answer, first, into);
        };
    }

    private void readMerged(Answer answer, int first, double[] into) {
        if (!merged.displacement(answer.x, first, into)) {
            throw notFinite(answer, j -> j < first || Double.isFinite(into[j - first]));
        }
    }

    private static boolean isFinite(float[] vector, int from, int to) {
        int carry = 0; // The largest exponent overflows into the sign.
        for (int j = from; j < to; j++) {
            carry |= (Float.floatToRawIntBits(vector[j]) & Integer.MAX_VALUE) + (1 << 23);
        }
        return carry >= 0;
    }

    private static void widen(float[] vector, int offset, double[] into, int from, int to) {
        for (int j = from; j < to; j++) {
            into[j] = vector[offset + j];
        }
    }

    /** The process's answer; null while it is pending. */
    private Answer answer(Supplier<Answer> findOrAsk) {
        if (!hasLeft) {
            if (!asked && !hasStart()) {
                return null;
            }
            if (merged != null && answers.isEmpty() && !merged.pendingRequest().isDone()) {
                newest = merged.pendingRequest();
                return null;
            }
            Answer answer = awaited && answers.size() == 1 ? answers.get(0) : findOrAsk.get();
            awaited = !answer.future.isDone();
            if (awaited) {
                newest = answer.future;
                return null;
            }
            try {
                hasLeft = answer.future.join().containsKey(ChannelSession.LEFT);
            } catch (CompletionException e) {
                throw new DeclinedException(e.getCause().getMessage());
            }
            if (!hasLeft) {
                return answer;
            }
        }
        throw new DeclinedException(Report.Outcome.STOPPED, Report.Finished.LOOP_OVER);
    }

    private void accept(Answer answer) {
        state.next(answer.state);
        evaluator.recordAnswer(worker, answer.x, answer.state, answer.future.join());
    }

    private boolean hasStart() {
        CompletableFuture<Void> start = processes.start(worker);
        newest = start;
        try {
            start.getNow(null);
        } catch (CompletionException e) {
            throw new DeclinedException(e.getCause().getMessage());
        }
        return start.isDone() && !start.isCompletedExceptionally();
    }

    private boolean isAt(Parameters x, Answer answer) {
        float[] range = new float[Math.min(model.dimension(), VectorTransfer.BLOCK)];
        for (int from = 0; from < model.dimension(); from += range.length) {
            int count = Math.min(range.length, model.dimension() - from);
            x.read(from, count, range, 0);
            if (!Arrays.equals(range, 0, count, answer.x.array, from, from + count)) {
                return false;
            }
        }
        return true;
    }

    /** Copies the point, because the method may change it before the process has read it. */
    private RequestParameters copied(Parameters point) {
        if (spare != null) {
            spare.x.overwritten = true;
        }
        float[] x = spare == null || spare.x.array == null ? new float[model.dimension()] : spare.x.array;
        point.read(0, x.length, x, 0);
        return new RequestParameters(Parameters.of(x), x);
    }

    private Answer ask(RequestParameters x, Ranges z) {
        asked = true;
        float[] gradient = spare == null ? new float[merged == null ? model.dimension() : 0] : spare.gradient;
        float[] moved = state.committed(spare == null ? new float[model.state()] : spare.state);
        spare = null;
        ScriptRequest request = rounds.steps() == 0 ? new ScriptRequest.Gradient(worker, round) : steps(x, z);
        Answer answer = new Answer(request, x, gradient, moved, processes.ask(worker, request, x, moved, gradient));
        answers.add(answer);
        if (merged != null) {
            merged.onRequestSent(answer.future);
        }
        return answer;
    }

    private ScriptRequest steps(Parameters x, Ranges z) {
        Map<String, Object> extraFields = new HashMap<>();
        if (merged != null) {
            extraFields.putAll(merged.prepare(x, z));
            extraFields.put("delay", rounds.delay());
        }
        if (checkpointed) {
            checkpointed = false;
            extraFields.put("keep", true);
        }
        if (rounds.isAutomatic() && !processes.calibration().hasChosen()) {
            extraFields.put("ahead", 1);
        }
        int count = rounds.isAutomatic() ? processes.calibration().choice().steps() : rounds.steps();
        return new ScriptRequest.Steps(worker, round, count, extraFields);
    }

    /** Adds the weight decay to the gradient's coordinates from {@code first} on. */
    private void decay(Answer answer, int first, double[] into) {
        if (weightDecay > 0) {
            float[] x = new float[into.length];
            answer.x.read(first, x.length, x, 0);
            for (int j = 0; j < x.length; j++) {
                into[j] += weightDecay * x[j];
            }
        }
    }

    /** Names the first layer that holds an infinity or NaN. */
    private NonFiniteException notFinite(Answer answer, IntPredicate finite) {
        int j = 0;
        while (finite.test(j)) {
            j++;
        }
        int first = j;
        Layer layer = model.layers().stream()
                .filter(each -> first < each.offset() + each.size())
                .findFirst()
                .orElseThrow();
        return new NonFiniteException(
                answer.request + " is not finite in " + layer.name() + ": a smaller step may help");
    }

    @Override
    public void whenDone(Runnable callback) {
        newest.whenComplete((answer, e) -> callback.run());
    }

    @Override
    public void await() {
        newest.handle((answer, e) -> answer).join();
    }

    @Override
    public void settle(boolean counted) {
        state.settle(counted);
        dropAnswers();
    }

    @Override
    public void sent(int from, double[] x, Payload counted) {
        merged.sent(from, x, counted);
    }

    @Override
    public void checkpointed() {
        checkpointed = model.loop();
    }

    @Override
    public void save(StateWriter out) {
        if (asked && !awaited) { // else the loop is ahead of the checkpoint
            processes.saveState(worker);
        }
        if (model.state() > 0) {
            state.save(out);
        }
        if (merged != null) {
            merged.save(out);
        }
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        if (model.state() > 0) {
            state.load(in);
        }
        if (merged != null) {
            merged.load(in);
        }
    }

    @Override
    public Pending at(Message.EvaluationRequest request, Ranges held) {
        return evaluator.at(worker, request, held, state.committed(new float[model.state()]));
    }
}
