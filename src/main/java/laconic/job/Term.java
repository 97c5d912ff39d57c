package laconic.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.Standing;
import laconic.node.DismissalCause;
import laconic.node.event.Wording;
import laconic.process.ExitCodes;
import laconic.script.message.KeptAtStop;
import laconic.store.RunRecord;

/** One term of a leader. It runs the server, has the hub's states committed, and ends the run for all machines, or leaves it to a successor. */
public final class Term implements StateMachine<Term.Event> {

    public sealed interface Event {}

    /** @param isMovable whether the hub lacks the model, so that its state is small enough to go to all machines */
    public record Assembled(boolean isMovable, boolean hasOwnData) implements Event {}

    /**
     * The hub has stored a state, and acts on it only if the answer is true.
     *
     * @param server as in {@link RunCopy}
     */
    public record Stored(byte[] server, CompletableFuture<Boolean> isCommitted) implements Event {}

    /** Asks the voters whether this machine still leads. */
    public record Confirm(CompletableFuture<Boolean> leads) implements Event {}

    /** A worker has written a checkpoint of this round. */
    public record Checkpointed(long round) implements Event {}

    public record Reachable(boolean lacksFirstWorker) implements Event {}

    /** {@code laconic stop}. Unless it is forced, the run trains on if no checkpoint can be written. */
    public record StopRequested(boolean isForced, CompletableFuture<Stopped> answer) implements Event {}

    /** {@code laconic remove}. The answer is whether every later leader will refuse that name's token, also after the loss of all machines. */
    public record RemovalRequested(String name, CompletableFuture<Boolean> isStored) implements Event {}

    /** The machine with this identity leaves, because its script does not start there. */
    public record Refused(String machine, String cause) implements Event {}

    /** This machine's own script does not start, and no standby could take over. */
    record Failed(Ending why) implements Event {}

    /** A signal has come, and no standby stays. */
    record Stop() implements Event {}

    /** A standby takes over. */
    record Yield() implements Event {}

    record Observed(Standing standing) implements Event {}

    record VotesBlocked() implements Event {}

    enum Phase implements Phases.Phase<Phase> {
        /** See {@link Succession}. */
        PREPARING,
        /** See {@link Start}. */
        STARTING,
        SERVING,
        /** The run has come to its end, or has failed. */
        ENDING,
        /** A signal or {@code laconic stop} ends the run early. */
        STOPPING,
        /** The run goes on under another leader. */
        YIELDING,
        /** The run directory is released. */
        CLOSING;

        @Override
        public Set<Phase> next() {
            return switch (this) {
                case PREPARING -> Set.of(STARTING, YIELDING, CLOSING);
                case STARTING -> Set.of(SERVING, ENDING, STOPPING, YIELDING);
                case SERVING -> Set.of(ENDING, STOPPING, YIELDING);
                case ENDING, STOPPING -> Set.of(CLOSING);
                case YIELDING, CLOSING -> Set.of();
            };
        }
    }

    /** The answer to {@code laconic stop}. */
    public record Stopped(String sentence, Result result) {
        public enum Result {
            STOPPED,
            /** The run is stopped, but only the machines have its checkpoint. */
            LACKS_BACKUP,
            /** The run goes on. */
            REFUSED
        }
    }

    /** The other parts of this machine. Without a keeper it has neither a backup nor a delivery. */
    record Siblings(
            Consumer<Machine.Event> machine,
            Consumer<Voting.Event> voting,
            Optional<Consumer<Backup.Event>> backup,
            Optional<Consumer<Delivery.Event>> delivery) {}

    private static final String WRITE_CHECKPOINT = "have a checkpoint written";

    private final Host<Event> host;
    private final Phases<Phase> phases;

    /** The steps that outlast a phase. */
    private final Steps lasting;

    private final Job job;
    private final long number;
    private final String address;
    private final ServerPort server;
    private final Siblings siblings;
    private final Terminal terminal;
    private final Health health;
    private final RefusedMachines refused;
    private final List<CompletableFuture<Stopped>> stopRequests = new ArrayList<>();

    private Standing standing;

    /** The newest copy that this leader has proposed. */
    private RunCopy copy;

