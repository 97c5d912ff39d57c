package laconic.job;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import laconic.node.DismissalCause;
import laconic.process.ExitCodes;
import laconic.script.message.KeptAtStop;
import laconic.store.RunRecord;

/**
 * The steps by which a {@link Term} ends its run for all machines, at the run's own end or at a stop. It stops the server, has the end stored
 * by the voters and the keeper, and dismisses the machines. One failed step does not hold up the others.
 */
final class Conclusion {

    /** @param answer for {@code laconic stop} */
    record Result(Ending why, String answer) {}

    static final String WRITE_CHECKPOINT = "have a checkpoint written";

    private final Job job;
    private final long number;
    private final ServerPort server;
    private final Term.Siblings siblings;
    private final Proposals proposals;
    private final Health health;
    private final Terminal terminal;

    /** Empty until the server has made the run. */
    private Optional<Term.Assembled> run = Optional.empty();

    private long checkpointRound;
    private boolean lacksBackup;

    /** Whether {@code laconic stop} has ended the run. It is decided once, so that the advice and the keeper's status agree. */
    private boolean isByOwner;

    /** Gives up the last {@link #attempt} that has the long time-out. */
    private Consumer<Health.Obstacle> giveUpCall = obstacle -> {};

    /** Whether the run directory hung at the last check of an end or a stop. */
    private boolean hangsAtEnd;

    /** @param number the term's */
    Conclusion(
            Job job,
            long number,
            ServerPort server,
            Term.Siblings siblings,
            Proposals proposals,
            Health health,
            Terminal terminal) {
        this.job = job;
        this.number = number;
        this.server = server;
        this.siblings = siblings;
        this.proposals = proposals;
        this.health = health;
        this.terminal = terminal;
    }

    void onAssembled(Term.Assembled assembled) {
        run = Optional.of(assembled);
    }

    void onCheckpoint(long round) {
        checkpointRound = Math.max(checkpointRound, round);
    }

    /** No standby can take over an end or a stop. So the term only waits less for a disk that hangs. */
    void checkDisk() {
        Optional<Health.Obstacle> hanging = health.check().filter(Health.Obstacle::hangs);
        hangsAtEnd = hanging.isPresent();
        hanging.ifPresent(giveUpCall);
    }

    boolean doesDirectoryHang() {
        return hangsAtEnd;
    }

    /** The run has come to its end, or has failed. */
    CompletableFuture<Result> end(Steps steps, Ending end) {
        String answer =
                end.exitCode() == ExitCodes.DONE ? "the run has finished meanwhile" : "the run was ending already";
        return outcome(steps, server.stopRun(end))
                .thenCompose(outcome -> dismissAll(steps, outcome, end))
                .thenApply(dismissed -> new Result(end, answer));
    }

    /**
     * Ends the run early. A script writes the newest model to the run directory before it is ended.
     *
     * @param isRequested whether a {@code laconic stop} waits. Its request may come while the checkpoint is written
     */
    CompletableFuture<Result> stop(Steps steps, BooleanSupplier isRequested) {
        return attempt(steps, WRITE_CHECKPOINT, server.checkpointAll(), Optional.empty())
                .thenCompose(kept -> {
                    isByOwner = isRequested.getAsBoolean();
                    return stopWith(steps, kept);
                });
    }

    private CompletableFuture<Result> stopWith(Steps steps, Optional<KeptAtStop> kept) {
        kept.map(KeptAtStop::sentence).ifPresent(terminal::notice);
        boolean isWritten = kept.filter(KeptAtStop::isWritten).isPresent();
        DismissalCause cause = isByOwner && isWritten ? DismissalCause.REQUESTED : DismissalCause.ofStop(isWritten);
        String reason =
                (isByOwner ? "laconic stop has ended the run" : "the first machine was stopped, and the run with it")
                        + kept.map(each -> "; " + each.sentenceForOthers()).orElse("");
        Ending why = new Ending(ExitCodes.UNFINISHED, cause, reason + continuation());
        return outcome(steps, server.interruptRun(advice()))
                .thenCompose(outcome -> dismissAll(steps, outcome, why))
                .thenApply(dismissed -> new Result(why, "the run is stopped" + whatIsKept(kept) + continuation()));
    }

