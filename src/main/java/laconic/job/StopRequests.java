package laconic.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.script.message.KeptAtStop;

/** The commands {@code laconic stop} that wait for a {@link Term}'s answer, and the trial checkpoint that decides whether the run may stop. */
final class StopRequests {
    private final Steps steps;
    private final Job job;
    private final ServerPort server;
    private final List<CompletableFuture<Term.Stopped>> waiting = new ArrayList<>();
    private boolean isTryingCheckpoint;

    StopRequests(Steps steps, Job job, ServerPort server) {
        this.steps = steps;
        this.job = job;
        this.server = server;
    }

    void add(CompletableFuture<Term.Stopped> answer) {
        waiting.add(answer);
    }

    boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    boolean isTryingCheckpoint() {
        return isTryingCheckpoint;
    }

    /** Completes with what is in the way of a stop; empty for nothing. */
    CompletableFuture<Optional<String>> tryCheckpoint() {
        isTryingCheckpoint = true;
        return steps.longCall(Conclusion.WRITE_CHECKPOINT, job.timeouts().checkpoint(), server.tryCheckpoint())
                .thenCompose(kept -> steps.until(
                                () -> !server.isFinishing(), job.timeouts().lastTurn())
                        .thenApply(waited -> obstacleToStop(kept)))
                .exceptionally(failure -> Optional.of(Failure.of(failure).getMessage()))
                .whenComplete((_, _) -> isTryingCheckpoint = false);
    }

    private Optional<String> obstacleToStop(Optional<KeptAtStop> kept) {
        if (server.isFinishing()) {
            return Optional.of("it has taken its last step, and will end when its scripts have");
        }
        return switch (kept.orElse(null)) {
            case KeptAtStop.Unwritable(String error) -> Optional.of("a checkpoint cannot be written (" + error + ")");
            case null ->
                Optional.of("the leader's LACONIC_STATE is empty, so nothing could continue it")
                        .filter(any -> server.hasRun() && !server.isPersistent());
            case KeptAtStop.Written _, KeptAtStop.Pinned _, KeptAtStop.OnlyModel _ -> Optional.empty();
        };
    }

    void refuse(String obstacle) {
        answer(new Term.Stopped(
                "the run is not stopped, and goes on: " + obstacle + "; laconic stop --force stops it all the same",
                Term.Stopped.Result.REFUSED));
    }

    void answer(Term.Stopped answer) {
        waiting.forEach(each -> each.complete(answer));
        waiting.clear();
    }

    void fail(Failure why) {
        waiting.forEach(each -> each.completeExceptionally(why));
    }
}