    private boolean isMovable;

    /** Empty until the server has made the run. */
    private Optional<Assembled> run = Optional.empty();

    private long checkpointRound;
    private boolean lacksFirstWorker;
    private boolean isToldToStop;
    private boolean isTryingCheckpoint;
    private boolean lacksBackup;

    /** Whether {@code laconic stop} has ended the run. It is decided once, so that the advice and the keeper's status agree. */
    private boolean isByOwner;

    private boolean hasProposedEnd;
    private OptionalLong blockedSince = OptionalLong.empty();

    /** Gives up the last {@link #attempt} that has the long time-out. */
    private Consumer<Health.Obstacle> giveUpCall = obstacle -> {};

    /** Whether the run directory hung at the last check of an end or a stop. */
    private boolean hangsAtEnd;

    private boolean areVotesBlocked;
    private long listening;

    Term(Host<Event> host, Job job, Standing elected, ServerPort server, Siblings siblings, Terminal terminal) {
        this.host = host;
        this.job = job;
        this.server = server;
        this.siblings = siblings;
        this.terminal = terminal.copyingTo(server::record);
        phases = new Phases<>(host, Phase.PREPARING);
        lasting = new Steps(host);
        health = new Health(host, lasting, server, job.timeouts().disk());
        refused = new RefusedMachines(job.members());
        standing = elected;
        number = elected.term();
        address = job.addresses().get(elected.self().place());
        copy = RunCopy.of(elected.entry());
        isMovable = elected.entry().isMovable();
    }

