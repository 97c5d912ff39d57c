package laconic.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.Standing;
import laconic.process.ExitCodes;

/**
 * One term of a leader. It runs the server, and decides when the run ends for all machines, or goes to a successor. {@link Proposals} has the
 * hub's states committed, and {@link StopRequests} has the commands {@code laconic stop} that wait.
 */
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
        /** The run has come to its end, or has failed. See {@link Conclusion}. */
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
    private final Proposals proposals;
    private final StopRequests stopRequests;
    private final Conclusion conclusion;

    private Standing standing;
    private boolean lacksFirstWorker;
    private boolean isToldToStop;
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
        proposals = new Proposals(lasting, job, elected, siblings.voting, () -> yieldLead(false));
        stopRequests = new StopRequests(lasting, job, server);
        conclusion = new Conclusion(job, number, server, siblings, proposals, health, this.terminal);
    }

    @Override
    public void start() {
        Steps steps = phases.steps();
        CompletableFuture<OptionalInt> prepared = new Succession(steps, job, server, siblings.backup, terminal)
                .run(proposals.copy())
                .thenCompose(result -> {
                    proposals.adopt(result.copy());
                    return steps.watch(announce(result.directory())).thenApply(leads -> result.remainingMembers());
                });
        steps.then(prepared, this::startServer, this::onUnprepared);
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Assembled assembled -> {
                conclusion.onAssembled(assembled);
                proposals.setMovable(assembled.isMovable());
            }
            case Stored stored -> proposals.commitState(stored.server()).thenAccept(stored.isCommitted()::complete);
            case Confirm confirm -> proposals.confirm(standing).thenAccept(confirm.leads()::complete);
            case Checkpointed written -> conclusion.onCheckpoint(written.round());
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

    /** Tells all machines where the run's files are, and which machine writes the trainer's files. */
    private CompletableFuture<Boolean> announce(String directory) {
        return proposals.commit(
                proposals.copy().at(number, address, directory, writer()).running(job.code()));
    }

    private String writer() {
        return FileDuty.writer(standing, proposals.copy().writer(), lacksFirstWorker);
    }

    private void keepWriter() {
        boolean hasAnnounced = phases.is(Phase.STARTING) || phases.is(Phase.SERVING);
        if (hasAnnounced && !writer().equals(proposals.copy().writer())) {
            announce(proposals.copy().directory());
        }
    }

    private CompletableFuture<Boolean> remove(String name) {
        if (!phases.is(Phase.STARTING) && !phases.is(Phase.SERVING)) {
            return Steps.done(false);
        }
        if (!proposals.copy().removed().contains(name)) {
            terminal.notice(name + " is removed: laconic remove revokes its token");
        }
        CompletableFuture<Boolean> isKept = siblings.backup
                .map(backup ->
                        lasting.<Boolean, Backup.Event>ask(backup, answer -> new Backup.Remove(List.of(name), answer)))
                .orElse(Steps.done(true));
        CompletableFuture<Void> revoked =
                lasting.call("store a removal", job.timeouts().disk(), server.revoke(name));
        return proposals
                .commit(proposals.copy().removing(List.of(name)))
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
        if (why.exitCode() == ExitCodes.BAD_INPUT && !proposals.copy().hasBegun()) {
            // Further lines list this machine's other runs, which are nobody else's business.
            String reason = why.reason().lines().findFirst().orElse("");
            siblings.voting.accept(
                    new Voting.DismissAll(number, Ending.badInput("the leader cannot begin the run: " + reason)));
        }
        close(new Conclusion.Result(why, ""));
    }

    private void startServer(OptionalInt remainingMembers) {
        Steps steps = phases.enter(Phase.STARTING);
        listening = host.now();
        siblings.backup.ifPresent(backup -> backup.accept(new Backup.Led()));
        lasting.every(Health.INTERVAL, () -> {
            if (phases.mayEnter(Phase.ENDING)) {
                onHealth(health.check());
            } else if (phases.is(Phase.ENDING) || phases.is(Phase.STOPPING)) {
                conclusion.checkDisk();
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
            health.endWait();
        } else if (!health.isAwaited()) {
            health.beginWait();
            terminal.notice("warning: this machine cannot work as the leader: "
                    + obstacle.get().sentence() + "; no standby is there, so the run waits up to " + timeout.toSeconds()
                    + " s");
        } else if (health.isAwaitedFor(timeout) && phases.mayEnter(Phase.ENDING)) {
            Failure failure = Failure.shared(Ending.unfinished(
                    "the leader cannot work: " + obstacle.get().sentence()));
            terminal.error(failure);
            end(failure.forOthers(), Steps.done(true));
        }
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
            proposals.onYield();
            siblings.machine.accept(new Machine.TermYielded(hasGivenUp));
            stopRequests.fail(notReady());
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
                .thenCompose(come -> conclusion.end(steps, end))
                .thenAccept(this::close));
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
        } else if (!stopRequests.isTryingCheckpoint()) {
            tryCheckpoint();
        }
    }

    /** The run serves on meanwhile, so it may also end, or get another leader. */
    private void tryCheckpoint() {
        siblings.machine.accept(new Machine.TermEnding(true));
        lasting.supervise(stopRequests.tryCheckpoint().thenAccept(obstacle -> {
            if (phases.mayEnter(Phase.STOPPING) && !isToldToStop) {
                obstacle.ifPresentOrElse(this::refuseStop, this::stopForOwner);
            }
        }));
    }

    private void refuseStop(String obstacle) {
        siblings.machine.accept(new Machine.TermEnding(false));
        terminal.notice("warning: the run goes on in spite of laconic stop: " + obstacle);
        stopRequests.refuse(obstacle);
    }

    private void stopForOwner() {
        terminal.notice("laconic stop ends the run");
        stop();
    }

    /** A run that has reached its end needs no stop. */
    private void stop() {
        isToldToStop = true;
        if (phases.is(Phase.PREPARING)) {
            close(new Conclusion.Result(Ending.unfinished(""), ""));
        } else if (phases.mayEnter(Phase.STOPPING) && server.claimStop()) {
            Steps steps = phases.enter(Phase.STOPPING);
            siblings.machine.accept(new Machine.TermEnding(true));
            steps.supervise(conclusion.stop(steps, stopRequests::isAnyWaiting).thenAccept(this::close));
        }
    }

    private void close(Conclusion.Result result) {
        Steps steps = phases.enter(Phase.CLOSING);
        stopRequests.answer(conclusion.answer(result.answer()));
        steps.supervise(steps.call("release its run directory", job.timeouts().disk(), server.close())
                .exceptionally(failure -> null)
                .thenRun(() -> {
                    siblings.machine.accept(new Machine.TermEnded(result.why(), conclusion.doesDirectoryHang()));
                    host.stop();
                }));
    }
}
