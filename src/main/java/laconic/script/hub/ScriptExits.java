package laconic.script.hub;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.script.message.LoopRequest;
import laconic.script.message.ScriptExit;

/** Judges how the scripts of a run have ended, and what that makes of the run's result. */
final class ScriptExits {
    private final List<LoopRequest.Ended> answers;
    private final Noticeboard board;
    private final Consumer<String> warnings;

    /** By worker, of the scripts that have ended with one. */
    private final SortedMap<Integer, String> errors = new TreeMap<>();

    /** @param answers by worker; null for a worker that was missing */
    ScriptExits(List<LoopRequest.Ended> answers, Noticeboard board, Consumer<String> warnings) {
        this.answers = answers;
        this.board = board;
        this.warnings = warnings;
        for (int worker = 0; worker < answers.size(); worker++) {
            LoopRequest.Ended answer = answers.get(worker);
            if (answer != null && !answer.exit().error().isEmpty()) {
                errors.put(worker, answer.exit().error());
            }
        }
    }

    /**
     * Gives the board each script's last note, and warns of the workers that were missing.
     *
     * @param failed gets each worker whose exit code is not 0
     */
    void record(Report.Finished end, long nanos, BiConsumer<Integer, RunEvent.Exit> failed) {
        for (int worker = 0; worker < answers.size(); worker++) {
            LoopRequest.Ended answer = answers.get(worker);
            if (answer == null) {
                warnOfMissing(end, worker);
                continue;
            }
            board.answer(worker, answer.last(), nanos);
            ScriptExit exit = answer.exit();
            if (exit.code() != 0) {
                failed.accept(worker, new RunEvent.Exit(exit.code(), exit.error()));
            }
        }
    }

    private void warnOfMissing(Report.Finished end, int worker) {
        if (end.outcome() == Report.Outcome.STOPPED && end.absent().stream().noneMatch(each -> each.node() == worker)) {
            warnings.accept(
                    "Worker " + worker + " was missing at the end, and its script did not get the final model.");
        }
    }

    /** Of the first script whose exit code says that it cannot be trained. */
    Optional<RunEvent.Refused> refusal() {
        return errors.keySet().stream()
                .filter(worker -> answers.get(worker).exit().code() == ScriptExit.REFUSED)
                .findFirst()
                .map(worker -> new RunEvent.Refused(sentence(new ScriptFailure(worker, errors.get(worker)))));
    }

    /**
     * If a script has made the run fail, the result's reason names that script.
     *
     * @param refusal that has ended the run; null for none
     */
    Report.Finished withCause(Report.Finished end, ScriptFailure refusal) {
        return Optional.ofNullable(refusal)
                .or(() -> errors.keySet().stream()
                        .filter(worker -> end.hasFailed() && end.reason().contains(errors.get(worker)))
                        .findFirst()
                        .map(worker -> new ScriptFailure(worker, end.reason())))
                .map(failure -> end.failed(sentence(failure)))
                .orElse(end);
    }

    private String sentence(ScriptFailure failure) {
        return failure.cause(errors).sentence(board.names());
    }

    /**
     * A script's error makes the run fail, even if the training was complete.
     *
     * @param endsWithFirst whether the run ends when its first script does
     */
    Report.Finished result(Report.Finished end, boolean hasFinalModel, boolean endsWithFirst) {
        if (end.outcome() != Report.Outcome.STOPPED || errors.isEmpty()) {
            return withEarlyEnds(end, endsWithFirst);
        }
        String error = "worker " + errors.firstKey() + ": " + errors.get(errors.firstKey());
        return hasFinalModel ? end.failedAfterTraining(error) : end.failed(error);
    }

    /** The run has ended early if all its scripts have. If only some have, the others have trained to the end. */
    private Report.Finished withEarlyEnds(Report.Finished end, boolean endsWithFirst) {
        SortedMap<Integer, String> early = board.early();
        if (early.isEmpty() || !end.isDeserted()) {
            return end;
        }
        if (endsWithFirst
                || early.size() >= answers.stream().filter(Objects::nonNull).count()) {
            return end.endedEarly(early.get(early.firstKey()));
        }
        early.forEach(
                (worker, why) -> warnings.accept("Worker " + worker + " has ended before the others: " + why + "."));
        return end;
    }
}