    @Override
    public void start() {
        Steps steps = phases.steps();
        CompletableFuture<OptionalInt> prepared = new Succession(steps, job, server, siblings.backup, terminal)
                .run(copy)
                .thenCompose(result -> {
                    copy = result.copy();
                    return steps.watch(announce(result.directory())).thenApply(leads -> result.remainingMembers());
                });
        steps.then(prepared, this::startServer, this::onUnprepared);
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Assembled assembled -> {
                run = Optional.of(assembled);
                isMovable = assembled.isMovable();
            }
            case Stored stored -> {
                boolean isNews = isMovable || !copy.hasBegun() || copy.hasEnded();
                CompletableFuture<Boolean> isCommitted =
                        isNews ? commit(copy.with(RunRecord.State.BEGUN, 0, stored.server())) : Steps.done(true);
                isCommitted.thenAccept(stored.isCommitted()::complete);
            }
            case Confirm confirm ->
                (hasProposedEnd ? Steps.done(standing.leadsIn(number)) : commit(copy))
                        .thenAccept(confirm.leads()::complete);
            case Checkpointed written -> checkpointRound = Math.max(checkpointRound, written.round());
            case Reachable reachable -> {
                lacksFirstWorker = reachable.lacksFirstWorker();
                keepWriter();
            }
            case StopRequested request -> onStopRequested(request);
            case RemovalRequested request -> remove(request.name()).thenAccept(request.isStored()::complete);
            case Refused refusal -> onRefused(refusal);
            case Failed failed -> fail(Failure.shared(failed.why()));
            case Stop _ -> stop();
            case Yield _ -> yieldLead(false);
            case Observed observed -> onStanding(observed.standing());
            case VotesBlocked _ -> {
                areVotesBlocked = true;
                onHealth(Optional.empty());
            }
        }
    }

    private void onStanding(Standing next) {
        areVotesBlocked &= next.committed() == standing.committed();
        standing = next;
        if (standing.leadsIn(number)) {
            keepWriter();
        } else {
            server.cutOff();
            yieldLead(false);
        }
    }

    /** Completes with whether every successor will begin with this copy, or with a later one. */
    private CompletableFuture<Boolean> commit(RunCopy next) {
        if (phases.is(Phase.YIELDING) || hasProposedEnd) {
            return Steps.done(false);
        }
        copy = next;
        if (job.hasFixedLeader()) {
            return Steps.done(true);
        }
        CompletableFuture<Boolean> isCommitted =
                lasting.ask(siblings.voting, answer -> new Voting.Commit(number, next.bytes(), isMovable, answer));
        lasting.supervise(isCommitted.thenAccept(leads -> {
            if (!leads) {
                yieldLead(false);
            }
        }));
        return isCommitted;
    }

    /** A hub that is slow to stop must not replace the run's end by a state of its own. */
    private CompletableFuture<Boolean> commitEnd(RunCopy last) {
        CompletableFuture<Boolean> isCommitted = commit(last);
        hasProposedEnd = true;
        return isCommitted;
    }

    /** Tells all machines where the run's files are, and which machine writes the trainer's files. */
    private CompletableFuture<Boolean> announce(String directory) {
        String writer = FileDuty.writer(standing, copy.writer(), lacksFirstWorker);
        return commit(copy.at(number, address, directory, writer).running(job.code()));
    }

    private void keepWriter() {
        boolean hasAnnounced = phases.is(Phase.STARTING) || phases.is(Phase.SERVING);
        if (hasAnnounced
                && !FileDuty.writer(standing, copy.writer(), lacksFirstWorker).equals(copy.writer())) {
            announce(copy.directory());
        }
    }

    private CompletableFuture<Boolean> remove(String name) {
        if (!phases.is(Phase.STARTING) && !phases.is(Phase.SERVING)) {
            return Steps.done(false);
        }
        if (!copy.removed().contains(name)) {
            terminal.notice(name + " is removed: laconic remove revokes its token");
        }
        CompletableFuture<Boolean> isKept = siblings.backup
                .map(backup ->
                        lasting.<Boolean, Backup.Event>ask(backup, answer -> new Backup.Remove(List.of(name), answer)))
                .orElse(Steps.done(true));
        CompletableFuture<Void> revoked =
                lasting.call("store a removal", job.timeouts().disk(), server.revoke(name));
        return commit(copy.removing(List.of(name)))
                .thenCombine(revoked, (isCommitted, done) -> isCommitted)
                .thenCombine(isKept, Boolean::logicalAnd)
                .exceptionally(failure -> {
                    terminal.notice("warning: " + Failure.of(failure).getMessage());
                    return false;
                });
    }

    /** Bad input would fail on every standby, too. After any other failure a standby takes over. */
    private void onUnprepared(Failure failure) {
        Ending why = failure.ending();
        if (failure instanceof Steps.TimedOut && hasStandby()) {
            giveUp(why.reason());
            return;
        }
        terminal.error(failure);
        if (why.exitCode() == ExitCodes.BAD_INPUT && !copy.hasBegun()) {
            // Further lines list this machine's other runs, which are nobody else's business.
            String reason = why.reason().lines().findFirst().orElse("");
            siblings.voting.accept(
                    new Voting.DismissAll(number, Ending.badInput("the leader cannot begin the run: " + reason)));
        }
        close(why, "");
    }

    private void startServer(OptionalInt remainingMembers) {
        Steps steps = phases.enter(Phase.STARTING);
        listening = host.now();
        siblings.backup.ifPresent(backup -> backup.accept(new Backup.Led()));
        lasting.every(Health.INTERVAL, () -> {
            if (phases.mayEnter(Phase.ENDING)) {
                onHealth(health.check());
            } else if (phases.is(Phase.ENDING) || phases.is(Phase.STOPPING)) {
                onHealthAtEnd(health.check());
            }
        });
        steps.then(
                new Start(host, steps, job, server, terminal, refused).run(remainingMembers),
                started -> serve(),
                this::onFailure);
    }

    private void serve() {
        Steps steps = phases.enter(Phase.SERVING);
        steps.then(steps.watch(server.train()), this::onTrained, this::onFailure);
    }

    private void onTrained(Ending end) {
        unlessDiskHasFailed(end, () -> end(end, Steps.done(true)));
    }

    /** An error that all machines have is the run's. */
    private void onRefused(Refused refusal) {
        if (refused.add(refusal.machine(), refusal.cause()) && phases.mayEnter(Phase.ENDING)) {
            Failure failure = Failure.shared(Ending.badInput("all machines have the same error: " + refusal.cause()));
            lasting.supervise(lasting.until(
                            () -> server.members().names().isEmpty(),
                            job.timeouts().lateMember())
                    .thenAccept(haveAllLeft -> {
                        if (haveAllLeft) {
                            fail(failure);
                        }
                    }));
        }
    }

    private void fail(Failure failure) {
        if (phases.is(Phase.PREPARING)) {
            onUnprepared(failure);
        } else if (phases.mayEnter(Phase.ENDING)) {
            onFailure(failure);
        }
    }

    /** Machines that were started together with this one shall learn of the failure, too. */
    private void onFailure(Failure failure) {
        unlessDiskHasFailed(failure.ending(), () -> {
            terminal.error(failure);
            Duration left = job.timeouts().lateMember().minusNanos(host.now() - listening);
            end(
                    failure.forOthers(),
                    lasting.until(
                            () -> isToldToStop
                                    || server.members().names().size() + refused.machines()
                                            >= job.members().min(),
                            left));
        });
    }

    /** A full disk ends only this machine's lead, if a standby is there. */
    private void unlessDiskHasFailed(Ending end, Runnable endRun) {
        if (end.exitCode() != ExitCodes.UNFINISHED || !hasStandby()) {
            endRun.run();
            return;
        }
        Steps steps = phases.steps();
        steps.supervise(steps.watch(health.checkAtOnce())
                .thenAccept(obstacle -> obstacle.ifPresentOrElse(each -> giveUp(each.sentence()), endRun)));
    }

    private boolean hasStandby() {
        return !standing.standbys().isEmpty();
    }

    /** Without a standby, a disk that hangs gets as much time as a lost leader would. */
    private void onHealth(Optional<Health.Obstacle> ofDirectory) {
        Optional<Health.Obstacle> obstacle =
                areVotesBlocked ? Optional.of(health.hanging("its state folder")) : ofDirectory;
        Duration timeout = job.waits().server();
        if (obstacle.isPresent() && hasStandby()) {
            giveUp(obstacle.get().sentence());
        } else if (obstacle.filter(Health.Obstacle::hangs).isEmpty()) {
            blockedSince = OptionalLong.empty();
        } else if (blockedSince.isEmpty()) {
            blockedSince = OptionalLong.of(host.now());
            terminal.notice("warning: this machine cannot work as the leader: "
                    + obstacle.get().sentence() + "; no standby is there, so the run waits up to " + timeout.toSeconds()
                    + " s");
        } else if (host.now() - blockedSince.getAsLong() >= timeout.toNanos() && phases.mayEnter(Phase.ENDING)) {
            Failure failure = Failure.shared(Ending.unfinished(
                    "the leader cannot work: " + obstacle.get().sentence()));
            terminal.error(failure);
            end(failure.forOthers(), Steps.done(true));
        }
    }

    /** No standby can take over an end or a stop. So the term only waits less for a disk that hangs. */
    private void onHealthAtEnd(Optional<Health.Obstacle> obstacle) {
        Optional<Health.Obstacle> hanging = obstacle.filter(Health.Obstacle::hangs);
        hangsAtEnd = hanging.isPresent();
        hanging.ifPresent(giveUpCall);
    }

    private void giveUp(String obstacle) {
        if (phases.mayEnter(Phase.YIELDING)) {
            terminal.notice("warning: this machine gives up the lead: " + obstacle);
            yieldLead(true);
        }
    }

    /** Ends the server without ending the run, unless the run is ending anyway. A call that hangs keeps this machine from leading again. */
    private void yieldLead(boolean hasGivenUp) {
        if (phases.mayEnter(Phase.YIELDING)) {
            Steps steps = phases.enter(Phase.YIELDING);
            siblings.machine.accept(new Machine.TermYielded(hasGivenUp));
            stopRequests.forEach(each -> each.completeExceptionally(notReady()));
            server.abandon();
            steps.supervise(
                    steps.watch(server.close()).exceptionally(failure -> null).thenRun(() -> {
                        siblings.machine.accept(new Machine.TermClosed());
                        host.stop();
                    }));
        }
    }

    private void end(Ending end, CompletableFuture<Boolean> latecomers) {
        Steps steps = phases.enter(Phase.ENDING);
        siblings.machine.accept(new Machine.TermEnding(true));
        steps.supervise(steps.watch(latecomers)
                .thenCompose(come -> outcome(server.stopRun(end)))
                .thenCompose(outcome -> dismissAll(outcome, end))
                .thenRun(() -> close(
                        end,
                        end.exitCode() == ExitCodes.DONE
                                ? "the run has finished meanwhile"
                                : "the run was ending already")));
    }

    private static Failure notReady() {
        return new Failure(Ending.unfinished("the leader is not ready"));
    }

    private void onStopRequested(StopRequested request) {
        if (phases.is(Phase.PREPARING) || phases.is(Phase.YIELDING)) {
            request.answer().completeExceptionally(notReady());
            return;
        }
        stopRequests.add(request.answer());
        if (request.isForced() || !phases.mayEnter(Phase.STOPPING)) {
            stopForOwner();
        } else if (!isTryingCheckpoint) {
            tryCheckpoint();
        }
    }

    /** The run serves on meanwhile, so it may also end, or get another leader. */
    private void tryCheckpoint() {
        isTryingCheckpoint = true;
        siblings.machine.accept(new Machine.TermEnding(true));
        lasting.supervise(lasting.longCall(WRITE_CHECKPOINT, job.timeouts().checkpoint(), server.tryCheckpoint())
                .thenCompose(kept -> lasting.until(
                                () -> !server.isFinishing(), job.timeouts().lastTurn())
                        .thenApply(waited -> obstacleToStop(kept)))
                .exceptionally(failure -> Optional.of(Failure.of(failure).getMessage()))
                .thenAccept(obstacle -> {
                    isTryingCheckpoint = false;
                    if (phases.mayEnter(Phase.STOPPING) && !isToldToStop) {
                        obstacle.ifPresentOrElse(this::refuseStop, this::stopForOwner);
                    }
                }));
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
            default -> Optional.empty();
        };
    }

    private void refuseStop(String obstacle) {
        siblings.machine.accept(new Machine.TermEnding(false));
        terminal.notice("warning: the run goes on in spite of laconic stop: " + obstacle);
        answerStop(
                "the run is not stopped, and goes on: " + obstacle + "; laconic stop --force stops it all the same",
                Stopped.Result.REFUSED);
    }

    private void answerStop(String sentence, Stopped.Result result) {
        stopRequests.forEach(each -> each.complete(new Stopped(sentence, result)));
        stopRequests.clear();
    }

    private void stopForOwner() {
        terminal.notice("laconic stop ends the run");
        stop();
    }

    /** A script writes the newest model to the run directory before it is ended. A run that has reached its end needs no stop. */
    private void stop() {
        isToldToStop = true;
        if (phases.is(Phase.PREPARING)) {
            close(Ending.unfinished(""), "");
        } else if (phases.mayEnter(Phase.STOPPING) && server.claimStop()) {
            Steps steps = phases.enter(Phase.STOPPING);
            siblings.machine.accept(new Machine.TermEnding(true));
            steps.supervise(attempt(WRITE_CHECKPOINT, server.checkpointAll(), Optional.empty())
                    .thenCompose(this::stopWith));
        }
    }

    private CompletableFuture<Void> stopWith(Optional<KeptAtStop> kept) {
        isByOwner = !stopRequests.isEmpty();
        kept.map(KeptAtStop::sentence).ifPresent(terminal::notice);
        boolean isWritten = kept.filter(KeptAtStop::isWritten).isPresent();
        DismissalCause cause = isByOwner && isWritten ? DismissalCause.REQUESTED : DismissalCause.ofStop(isWritten);
        String reason = (isByOwner ? "laconic stop has ended the run" : Wording.FIRST_STOPPED + ", and the run with it")
                + kept.map(each -> "; " + each.sentenceForOthers()).orElse("");
        Ending why = new Ending(ExitCodes.UNFINISHED, cause, reason + continuation());
        return outcome(server.interruptRun(advice()))
                .thenCompose(outcome -> dismissAll(outcome, why))
                .thenRun(() -> close(why, "the run is stopped" + whatIsKept(kept) + continuation()));
    }

    /** Without a known checkpoint the server stores the model itself, or each machine writes the model that it holds. */
    private String whatIsKept(Optional<KeptAtStop> kept) {
        return switch (kept.orElse(null)) {
            case KeptAtStop.Written(long step) -> ", and its checkpoint is written; it will go on from step " + step;
            case null ->
                !server.hasRun()
                        ? " before its first step"
                        : isMovable && server.isPersistent()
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
        return isByOwner && siblings.backup.isPresent() && !lacksBackup ? Backup.afterStop(job) : job.continuation();
    }

    private CompletableFuture<ServerPort.Outcome> outcome(CompletableFuture<ServerPort.Outcome> stopped) {
        return attempt("stop its server", stopped, new ServerPort.Outcome(RunRecord.State.BEGUN, true));
    }

    /** The keeper gets the result before the others learn of the end. So a successor would make it again if this machine were lost now. */
    private CompletableFuture<Void> dismissAll(ServerPort.Outcome outcome, Ending why) {
        Steps steps = phases.steps();
        RunCopy last = copy.with(outcome.state(), why.exitCode(), outcome.isKept() ? copy.server() : new byte[0]);
        CompletableFuture<Boolean> delivered = siblings.delivery
                .filter(delivery -> last.state().isOver())
                .map(delivery ->
                        steps.<Boolean, Delivery.Event>ask(delivery, answer -> new Delivery.SendRun(last, answer)))
                .orElse(Steps.done(true));
        return delivered
                .thenCompose(
                        sent -> steps.call("store the run's end", job.timeouts().checkpoint(), commitEnd(last)))
                .exceptionally(late -> false)
                .thenCompose(isCommitted -> {
                    if (!isCommitted) {
                        terminal.notice("warning: too few machines are left to store how the run has ended");
                    }
                    return secure(last, why);
                })
                .thenCompose(isSafe -> {
                    lacksBackup = !isSafe;
                    siblings.voting.accept(new Voting.DismissAll(number, why));
                    return attempt("end its server", server.dismissMembers(why), null);
                });
    }

    private CompletableFuture<Boolean> secure(RunCopy last, Ending why) {
        if (last.state().isOver() || siblings.backup.isEmpty()) {
            return Steps.done(true);
        }
        Backup.EarlyEnd end = new Backup.EarlyEnd(last, why, isByOwner, isMovable, run, checkpointRound);
        return phases.steps().ask(siblings.backup.get(), answer -> new Backup.Secure(end, answer));
    }

    /** One failed call must not keep the other machines waiting. A disk that is known to hang gets less time. */
    private <T> CompletableFuture<T> attempt(String task, CompletableFuture<T> work, T otherwise) {
        boolean isBlocked = blockedSince.isPresent() || hangsAtEnd;
        CompletableFuture<T> call = isBlocked
                ? phases.steps().call(task, job.timeouts().disk(), work)
                : phases.steps().longCall(task, job.timeouts().checkpoint(), work);
        if (!isBlocked) {
            giveUpCall = obstacle -> call.completeExceptionally(
                    new Failure(Ending.unfinished("this machine could not " + task + ": " + obstacle.sentence())));
        }
        return call.exceptionally(failure -> {
            terminal.notice("warning: " + Failure.of(failure).getMessage());
            return otherwise;
        });
    }

    /** @param answer for {@code laconic stop} */
    private void close(Ending end, String answer) {
        Steps steps = phases.enter(Phase.CLOSING);
        answerStop(
                answer + whatTheKeeperCannotHave(), lacksBackup ? Stopped.Result.LACKS_BACKUP : Stopped.Result.STOPPED);
        steps.supervise(steps.call("release its run directory", job.timeouts().disk(), server.close())
                .exceptionally(failure -> null)
                .thenRun(() -> {
                    siblings.machine.accept(new Machine.TermEnded(end, hangsAtEnd));
                    host.stop();
                }));
    }

    private String whatTheKeeperCannotHave() {
        if (siblings.backup.isEmpty() || run.isEmpty()) {
            return "";
        }
        if (!isMovable) {
            return "; the keeper takes only the checkpoints of a training loop with the automatic settings or --gossip";
        }
        return run.get().hasOwnData()
                ? "; the keeper has no checkpoint of a site, so keep the machines' state folders"
                : "";
    }
}
