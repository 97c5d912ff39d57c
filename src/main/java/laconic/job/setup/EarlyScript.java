package laconic.job.setup;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.training.ResumeOverrides;
import laconic.node.ScriptQuestion;

/** A training loop that is started before its run, to complete the experiment's settings. It keeps running and becomes a worker. */
final class EarlyScript {

    /** How long a started script waits for the other members; as long as a run does. */
    private static final long WAITING_MINUTES = 10;

    private record Waiting(String submittedText, int worker, Trial trial) {}

    private final BiFunction<String, List<Integer>, Trial> trials;
    private final AtomicReference<Waiting> waiting = new AtomicReference<>();
    /** Completes when the script of a question's worker has started; at once if the run's request for nodes came first. */
    private final AtomicReference<CompletableFuture<Void>> start = new AtomicReference<>();

    /** @param trials makes the trial of a text for these workers */
    EarlyScript(BiFunction<String, List<Integer>, Trial> trials) {
        this.trials = trials;
    }

    /** Answers a {@link laconic.node.ScriptQuestion} with the completed experiment, unless {@code check} refuses that. */
    String resolve(String text, Consumer<Experiment> check) {
        Integer worker = ScriptQuestion.parse(text).worker();
        if (worker == null) {
            return resolve(text, List.of(), check);
        }
        CompletableFuture<Void> started = new CompletableFuture<>();
        try {
            return start.compareAndSet(null, started) ? resolve(text, List.of(worker), check) : "";
        } finally {
            started.complete(null);
        }
    }

    /** @param worker the one worker whose script starts; empty for worker 0 */
    private String resolve(String text, List<Integer> worker, Consumer<Experiment> check) {
        Waiting earlier = waiting.get();
        if (earlier != null && earlier.submittedText.equals(text)) { // The client missed the reply.
            return earlier.trial.experiment().text();
        }
        Trial trial = trials.apply(text, worker);
        try {
            check.accept(trial.experiment());
        } catch (BadInputException e) {
            trial.close();
            throw e;
        }
        if (trial.experiment().hasLoop() && trial.runsScripts()) {
            Waiting now = new Waiting(text, worker.isEmpty() ? 0 : worker.get(0), trial);
            close(waiting.getAndSet(now));
            CompletableFuture.delayedExecutor(WAITING_MINUTES, TimeUnit.MINUTES)
                    .execute(() -> close(waiting.compareAndSet(now, null) ? now : null));
        } else {
            trial.close();
        }
        return trial.experiment().text();
    }

    private static void close(Waiting unused) {
        if (unused != null) {
            unused.trial.close();
        }
    }

    /** The waiting trial if it serves the first of these nodes; else a new one. */
    Trial trialFor(String text, List<Integer> nodes) {
        start.compareAndSet(null, CompletableFuture.completedFuture(null));
        start.get().join();
        Waiting taken = nodes.isEmpty() ? null : waiting.getAndSet(null);
        if (taken != null
                && nodes.get(0) == taken.worker
                && ResumeOverrides.hash(taken.trial.experiment().text()).equals(ResumeOverrides.hash(text))) {
            return taken.trial;
        }
        close(taken);
        return trials.apply(text, nodes);
    }
}
