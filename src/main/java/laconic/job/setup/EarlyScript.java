package laconic.job.setup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.training.ResumeOverrides;
import laconic.node.ScriptQuestion;

/** A training loop that is started before its run, to complete the experiment's settings. It keeps running and becomes a worker. */
final class EarlyScript {

    /** How long a permanent member keeps a script for a client that may have gone. */
    private static final long WAITING_MINUTES = 10;

    private record Waiting(String submittedText, int worker, Trial trial) {}

    private final BiFunction<String, List<Integer>, Trial> trials;
    private final BooleanSupplier isPermanent;
    private final AtomicReference<Waiting> waiting = new AtomicReference<>();

    /** Is held while the script of a run's member starts, so that this machine never loads its model twice at once. */
    private final Object start = new Object();

    private boolean hasNodes;
    private volatile boolean isClosed;

    /**
     * @param trials makes the trial of a text for these workers
     * @param isPermanent whether the member serves several clients
     */
    EarlyScript(BiFunction<String, List<Integer>, Trial> trials, BooleanSupplier isPermanent) {
        this.trials = trials;
        this.isPermanent = isPermanent;
    }

    /** Answers a {@link laconic.node.ScriptQuestion} with the completed experiment, unless {@code check} refuses that. */
    String resolve(String text, Consumer<Experiment> check) {
        Integer worker = ScriptQuestion.parse(text).worker();
        if (worker == null && isPermanent.getAsBoolean()) {
            return resolve(text, List.of(), check);
        }
        synchronized (start) {
            if (worker == null) {
                return resolve(text, List.of(), check);
            }
            return hasNodes ? "" : resolve(text, List.of(worker), check);
        }
    }

    /** @param worker the one worker whose script starts; empty for worker 0 */
    private String resolve(String text, List<Integer> worker, Consumer<Experiment> check) {
        Waiting earlier = waiting.get();
        if (earlier != null && earlier.submittedText.equals(text)) { // The client asks again.
            return earlier.trial.experiment().text();
        }
        int number = worker.isEmpty() ? 0 : worker.getFirst();
        Trial trial =
                withRunningScript(waiting.getAndSet(null), text, number).orElseGet(() -> trials.apply(text, worker));
        try {
            check.accept(trial.experiment());
        } catch (BadInputException e) {
            trial.close();
            throw e;
        }
        if (trial.experiment().hasLoop() && trial.runsScripts()) {
            keep(new Waiting(text, number, trial));
        } else {
            trial.close();
        }
        return trial.experiment().text();
    }

    /** The machines' shares are known only when all have come. The script need not load its model again for them, and else it ends. */
    private static Optional<Trial> withRunningScript(Waiting earlier, String text, int worker) {
        if (earlier == null
                || earlier.worker != worker
                || !earlier.trial.experiment().isAutomatic()
                || !withoutSlices(earlier.submittedText).equals(withoutSlices(text))) {
            close(earlier);
            return Optional.empty();
        }
        try {
            return Optional.of(earlier.trial.withSlicesOf(
                    ClusterProgram.parsed(ScriptQuestion.parse(text).experiment())));
        } catch (BadInputException e) {
            close(earlier);
            throw e;
        }
    }

    private static Map<String, String> withoutSlices(String question) {
        Map<String, String> values =
                new HashMap<>(Experiment.values(ScriptQuestion.parse(question).experiment()));
        values.keySet().removeIf(key -> key.startsWith("slice"));
        return values;
    }

    private void keep(Waiting now) {
        close(waiting.getAndSet(now));
        if (isClosed) {
            close();
        } else if (isPermanent.getAsBoolean()) {
            CompletableFuture.delayedExecutor(WAITING_MINUTES, TimeUnit.MINUTES)
                    .execute(() -> close(waiting.compareAndSet(now, null) ? now : null));
        }
    }

    /** Ends a script that no run has taken. One that is still starting ends when it has answered. */
    void close() {
        isClosed = true;
        close(waiting.getAndSet(null));
    }

    private static void close(Waiting unused) {
        if (unused != null) {
            unused.trial.close();
        }
    }

    /** The waiting trial if it serves the first of these nodes. */
    Optional<Trial> trialFor(String text, List<Integer> nodes) {
        synchronized (start) {
            hasNodes = true;
        }
        Waiting taken = nodes.isEmpty() ? null : waiting.getAndSet(null);
        if (taken != null
                && nodes.get(0) == taken.worker
                && ResumeOverrides.hash(taken.trial.experiment().text()).equals(ResumeOverrides.hash(text))) {
            return Optional.of(taken.trial);
        }
        close(taken);
        return Optional.empty();
    }
}
