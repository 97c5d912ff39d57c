package laconic.script.process;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Float32Summary;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.Message;
import laconic.script.vector.StepState;

/** A worker's model in a process that serves it. Each request gets arrays for its gradient and for the worker's state. */
public final class ServedModel extends WorkerModel<ServedModel.Result> {

    record Result(float[] gradient, float[] state) {}

    private final int localSteps;
    private final double weightDecay;
    private final StepState state;

    /**
     * @param localSteps steps of the script's own optimizer in place of each gradient; 0 for gradients
     * @param weightDecay λ ≥ 0: gradients are those of f + λ/2 ‖x‖²
     */
    public ServedModel(
            ModelProcesses processes, ScriptEvaluator evaluator, int worker, int localSteps, double weightDecay) {
        super(processes, evaluator, worker);
        this.localSteps = localSteps;
        this.weightDecay = weightDecay;
        state = new StepState(model.state());
    }

    @Override
    Answer<Result> ask(long round, RequestParameters x, Ranges z, Result spare, List<Answer<Result>> earlier) {
        Result result =
                spare == null ? new Result(new float[(int) model.dimension()], new float[model.state()]) : spare;
        state.committed(result.state);
        ScriptRequest request = localSteps == 0
                ? new ScriptRequest.Gradient(worker, round)
                : new ScriptRequest.Steps(worker, round, localSteps, Map.of());
        return new Answer<>(request, x, result, processes.ask(worker, request, x, result.state, result.gradient));
    }

    @Override
    Oracle.Gradient accept(Answer<Result> answer, boolean whole) {
        float[] gradient = answer.result().gradient;
        if (whole) {
            return (first, into) -> {
                long seen = Kernels.over(
                        into.length, (kernels, from, count) -> kernels.widen(gradient, from, count, into, from));
                record(answer, new Float32Summary(seen).finite());
                decay(answer, 0, into);
            };
        }
        record(answer, ParallelPasses.sum(gradient.length, (from, to) -> isFinite(gradient, from, to) ? 0 : 1) == 0);
        return (first, into) -> {
            Kernels.over(
                    into.length,
                    (kernels, from, count) -> kernels.widen(gradient, (int) first + from, count, into, from));
            decay(answer, (int) first, into);
        };
    }

    private void record(Answer<Result> answer, boolean finite) {
        Result result = answer.result();
        if (!finite) {
            IntStream bad = IntStream.range(0, result.gradient.length).filter(j -> !Float.isFinite(result.gradient[j]));
            throw notFinite(answer, bad.findFirst().orElseThrow());
        }
        state.next(result.state);
        evaluator.recordAnswer(worker, answer.x(), result.state, answer.future().join());
    }

    private static boolean isFinite(float[] vector, int from, int to) {
        int carry = 0; // The exponent of an infinity or NaN carries into the sign bit.
        for (int j = from; j < to; j++) {
            carry |= (Float.floatToRawIntBits(vector[j]) & Integer.MAX_VALUE) + (1 << 23);
        }
        return carry >= 0;
    }

    /** Adds the weight decay to the gradient's coordinates from {@code first} on. */
    private void decay(Answer<Result> answer, int first, double[] into) {
        if (weightDecay > 0) {
            float[] x = new float[into.length];
            answer.x().read(first, x.length, x, 0);
            for (int j = 0; j < x.length; j++) {
                into[j] += weightDecay * x[j];
            }
        }
    }

    @Override
    public void settle(boolean counted) {
        state.settle(counted);
        super.settle(counted);
    }

    @Override
    public void save(StateWriter out) {
        if (model.state() > 0) {
            state.save(out);
        }
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        if (model.state() > 0) {
            state.load(in);
        }
    }

    @Override
    public Pending at(Message.EvaluationRequest request, Ranges held) {
        return evaluator.at(worker, request, held, state.committed(new float[model.state()]));
    }
}
