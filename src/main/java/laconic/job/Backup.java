package laconic.job;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.store.RunRecord;

/**
 * Exchanges this machine's checkpoint with the {@link Keeper}, so that a run outlives all its machines. In both directions only the newer one
 * counts. A run that trains never waits for the keeper.
 *
 * <p>A leader that trains sends the periodic backups. Under any other leader all machines offer theirs, and the keeper takes one. After an
 * early end every machine sends its checkpoint, unless the keeper has one that is as new.
 */
final class Backup implements StateMachine<Backup.Event> {

    sealed interface Event {}

    record Observed(Standing standing) implements Event {}

    /** From now on this machine has a checkpoint to offer. */
    record Hosting(boolean hasOwnData) implements Event {}

    /** This machine's term serves the run. */
    record Led() implements Event {}

    /** Whether the keeper says at once that the run has gone on since this copy. The copy's live machines then have an old model. */
    record Glance(RunCopy copy, CompletableFuture<Boolean> answer) implements Event {}

    /**
     * From a leader without survivors. The answer is the newest copy. It is empty if the keeper is silent, and the machines have a checkpoint.
     * It fails if the run has ended for good, or if it would start over without the keeper.
     */
    record Restore(RunCopy known, CompletableFuture<Optional<RunCopy>> answer) implements Event {}

    /** From a machine that starts under a leader that trains nothing. No live machine may have the model. */
    record Supply(RunCopy known, CompletableFuture<Void> answer) implements Event {}

    /** From a leader at an early end. The answer says whether the keeper has the run's training, from whichever machine. */
    record Secure(EarlyEnd end, CompletableFuture<Boolean> answer) implements Event {}

    /** From a leader. The answer says whether the keeper has these removals, which then outlive all machines. */
    record Remove(List<String> names, CompletableFuture<Boolean> answer) implements Event {}

    /** From a machine that is about to end. Its checkpoint may be newer than any other. */
    record SendLast(CompletableFuture<Void> answer) implements Event {}

    /** One task uses the files at a time. The others wait for their turn. */
    enum Phase implements Phases.Phase<Phase> {
        IDLE,
        OFFERING,
        RESTORING,
        SECURING,
        SENDING_LAST;

        @Override
        public Set<Phase> next() {
            return this == IDLE ? Set.of(OFFERING, RESTORING, SECURING, SENDING_LAST) : Set.of(IDLE);
        }
    }

    /**
     * @param isByOwner whether {@code laconic stop} has ended the run
     * @param run empty if the server has not made the run
     * @param checkpointRound the newest that a worker has reported
     */
    record EarlyEnd(
            RunCopy last,
            Ending why,
            boolean isByOwner,
            boolean isMovable,
            Optional<Term.Assembled> run,
            long checkpointRound) {}

    private static final Duration TICK = Duration.ofSeconds(1);

