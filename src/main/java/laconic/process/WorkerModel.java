package laconic.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.NonFiniteException;
import laconic.math.Kernels;
import laconic.math.Seen;
import laconic.node.DeclinedException;
import laconic.node.Gradients;
import laconic.node.Looks;
import laconic.node.Message;
import laconic.node.Report;
import laconic.objective.Layer;

/**
 * One worker's side of a model in a process: its gradients, and what the hub wants to know of the model.
 *
 * <p>What is trained here is z = x − x⁰, so that nobody without the process has to know the model's start: increments are the same,
 * and every vector begins at zero. Local steps count as a gradient, which is then how far they led.
 */
public final class WorkerModel implements Gradients, Looks {

    private final ModelProcesses processes;
    private final Model model;
    private final ModelLooks looks;
    private final int worker;
    private final int localSteps;
    private final double weightDecay;
    private final StepState state;
    private final List<Answer> answers = new ArrayList<>();
    private long round;
    private boolean left;
    private boolean asked;

    /** One that is over, whose arrays the next one takes: new memory costs more than the way to the process. */
    private Answer spare;

    /** Whether the only answer has not been handed out: then it is the one that is asked for. */
    private boolean awaited;

    private CompletableFuture<?> newest = CompletableFuture.completedFuture(null);

    /** What was asked in this step, and the answer when it is there. */
    private record Answer(
            Question question,
            float[] x,
            float[] gradient,
            float[] state,
            CompletableFuture<Map<String, Double>> there) {}

    /**
     * @param processes of which the first has begun
     * @param looks at its model, for all workers that it serves
     * @param localSteps of the process's own optimiser in the place of each gradient; 0 for gradients
     * @param weightDecay λ ≥ 0: gradients are those of f + λ/2 ‖x‖²
     */
    public WorkerModel(ModelProcesses processes, ModelLooks looks, int worker, int localSteps, double weightDecay) {
        this.processes = processes;
        this.looks = looks;
        model = processes.begun().join();
        processes.serves(worker);
        this.worker = worker;
        this.localSteps = localSteps;
        this.weightDecay = weightDecay;
        state = new StepState(model.state());
    }

    @Override
    public void begin(long next) {
        round = next;
        forget();
    }

    /** An answer that nobody waits for any more is not computed, unless that has begun. */
    private void forget() {
        for (Answer answer : answers) {
            spare = answer.there.isDone() && !looks.keeps() ? answer : spare;
            answer.there.cancel(false);
        }
        answers.clear();
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        if (left) {
            throw new DeclinedException(Report.Outcome.STOPPED, "its training loop is over");
        }
        if (!asked && !hasStart()) {
            return false;
        }
        Answer answer = awaited && answers.size() == 1
                ? answers.get(0)
                : answers.stream().filter(each -> isAt(x, each)).findFirst().orElseGet(() -> ask(x));
        awaited = true;
        if (!answer.there.isDone()) {
            newest = answer.there;
            return false;
        }
        awaited = false;
        Map<String, Double> measured;
        try {
            measured = answer.there.join();
        } catch (CompletionException e) {
            throw new DeclinedException(e.getCause().getMessage());
        }
        if (measured.containsKey(Session.LEFT)) {
            left = true;
            return gradient(x, into);
        }
        take(answer, into);
        state.next(answer.state);
        looks.answered(worker, answer.x, answer.state, measured);
        return true;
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

    private boolean isAt(double[] x, Answer answer) {
        float[] start = model.start();
        for (int j = 0; j < x.length; j++) {
            if ((float) (start[j] + x[j]) != answer.x[j]) {
                return false;
            }
        }
        return true;
    }

    private Answer ask(double[] x) {
        asked = true;
        float[] at = spare == null ? new float[x.length] : spare.x;
        synchronized (at) { // An interruption copies the newest model from it.
            model.at(x, at);
        }
        float[] gradient = spare == null ? new float[x.length] : spare.gradient;
        float[] moved = state.now(spare == null ? new float[model.state()] : spare.state);
        spare = null;
        Question question =
                localSteps == 0 ? new Question.Gradient(worker, round) : new Question.Steps(worker, round, localSteps);
        Answer answer = new Answer(question, at, gradient, moved, processes.ask(worker, question, at, moved, gradient));
        answers.add(answer);
        return answer;
    }

    private void take(Answer answer, double[] into) {
        long seen = Kernels.over(
                into.length, (kernels, from, count) -> kernels.widen(answer.gradient, into, from, from + count));
        if (!new Seen(seen).finite()) {
            throw new NonFiniteException(
                    answer.question + " is not finite in " + notFinite(answer.gradient) + ": a smaller step may help");
        }
        for (int j = 0; weightDecay > 0 && j < into.length; j++) {
            into[j] += weightDecay * answer.x[j];
        }
    }

    /** The first layer that holds an infinity or NaN. */
    private String notFinite(float[] vector) {
        int j = 0;
        while (Float.isFinite(vector[j])) {
            j++;
        }
        int first = j;
        return model.layers().stream()
                .filter(layer -> first < layer.offset() + layer.size())
                .findFirst()
                .map(Layer::name)
                .orElseThrow();
    }

    @Override
    public void onNews(Runnable news) {
        newest.whenComplete((answer, e) -> news.run());
    }

    @Override
    public void await() {
        newest.handle((answer, e) -> answer).join();
    }

    @Override
    public void settle(boolean counted) {
        state.settle(counted);
        forget();
    }

    @Override
    public void save(StateWriter out) {
        if (asked && !awaited) { // else its loop is ahead of this moment
            processes.keep(worker);
        }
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
    public Pending at(Message.Look look) {
        return looks.at(worker, look, state.now(new float[model.state()]));
    }
}