    /** Without a known checkpoint the server stores the model itself, or each machine writes the model that it holds. */
    private String whatIsKept(Optional<KeptAtStop> kept) {
        return switch (kept.orElse(null)) {
            case KeptAtStop.Written(long step) -> ", and its checkpoint is written; it will go on from step " + step;
            case null ->
                !server.hasRun()
                        ? " before its first step"
                        : proposals.isMovable() && server.isPersistent()
                                ? "; each machine that has trained writes its own checkpoint"
                                : "";
            case KeptAtStop other -> "; " + other.sentence();
        };
    }

    private String continuation() {
        return server.hasRun() && server.isPersistent() ? "; " + advice() : "";
    }

    /** What continues the run. Only a stop that the keeper has recorded can be final. */
    private String advice() {
        if (!server.isPersistent()) {
            return "this machine has stored no state, because LACONIC_STATE is empty";
        }
        return isByOwner && siblings.backup().isPresent() && !lacksBackup ? Backup.afterStop(job) : job.continuation();
    }

    private CompletableFuture<ServerPort.Outcome> outcome(Steps steps, CompletableFuture<ServerPort.Outcome> stopped) {
        return attempt(steps, "stop its server", stopped, new ServerPort.Outcome(RunRecord.State.BEGUN, true));
    }

    /** The keeper gets the result before the others learn of the end. So a successor would make it again if this machine were lost now. */
    private CompletableFuture<Void> dismissAll(Steps steps, ServerPort.Outcome outcome, Ending why) {
        RunCopy copy = proposals.copy();
        RunCopy last = copy.with(outcome.state(), why.exitCode(), outcome.isKept() ? copy.server() : new byte[0]);
        CompletableFuture<Boolean> delivered = siblings.delivery()
                .filter(delivery -> last.state().isOver())
                .map(delivery ->
                        steps.<Boolean, Delivery.Event>ask(delivery, answer -> new Delivery.SendRun(last, answer)))
                .orElse(Steps.done(true));
        return delivered
                .thenCompose(sent ->
                        steps.call("store the run's end", job.timeouts().checkpoint(), proposals.commitEnd(last)))
                .exceptionally(late -> false)
                .thenCompose(isCommitted -> {
                    if (!isCommitted) {
                        terminal.notice("warning: too few machines are left to store how the run has ended");
                    }
                    return secure(steps, last, why);
                })
                .thenCompose(isSafe -> {
                    lacksBackup = !isSafe;
                    siblings.voting().accept(new Voting.DismissAll(number, why));
                    return attempt(steps, "end its server", server.dismissMembers(why), null);
                });
    }

    private CompletableFuture<Boolean> secure(Steps steps, RunCopy last, Ending why) {
        if (last.state().isOver() || siblings.backup().isEmpty()) {
            return Steps.done(true);
        }
        Backup.EarlyEnd end = new Backup.EarlyEnd(last, why, isByOwner, proposals.isMovable(), run, checkpointRound);
        return steps.ask(siblings.backup().get(), answer -> new Backup.Secure(end, answer));
    }

    /** One failed call must not keep the other machines waiting. A disk that is known to hang gets less time. */
    private <T> CompletableFuture<T> attempt(Steps steps, String task, CompletableFuture<T> work, T otherwise) {
        boolean isBlocked = health.isAwaited() || hangsAtEnd;
        CompletableFuture<T> call = isBlocked
                ? steps.call(task, job.timeouts().disk(), work)
                : steps.longCall(task, job.timeouts().checkpoint(), work);
        if (!isBlocked) {
            giveUpCall = obstacle -> call.completeExceptionally(
                    new Failure(Ending.unfinished("this machine could not " + task + ": " + obstacle.sentence())));
        }
        return call.exceptionally(failure -> {
            terminal.notice("warning: " + Failure.of(failure).getMessage());
            return otherwise;
        });
    }

    /** Completes a sentence for {@code laconic stop} with what the keeper has. */
    Term.Stopped answer(String sentence) {
        return new Term.Stopped(
                sentence + whatTheKeeperCannotHave(),
                lacksBackup ? Term.Stopped.Result.LACKS_BACKUP : Term.Stopped.Result.STOPPED);
    }

    private String whatTheKeeperCannotHave() {
        if (siblings.backup().isEmpty() || run.isEmpty()) {
            return "";
        }
        if (!proposals.isMovable()) {
            return "; the keeper takes only the checkpoints of a training loop with the automatic settings or --gossip";
        }
        return run.get().hasOwnData()
                ? "; the keeper has no checkpoint of a site, so keep the machines' state folders"
                : "";
    }
}
