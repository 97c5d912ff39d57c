package laconic.script.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import laconic.compress.NonFiniteException;
import laconic.math.ModelLayer;
import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.DeclinedException;
import laconic.node.Gradients;
import laconic.node.Report;
import laconic.node.evaluation.AsyncEvaluator;
import laconic.node.event.Wording;
import laconic.script.vector.Parameters;

/**
 * Supplies one worker's gradients and evaluations by requesting them from the process of a user's script. It tracks the requests of a
 * step. {@link ServedModel} and {@link LoopModel} make them, and read their results.
 *
 * <p>The trained vector is z = x − x⁰. So every vector starts at zero, and a node without a process need not know the initial model x⁰.
 * With local steps, the gradient is their displacement.
 *
 * @param <R> the type that holds a request's result
 */
public abstract sealed class WorkerModel<R> implements Gradients, AsyncEvaluator permits ServedModel, LoopModel {

    /** A request of this step, and its future result. */
    record Answer<R>(
            ScriptRequest request, RequestParameters x, R result, CompletableFuture<Map<String, Double>> future) {}

    final ModelProcesses processes;
    final ModelDescription model;
    final ScriptEvaluator evaluator;
    final int worker;

    private final List<Answer<R>> answers = new ArrayList<>();
    private long round;
    private boolean hasLeft;
    private boolean asked;

    /** A finished answer. The next request reuses its arrays, because allocating costs more than the transfer to the process. */
    private Answer<R> spare;

    /** Whether the last call found its answer pending. If it is the only answer, the next call takes it without comparing points. */
    private boolean awaited;

    private CompletableFuture<?> newest = CompletableFuture.completedFuture(null);

    /**
     * @param processes whose first process has completed its handshake
     * @param evaluator shared by all workers of these processes
     */
    WorkerModel(ModelProcesses processes, ScriptEvaluator evaluator, int worker) {
        this.processes = processes;
        this.evaluator = evaluator;
        this.worker = worker;
        model = processes.begun().join();
        processes.addWorker(worker);
    }

    /**
     * Sends a request about the model x = x⁰ + z.
     *
     * @param spare a result that may be overwritten; null for none
     * @param earlier this step's other answers
     */
    abstract Answer<R> ask(long round, RequestParameters x, Ranges z, R spare, List<Answer<R>> earlier);

    /**
     * Returns the gradient of an answer that has arrived.
     *
     * @param whole whether the gradient is read in one piece. Only reading then has to check that it is finite
     */
    abstract Oracle.Gradient accept(Answer<R> answer, boolean whole);

    /** Called when the step no longer needs an answer, which may still be pending. */
    void drop(Answer<R> answer) {
        answer.future.cancel(false);
    }

    /** The work that must finish before the next request; null for none. */
    CompletableFuture<?> obstacle() {
        return null;
    }

    /** Whether the gradient's point is the worker's replica, which stays unchanged during the step and needs no copy. */
    boolean asksAtReplica() {
        return false;
    }

    /** Whether the process has answered its last request, and so is not ahead of this worker's node. */
    final boolean isLevel() {
        return asked && !awaited;
    }

    /** That of the last {@link #begin}. */
    final long round() {
        return round;
    }

    @Override
    public final void begin(long next) {
        round = next;
        dropAnswers();
    }

    @Override
    public void settle(boolean counted) {
        dropAnswers();
    }

    private void dropAnswers() {
        for (Answer<R> answer : answers) {
            spare = answer.future.isDone() && !evaluator.retainsParameters() ? answer : spare;
            drop(answer);
            answer.x.onStepEnded();
        }
        answers.clear();
    }

    @Override
    public final boolean gradient(double[] x, double[] into) {
        Answer<R> answer = answer(() -> asksAtReplica() ? atReplica(Ranges.of(x)) : atCopy(Ranges.of(x)));
        if (answer != null) {
            accept(answer, true).read(0, into);
        }
        return answer != null;
    }

    @Override
    public final Oracle.Gradient gradient(Ranges x) {
        Answer<R> answer = answer(() -> atReplica(x));
        return answer == null ? null : accept(answer, false);
    }

    private Answer<R> atReplica(Ranges z) {
        return answers.isEmpty()
                ? ask(RequestParameters.view(processes.runStart().plus(z)), z)
                : answers.get(0);
    }

    /** Copies the point, because the method may change it before the process has read it. */
    private Answer<R> atCopy(Ranges z) {
        Parameters point = processes.runStart().plus(z);
        int dimension = Math.toIntExact(z.length());
        return answers.stream()
                .filter(each -> each.x.equalsPoint(point, dimension))
                .findFirst()
                .orElseGet(() -> ask(RequestParameters.copyOf(point, dimension, spare == null ? null : spare.x), z));
    }

    private Answer<R> ask(RequestParameters x, Ranges z) {
        if (!asked) {
            (model.loop() ? processes.loop(worker).script.begun() : processes.begun())
                    .whenComplete((loaded, e) -> processes.firstStep(worker).complete(null));
        }
        asked = true;
        Answer<R> answer = ask(round, x, z, spare == null ? null : spare.result, answers);
        spare = null;
        answers.add(answer);
        return answer;
    }

    /** The process's answer; null while it is pending. */
    private Answer<R> answer(Supplier<Answer<R>> findOrAsk) {
        if (!hasLeft) {
            if (!asked && !hasStart()) {
                return null;
            }
            CompletableFuture<?> obstacle = answers.isEmpty() ? obstacle() : null;
            if (obstacle != null) {
                newest = obstacle;
                return null;
            }
            int earlier = answers.size();
            Answer<R> answer = awaited && earlier == 1 ? answers.get(0) : findOrAsk.get();
            // A new request is always pending. Otherwise the script's speed would order the simulator's events.
            awaited = answers.size() > earlier || !answer.future.isDone();
            if (awaited) {
                newest = answer.future;
                return null;
            }
            try {
                hasLeft = answer.future.join().containsKey(ChannelSession.LEFT);
            } catch (CompletionException e) {
                if (model.loop() && processes.isLeavingFor(worker)) {
                    // A peer's or slice's failure would end the run. The others go on once this machine is gone.
                    newest = new CompletableFuture<>();
                    return null;
                }
                throw new DeclinedException(e.getCause().getMessage());
            }
            if (!hasLeft) {
                return answer;
            }
        }
        throw new DeclinedException(Report.Outcome.STOPPED, Wording.LOOP_OVER);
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

    /** Names the layer of a coordinate that holds an infinity or NaN. */
    final NonFiniteException notFinite(Answer<R> answer, long coordinate) {
        ModelLayer layer = model.layers().stream()
                .filter(each -> coordinate < each.offset() + each.size())
                .findFirst()
                .orElseThrow();
        return new NonFiniteException(
                answer.request + " is not finite in " + layer.name() + ": a smaller step may help");
    }

    @Override
    public final void whenDone(Runnable callback) {
        newest.whenComplete((answer, e) -> callback.run());
    }

    @Override
    public final void await() {
        newest.handle((answer, e) -> answer).join();
    }
}