    /** A machine asks at this interval whether a backup is due. The {@link Keeper} decides that. */
    private static final Duration BETWEEN_OFFERS = Duration.ofSeconds(5);

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);

    /** After an early end a leader that trains goes first, because it has the newest rows. */
    private static final Duration FOR_LEADER = Duration.ofSeconds(5);

    /** A machine without a leader asks the keeper at this interval whether the run has ended. */
    private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(3);

    /** A takeover waits so long for the keeper. */
    private static final Duration GLANCE = Duration.ofSeconds(1);

    private static final String TAKE = "take the checkpoint";

    private final Host<Event> host;
    private final Phases<Phase> phases;
    private final Steps steps;
    private final Job job;
    private final KeeperPort keeper;
    private final Terminal terminal;
    private final KeeperCalls calls;
    private final Restoration restoration;
    private final Consumer<Machine.Event> machine;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private Optional<Standing> standing = Optional.empty();
    private RunCopy copy = RunCopy.NONE;

    /** Whether this machine's checkpoint may travel; empty until it has workers. */
    private Optional<Boolean> sendsModel = Optional.empty();

    private long nextOffer;

    /** As {@link KeeperPort#lastChange}, when the last backup was sent. */
    private long sent;

    /** A command that is typed after a stop continues the run, so that stop does not dismiss it. */
    private boolean obeysStop;

    Backup(Host<Event> host, Job job, KeeperPort keeper, Terminal terminal, Consumer<Machine.Event> machine) {
        this.host = host;
        this.job = job;
        this.keeper = keeper;
        this.terminal = terminal;
        this.machine = machine;
        phases = new Phases<>(host, Phase.IDLE);
        steps = new Steps(host);
        calls = new KeeperCalls(host, job, keeper, terminal);
        restoration = new Restoration(keeper, calls, terminal);
        obeysStop = job.isStopFinal();
    }

    /** What continues the run after {@code laconic stop}. */
    static String afterStop(Job job) {
        return job.isStopFinal()
                ? "helm uninstall and the same helm install continue it; without Helm, give the keeper and all machines a new --run NAME"
                : Job.CONTINUATION;
    }

    @Override
    public void start() {
        nextOffer = host.now();
        steps.every(TICK, this::tick);
        watchForEnd();
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Observed observed -> onStanding(observed.standing());
            case Hosting hosting -> onHosting(hosting.hasOwnData());
            case Led _ -> steps.supervise(report(KeeperStatus.UNFINISHED, Duration.ZERO));
            case Glance glance ->
                steps.supervise(steps.call("reach the keeper", GLANCE, keeper.stock())
                        .handle((stock, failure) ->
                                failure == null && stock.version().hasGoneOnSince(keeper.versionOf(glance.copy())))
                        .thenAccept(glance.answer()::complete));
            case Restore request -> inTurn(Phase.RESTORING, () -> restore(request.known()), request.answer());
            case Supply request -> inTurn(Phase.RESTORING, () -> supply(request.known()), request.answer());
            case Secure request -> inTurn(Phase.SECURING, () -> secure(request.end()), request.answer());
            case Remove request ->
                steps.supervise(calls.persist(
                                "store the removal",
                                Duration.ZERO,
                                () -> calls.call(keeper.addRemovals(request.names())))
                        .thenAccept(request.answer()::complete));
            case SendLast request -> inTurn(Phase.SENDING_LAST, this::sendLast, request.answer());
        }
    }

    private <T> void inTurn(Phase phase, Supplier<CompletableFuture<T>> task, CompletableFuture<T> answer) {
        if (!phases.is(Phase.IDLE)) {
            waiting.add(() -> inTurn(phase, task, answer));
            return;
        }
        phases.enter(phase);
        steps.then(task.get(), answer::complete, answer::completeExceptionally);
        steps.supervise(answer.handle((result, failure) -> {
            phases.enter(Phase.IDLE);
            Optional.ofNullable(waiting.poll()).ifPresent(Runnable::run);
            return null;
        }));
    }

    private void onHosting(boolean hasOwnData) {
        if (hasOwnData && sendsModel.isEmpty()) {
            terminal.notice(
                    "with data=\"own\" the keeper gets neither this machine's checkpoints nor its script's files");
        }
        sendsModel = Optional.of(!hasOwnData);
    }

    private void onStanding(Standing next) {
        boolean hadEnded = copy.hasEnded();
        standing = Optional.of(next);
        copy = RunCopy.of(next.entry());
        if (copy.hasEnded() && !hadEnded) {
            nextOffer = host.now() + (FileDuty.isWithLeader(next) ? FOR_LEADER.toNanos() : 0);
            sent = 0;
        }
    }

    /** Dismisses a machine that has missed the run's end, and so finds no leader. Whoever needs an absent keeper says so. */
    private void watchForEnd() {
        CompletableFuture<Void> asked = standing.filter(Standing::hearsLeader).isPresent()
                ? Steps.done()
                : calls.call(keeper.status()).thenAccept(this::onStatus).exceptionally(absent -> null);
        steps.supervise(
                asked.thenCompose(answered -> steps.pause(BETWEEN_QUESTIONS)).thenRun(this::watchForEnd));
    }

    private void onStatus(KeeperStatus status) {
        obeysStop |= status.state() != KeeperStatus.State.STOPPED;
        if (obeysStop && status.isFinal()) {
            machine.accept(new Machine.Dismissed(status.ending()));
        }
    }

    private void tick() {
        boolean isTurn = standing.filter(now -> now.hearsLeader()
                        && (copy.hasEnded() || now.role() == Role.LEADER || !FileDuty.isWithLeader(now)))
                .isPresent();
        if (isTurn && hasBackup() && phases.is(Phase.IDLE) && host.now() - nextOffer >= 0) {
            inTurn(Phase.OFFERING, () -> offer(copy), new CompletableFuture<>());
        }
    }

    private boolean hasBackup() {
        return sendsModel.isPresent() && copy.hasBegun() && !copy.state().isOver();
    }

    private CompletableFuture<Void> offer(RunCopy offered) {
        long session = keeper.versionOf(offered).session();
        return calls.persist(
                        TAKE,
                        Duration.ZERO,
                        () -> calls.call(keeper.lastChange(session))
                                .thenCompose(change -> change == 0 || change == sent
                                        ? Steps.done()
                                        : offerChange(offered, session, change)))
                .thenAccept(isAnswered -> {
                    Duration pause = !isAnswered ? AFTER_FAILURE : offered.hasEnded() ? Duration.ZERO : BETWEEN_OFFERS;
                    nextOffer = offered.hasEnded() == copy.hasEnded() ? host.now() + pause.toNanos() : nextOffer;
                });
    }

    private CompletableFuture<Void> offerChange(RunCopy offered, long session, long change) {
        CompletableFuture<Boolean> isDue = offered.hasEnded()
                ? calls.call(keeper.checkpoint(session)).thenApply(KeeperPort.Checkpoint::isComplete)
                : calls.call(keeper.stock()).thenApply(Keeper.Stock::isDue);
        return isDue.thenCompose(due -> due ? send(offered, true) : Steps.done(false))
                .thenAccept(isSent -> sent = isSent && offered.hasEnded() == copy.hasEnded() ? change : sent);
    }

    /**
     * Sends this machine's checkpoint, unless the keeper has a newer one.
     *
     * @param waitsItsTurn whether to send nothing while the keeper gets another machine's checkpoint. The result is then false
     */
    private CompletableFuture<Boolean> send(RunCopy of, boolean waitsItsTurn) {
        BackupVersion hub = keeper.versionOf(of);
        return calls.call(keeper.lastChange(hub.session()))
                .thenCompose(change -> change == 0
                        ? Steps.done(true)
                        : ownRound(hub.session(), sendsModel.orElseThrow())
                                .thenCompose(round -> sendIfNewer(of, hub.withRound(round), waitsItsTurn)));
    }

    private CompletableFuture<Boolean> sendIfNewer(RunCopy of, BackupVersion own, boolean waitsItsTurn) {
        return calls.call(keeper.stock()).thenCompose(stock -> {
            if (!own.mayReplace(stock.version())) {
                return Steps.done(true);
            }
            if (waitsItsTurn && stock.isArriving()) {
                return Steps.done(false);
            }
            return calls.call(keeper.sendBackup(of, hasRunDirectory(of), sendsModel.orElseThrow()))
                    .thenApply(arrived -> true);
        });
    }

    private boolean hasRunDirectory(RunCopy of) {
        return standing.filter(now -> now.term() == of.term())
                .filter(now -> now.entry().version().leader().equals(job.machine()))
                .isPresent();
    }

    private CompletableFuture<Long> ownRound(long session, boolean counts) {
        return counts ? calls.call(keeper.checkpoint(session)).thenApply(KeeperPort.Checkpoint::round) : Steps.done(0L);
    }

    private CompletableFuture<Void> sendLast() {
        return hasBackup()
                ? calls.persist(TAKE, Duration.ZERO, this::sendInTurn).thenRun(() -> {})
                : Steps.done();
    }

    private CompletableFuture<Void> sendInTurn() {
        return send(copy, true)
                .thenCompose(isDone ->
                        isDone ? Steps.done() : steps.pause(TICK).thenCompose(paused -> steps.watch(sendInTurn())));
    }

    private CompletableFuture<Optional<RunCopy>> restore(RunCopy known) {
        CompletableFuture<Boolean> needsKeeper = !known.hasBegun()
                ? Steps.done(true)
                : ownRound(keeper.versionOf(known).session(), job.trains())
                        .thenApply(round -> job.trains() && round == 0);
        return needsKeeper.thenCompose(isNeeded -> {
            // The other machines wait for the whole time-out, and must still be there if the run goes on.
            Duration timeout = job.waits().join().dividedBy(isNeeded ? 1 : 2);
            return restoration
                    .run(timeout, known, job.trains(), this::statusForRestore)
                    .thenApply(newest -> checked(newest, known, isNeeded));
        });
    }

    private CompletableFuture<KeeperStatus> statusForRestore() {
        return calls.call(job.isStopFinal() ? keeper.status() : keeper.resume());
    }

    private Optional<RunCopy> checked(Optional<RunCopy> newest, RunCopy known, boolean needsKeeper) {
        if (newest.isEmpty() && needsKeeper) {
            throw new Failure(Ending.unfinished("the keeper does not answer, and may have a checkpoint of this run"));
        }
        boolean isOfOtherCommand = newest.filter(each -> each.hasBegun() && !known.hasBegun() && !keeper.isOfRun(each))
                .isPresent();
        if (isOfOtherCommand) {
            throw new Failure(
                    Ending.badInput(
                            "the keeper has an unfinished run with other options, arguments or --members;"
                                    + " repeat those, or begin another run with an empty keeper, as under another name of the Helm release"));
        }
        return newest;
    }

    private CompletableFuture<Void> supply(RunCopy known) {
        return restoration
                .run(job.waits().join().dividedBy(2), known, true, () -> Steps.done(KeeperStatus.UNFINISHED))
                .thenRun(() -> {});
    }

    private CompletableFuture<Boolean> secure(EarlyEnd end) {
        Duration timeout = end.isByOwner() ? job.timeouts().reply() : Duration.ZERO;
        CompletableFuture<Boolean> isSafe = wanted(end)
                .map(version -> (sendsModel.isPresent()
                                ? calls.persist(TAKE, timeout, () -> send(end.last(), false))
                                : Steps.done(true))
                        .thenCompose(isSent -> isSent ? awaitBackup(version, timeout, host.now()) : Steps.done(false)))
                .orElse(Steps.done(true));
        return isSafe.thenCompose(safe -> {
            int code = end.why().exitCode();
            KeeperStatus status = end.isByOwner() && safe
                    ? new KeeperStatus(
                            KeeperStatus.State.STOPPED, code, "laconic stop has ended the run; " + afterStop(job))
                    : new KeeperStatus(
                            KeeperStatus.State.FAILED, code, end.why().reason());
            return report(status, timeout).thenApply(isReported -> safe);
        });
    }

    /** The oldest backup with which an early end loses nothing; empty if the run has nothing to lose. */
    private Optional<BackupVersion> wanted(EarlyEnd end) {
        if (!end.last().hasBegun()) {
            return Optional.empty();
        }
        BackupVersion hub = keeper.versionOf(end.last());
        long round = end.run().filter(Term.Assembled::hasOwnData).isPresent() ? 0 : end.checkpointRound();
        if (!end.isMovable()) { // No backup can have a model that only the server holds.
            return Optional.of(hub.withRound(Long.MAX_VALUE));
        }
        if (end.last().state() == RunRecord.State.STOPPED && end.run().isPresent()) {
            return Optional.of(hub.withRound(round));
        }
        return Optional.of(new BackupVersion(hub.session(), round, 0, false))
                .filter(any -> end.checkpointRound() > 0 || hub.round() > 0);
    }

    /** The time-out is for an absent keeper, and for a backup that does not begin to arrive. */
    private CompletableFuture<Boolean> awaitBackup(BackupVersion wanted, Duration timeout, long began) {
        return calls.call(keeper.stock())
                .exceptionally(absent -> new Keeper.Stock(BackupVersion.NONE, false, false))
                .thenCompose(stock -> {
                    long since = stock.isArriving() ? host.now() : began;
                    if (stock.version().covers(wanted) || host.now() - since >= timeout.toNanos()) {
                        return Steps.done(stock.version().covers(wanted));
                    }
                    return steps.pause(TICK).thenCompose(paused -> steps.watch(awaitBackup(wanted, timeout, since)));
                });
    }

    private CompletableFuture<Boolean> report(KeeperStatus status, Duration timeout) {
        return calls.persist(
                "learn that the run is " + status.state().word(), timeout, () -> calls.call(keeper.report(status)));
    }
}
