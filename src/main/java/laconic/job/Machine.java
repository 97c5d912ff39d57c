package laconic.job;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.store.RunRecord;

/**
 * The life of one {@code laconic join}, from its command to its exit code. Its {@link Voting} and its {@link Workers} last as long as the
 * command. It has a {@link Term} while the election makes it the leader.
 *
 * <p>A child that throws ends the command, after the workers' checkpoint. A standby then takes over. Only the {@link Mirror} may fail alone.
 * {@link Safekeeping} has the children that keep copies of the run, and {@link ReasonsToEnd} decides the exit code.
 */
public final class Machine implements StateMachine<Machine.Event> {

    public sealed interface Event {}

    /** @param patience how long a leader may wait for its own workers' handover */
    public record Signalled(Duration patience) implements Event {}

    /** The server has given this machine its workers. */
    public record Hosting(boolean hasOwnData) implements Event {}

    /** An injected crash. */
    public record Crashed() implements Event {}

    record Observed(Standing standing) implements Event {}

    /** The leader or the keeper says that the run has ended. */
    record Dismissed(Ending why) implements Event {}

    /** This machine can no longer take part in the election. */
    record Excluded(Ending why) implements Event {}

    /** The leader's progress line. An empty one comes from a standby, and says that a machine is on its way. */
    record Progress(String line) implements Event {}

    /** A write of this machine's votes hangs. */
    record VotesBlocked() implements Event {}

    record WorkersJoined() implements Event {}

    record WorkersEnded(Ending why) implements Event {}

    /** This machine's script cannot take part, so its workers leave. */
    record Refused(Ending why, boolean hasRunBegun) implements Event {}

    /** @param hasGivenUp whether the term has found that this machine cannot work as the leader */
    record TermYielded(boolean hasGivenUp) implements Event {}

    /** A term that has yielded has released its run directory. */
    record TermClosed() implements Event {}

    /** Whether the term is about to end or stop the run, so that no standby will take over. A refused stop takes that back. */
    record TermEnding(boolean whether) implements Event {}

    /** The term has ended the run, or could not begin. */
    record TermEnded(Ending why, boolean doesDirectoryHang) implements Event {}

    enum Phase implements Phases.Phase<Phase> {
        /** It trains under a leader, or waits for one. */
        FOLLOWING,
        LEADING,
        /** A signal has come to the leader. It hands over if a standby stays. */
        HANDING_OVER,
        /** No standby stays, so its term stops the run. */
        STOPPING,
        /** Its workers end. */
        ENDING,
        /** The keeper gets what only this machine has. */
        DELIVERING,
        ENDED;

        @Override
        public Set<Phase> next() {
            return switch (this) {
                case FOLLOWING -> Set.of(LEADING, ENDING, DELIVERING);
                case LEADING -> Set.of(FOLLOWING, HANDING_OVER, ENDING);
                case HANDING_OVER -> Set.of(STOPPING, ENDING);
                case STOPPING -> Set.of(ENDING);
                case ENDING -> Set.of(DELIVERING);
                case DELIVERING -> Set.of(ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    private static final Duration TICK = Duration.ofMillis(250);

    /** A scheduler signals all machines at once. A leader waits so long to learn whether its standbys are leaving, too. */
    private static final Duration SIGNALS_APART = Duration.ofMillis(700);

    /** A machine that has given up the lead leaves this time to the standbys. */
    private static final Duration REST = Duration.ofMinutes(1);

    /** The time for the election's last messages to leave. */
    private static final Duration LAST_MESSAGES = Duration.ofMillis(50);

    /** A refused leader's term gets this time to have the other scripts start. They may all have the same error. */
    private static final Duration LAST_QUESTIONS = Duration.ofSeconds(1);

    private record OwnTerm(long number, Consumer<Term.Event> mailbox) {}

    private final Host<Event> host;
    private final Phases<Phase> phases;

    /** The steps that outlast a phase. */
    private final Steps lasting;

    private final Job job;
    private final MachinePort port;
    private final Terminal terminal;
    private final ElectionNews news;
    private final Safekeeping safekeeping;
    private final ReasonsToEnd reasons = new ReasonsToEnd();
    private final Consumer<Ending> exit;

    private Consumer<Voting.Event> voting = event -> {};

    /** Present from their start to their end. */
    private Optional<Consumer<Workers.Event>> workers = Optional.empty();

    /** Present until it has closed. */
    private Optional<OwnTerm> term = Optional.empty();

    private Standing standing;
    private RunCopy copy;
    private SharedProgress progress;
    private boolean isAdmitted;
    private boolean hasJoined;
    private boolean hasGivenUp;
    private boolean hasHandedOver;
    private boolean isTermEnding;
    private boolean doesDirectoryHang;

    /** Or a machine that is on its way, without which there may be no leader. */
    private long heardLeader;

    private long announcements;
    private long joinedTerm;

    /** @param exit gets the command's exit code, with a reason that its user has not read yet */
    public Machine(Host<Event> host, Job job, MachinePort port, Consumer<Ending> exit) {
        this.host = host;
        this.job = job;
        this.port = port;
        this.exit = exit;
        phases = new Phases<>(host, Phase.FOLLOWING);
        lasting = new Steps(host);
        terminal = port.terminal();
        news = new ElectionNews(job.addresses(), job.members().min(), terminal::notice);
        safekeeping = new Safekeeping(host, job, port, terminal, this::onFailure);
    }

    @Override
    public void start() {
        ReplicatedEntry stored = port.newestOnDisk();
        copy = RunCopy.of(stored);
        standing = Standing.before(job.machine(), job.trains(), stored);
        heardLeader = host.now();
        progress = new SharedProgress(host.now());
        safekeeping.startDelivery();
        if (copy.state().isOver()) {
            repeatEnd(stored);
            return;
        }
        voting = host.spawn("voting", child -> new Voting(child, job, port.voting(), host::tell), this::onFailure);
        safekeeping.startBackupAndMirror();
        lasting.then(lasting.watch(port.admission()), admitted -> onAdmitted(), failure -> dismiss(failure.ending()));
        lasting.every(TICK, this::review);
    }

    /** The command was typed again after the run's end. The keeper may still lack this machine's files. */
    private void repeatEnd(ReplicatedEntry stored) {
        if (copy.hasBegun() && !port.isOfRun(copy)) {
            reasons.onDismissal(otherCommand());
            safekeeping.withholdDelivery();
        } else {
            terminal.notice("nothing is trained: this invitation's run has finished, with its result in " + copy.where()
                    + "; " + Job.ANOTHER_RUN);
            reasons.onDismissal(Ending.finished(copy.exitCode()));
        }
        deliver(stored.version().leader().equals(job.machine()));
    }

    private static Ending otherCommand() {
        return Ending.badInput(
                "this invitation's run has begun with other options or arguments; repeat those, or " + Job.ANOTHER_RUN);
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Observed observed -> onStanding(observed.standing());
            case Signalled signal -> onSignal(signal.patience());
            case Dismissed dismissed -> {
                reasons.onVerdict(dismissed.why());
                dismiss(dismissed.why());
            }
            case Excluded excluded -> abort(excluded.why());
            case Progress shared -> {
                heardLeader = host.now();
                if (phases.is(Phase.FOLLOWING) && !shared.line().isEmpty()) {
                    port.showProgress(shared.line());
                }
            }
            case VotesBlocked _ -> {
                terminal.notice("warning: this machine's state folder hangs, so the machine cannot vote");
                tellTerm(new Term.VotesBlocked());
            }
            case Hosting hosting -> safekeeping.onHosting(hosting.hasOwnData());
            case Crashed _ -> {
                voting.accept(new Voting.Crash());
                tellWorkers(new Workers.Crashed());
            }
            case WorkersJoined _ -> onWorkersJoined();
            case WorkersEnded ended -> onWorkersEnded(ended.why());
            case Refused refused -> onRefused(refused);
            case TermYielded yielded -> onTermYielded(yielded.hasGivenUp());
            case TermClosed _ -> onTermClosed();
            case TermEnding ending -> isTermEnding = ending.whether();
            case TermEnded ended -> {
                term = Optional.empty();
                reasons.onTermEnded(ended.why());
                doesDirectoryHang = ended.doesDirectoryHang();
                end(ended.why());
            }
        }
    }

    private void tellTerm(Term.Event event) {
        term.ifPresent(each -> each.mailbox.accept(event));
    }

    private void tellWorkers(Workers.Event event) {
        workers.ifPresent(each -> each.accept(event));
    }

    private void onStanding(Standing next) {
        standing = next;
        copy = RunCopy.of(next.entry());
        tellTerm(new Term.Observed(next));
        safekeeping.onStanding(next);
        if (standing.hearsLeader()
                && standing.entry().version().term() == standing.term()
                && standing.term() != joinedTerm) {
            joinedTerm = standing.term();
            if (!copy.hasBegun() && !job.hasFixedLeader()) { // The last leader was lost before the run's start.
                tellWorkers(new Workers.Rejoin());
            }
        }
        review();
    }

    /** Acts on the election's standing, and on the time for which it has lasted. */
    private void review() {
        long announced = port.announcements();
        heardLeader = standing.hearsLeader() || announced != announcements ? host.now() : heardLeader;
        if (announced != announcements && !standing.hearsLeader() && !job.hasFixedLeader()) {
            // A machine without a port hears no announcement itself.
            voting.accept(new Voting.ShareProgress(standing.term(), ""));
        }
        announcements = announced;
        port.follow(standing, copy);
        if (!job.hasFixedLeader() && reasons.dismissal().isEmpty()) {
            reasonToEnd().ifPresent(reasons::onDismissal);
        }
        if (phases.is(Phase.FOLLOWING) && reasons.dismissal().isPresent()) {
            end(reasons.dismissal().get());
        } else if (phases.is(Phase.FOLLOWING) && standing.role() == Role.LEADER && term.isEmpty()) {
            lead();
        }
        if (phases.is(Phase.LEADING)) {
            progress.due(port::progress, job.members().max(), host.now())
                    .ifPresent(line -> voting.accept(new Voting.ShareProgress(standing.term(), line)));
        }
        boolean takesPart = phases.is(Phase.FOLLOWING) || phases.is(Phase.LEADING);
        if (takesPart && reasons.dismissal().isEmpty() && !job.hasFixedLeader()) {
            news.update(standing, copy, host.now());
        }
    }

    /** Workers that have joined watch the server themselves, because they have a model to save. */
    private Optional<Ending> reasonToEnd() {
        if (copy.state().isOver()) {
            return Optional.of(Ending.finished(copy.exitCode()));
        }
        if (standing.isForeign()) {
            return Optional.of(
                    Ending.badInput(
                            "the other machines have begun this invitation's run anew; this machine keeps the earlier run, which laconic kept lists"));
        }
        Duration timeout = isAdmitted ? job.waits().server() : job.waits().join();
        return !hasJoined && host.now() - heardLeader > timeout.toNanos()
                ? Optional.of(Ending.unfinished(
                        "there has been no leader for " + timeout.toSeconds() + " s; " + news.awaited(standing)))
                : Optional.empty();
    }

    private void dismiss(Ending why) {
        reasons.onDismissal(why);
        if (phases.is(Phase.ENDING)) { // A handover that nobody takes need not wait.
            tellWorkers(new Workers.Dismiss(why));
        }
        review();
    }

    private void onAdmitted() {
        isAdmitted = true;
        if (!job.trains()) {
            return;
        }
        BooleanSupplier knowsLeader =
                () -> standing.role() == Role.LEADER || standing.hearsLeader() && copy.term() == standing.term();
        lasting.supervise(lasting.until(
                        () -> safekeeping.backup().isEmpty() || knowsLeader.getAsBoolean(),
                        job.waits().join())
                .thenCompose(isKnown -> safekeeping.supplyWorkers(lasting, standing, copy))
                .thenRun(this::startWorkers));
    }

    private void startWorkers() {
        if (phases.is(Phase.FOLLOWING) || phases.is(Phase.LEADING)) {
            WorkersPort member = port.workers(host::tell);
            boolean isFirst = job.hasFixedLeader() && phases.is(Phase.LEADING);
            workers = Optional.of(host.spawn(
                    "workers", child -> new Workers(child, job, isFirst, member, terminal, host::tell), failure -> {
                        workers = Optional.empty();
                        onFailure(failure);
                    }));
        }
    }

    private void onWorkersJoined() {
        hasJoined = true;
        if (!job.hasFixedLeader() || !phases.is(Phase.LEADING)) {
            terminal.notice("this machine has joined" + port.pageRemark());
        }
    }

    private void onWorkersEnded(Ending why) {
        workers = Optional.empty();
        reasons.onWorkersEnded(why);
        if (!reasons.isSignalled()) {
            dismiss(why);
        }
    }

    /** A leader's command must end, too, so that it can be typed again. Without a standby it ends a run that has not begun, and else leads on. */
    private void onRefused(Refused refused) {
        lasting.supervise(lasting.untilAfterLongCalls(
                        () -> workers.isEmpty(), 1, job.timeouts().checkpoint())
                .thenCompose(left -> lasting.pause(LAST_QUESTIONS))
                .thenRun(() -> {
                    if (phases.is(Phase.LEADING) && !lacksSuccessor()) {
                        abort(refused.why());
                    } else if (phases.is(Phase.LEADING) && !refused.hasRunBegun()) {
                        tellTerm(new Term.Failed(refused.why()));
                    }
                }));
    }

    /** If a leader has admitted this machine, that leader has compared the commands. */
    private void lead() {
        if (!isAdmitted && copy.hasBegun() && !port.isOfRun(copy)) {
            if (copy.state() != RunRecord.State.BEGUN) { // Else the others may have live scripts.
                voting.accept(new Voting.DismissAll(standing.term(), otherCommand()));
            }
            dismiss(otherCommand());
            return;
        }
        if (copy.code() != null
                && job.code().filter(own -> own.isCorrectedBy(copy.code())).isPresent()) {
            dismiss(Ending.unfinished("this machine has missed a correction of the code, so it cannot lead"));
            return;
        }
        phases.enter(Phase.LEADING);
        Standing elected = standing;
        Term.Siblings siblings = new Term.Siblings(host::tell, voting, safekeeping.backup(), safekeeping.delivery());
        term = Optional.of(new OwnTerm(
                elected.term(),
                host.spawn(
                        "term-" + elected.term(),
                        child -> new Term(child, job, elected, port.server(elected, child::tell), siblings, terminal),
                        failure -> {
                            term = Optional.empty();
                            onFailure(failure);
                        })));
    }

    /** Until the term has closed, this machine could not begin another. */
    private void onTermYielded(boolean isUnfit) {
        hasGivenUp = isUnfit;
        voting.accept(new Voting.SetFit(false));
        if (phases.is(Phase.LEADING)) {
            phases.enter(Phase.FOLLOWING);
            terminal.notice("this machine has lost the lead of term " + term.orElseThrow().number
                    + ", and goes on as a standby");
        } else if (phases.is(Phase.HANDING_OVER) || phases.is(Phase.STOPPING)) {
            hasHandedOver = true;
            end(Ending.unfinished(""));
        }
    }

    private void onTermClosed() {
        long ended = term.orElseThrow().number;
        term = Optional.empty();
        lasting.supervise(lasting.until(() -> !hasGivenUp || standing.hearsLeader() && standing.term() > ended, REST)
                .thenRun(() -> voting.accept(new Voting.SetFit(true))));
    }

    private void onSignal(Duration patience) {
        if (reasons.isSignalled()) {
            return;
        }
        reasons.onSignal();
        safekeeping.onSignal();
        if (phases.is(Phase.FOLLOWING)) {
            end(Ending.unfinished(""));
        } else if (phases.is(Phase.LEADING)) {
            Steps steps = phases.enter(Phase.HANDING_OVER);
            steps.supervise(steps.until(this::lacksSuccessor, SIGNALS_APART)
                    .thenCompose(isAlone -> isAlone ? Steps.done() : handOverWorkers(patience))
                    .thenRun(() -> {
                        if (lacksSuccessor()) {
                            phases.enter(Phase.STOPPING);
                            tellTerm(new Term.Stop());
                        } else {
                            tellTerm(new Term.Yield());
                        }
                    }));
        }
    }

    private boolean lacksSuccessor() {
        return isTermEnding || standing.standbys().isEmpty();
    }

    /** The workers go first, because their departure needs the hub. The standbys' own signals may come meanwhile. */
    private CompletableFuture<Void> handOverWorkers(Duration patience) {
        Steps steps = phases.steps();
        terminal.notice("a standby takes over, and the run goes on; laconic stop would stop the whole run");
        tellWorkers(new Workers.Leave(false));
        return steps.until(() -> workers.isEmpty() || lacksSuccessor(), patience)
                .thenCompose(left -> steps.pause(Mirror.LAST_PASS));
    }

    /** A child has thrown, and has ended. */
    private void onFailure(Throwable thrown) {
        Failure failure = Failure.of(thrown);
        terminal.error(failure);
        if (phases.is(Phase.DELIVERING)) {
            finish(failure.ending().withoutReason());
        } else {
            abort(failure.ending().withoutReason());
        }
    }

    /** Ends the command, also of a leader. */
    private void abort(Ending why) {
        reasons.onDismissal(why);
        tellTerm(job.hasFixedLeader() ? new Term.Stop() : new Term.Yield());
        if (phases.is(Phase.FOLLOWING) || term.isEmpty() || !job.hasFixedLeader()) {
            end(why);
        }
    }

    private void end(Ending why) {
        if (!phases.mayEnter(Phase.ENDING)) {
            return;
        }
        Steps steps = phases.enter(Phase.ENDING);
        voting.accept(new Voting.Leave());
        tellWorkers(reasons.isDeparture() ? new Workers.Leave(!hasHandedOver) : new Workers.Dismiss(why));
        steps.supervise(awaitSuccessor()
                .thenCompose(awaited -> steps.untilAfterLongCalls(
                        () -> workers.isEmpty(), 4, job.timeouts().checkpoint()))
                .thenCompose(ended -> steps.until(
                        () -> term.isEmpty() || hasGivenUp, job.timeouts().shutdown()))
                .thenCompose(closed -> steps.pause(LAST_MESSAGES))
                .thenRun(() -> {
                    if (copy.state().isOver() && !reasons.hasTermEnded()) {
                        terminal.notice("the run has ended; its result is in " + copy.where());
                    }
                    // Only a finished run's result is worth the wait for a disk that hangs.
                    deliver(reasons.hasTermEnded()
                            && (!doesDirectoryHang
                                    || reasons.lastCopy(copy).state().isOver()));
                }));
    }

    private CompletableFuture<Void> awaitSuccessor() {
        long own = standing.term();
        return !hasHandedOver
                ? Steps.done()
                : phases.steps()
                        .until(() -> copy.term() > own, job.timeouts().handover())
                        .thenAccept(hasSuccessor -> {
                            if (hasSuccessor) {
                                terminal.notice("the run's results are now in " + copy.where());
                            }
                        });
    }

    /** @param hasLed whether this machine has the run directory */
    private void deliver(boolean hasLed) {
        Steps steps = phases.enter(Phase.DELIVERING);
        RunCopy last = reasons.lastCopy(copy);
        steps.supervise(safekeeping
                .conclude(steps, standing, last, hasLed)
                .thenCompose(isComplete -> steps.until(
                                this::mayVanish, job.timeouts().handover())
                        .thenRun(() -> finish(
                                isComplete || !last.state().isOver()
                                        ? reasons.result()
                                        : Ending.unfinished(
                                                "the run has finished, but the keeper lacks this machine's files")))));
    }

    /** A machine that leaves still votes until the others can do without it. */
    private boolean mayVanish() {
        return !reasons.isDeparture() || !standing.hearsLeader() || !standing.isNeeded();
    }

    private void finish(Ending result) {
        phases.enter(Phase.ENDED);
        if (hasHandedOver) {
            terminal.notice(Workers.LEFT);
        }
        exit.accept(result);
        host.stop();
    }
}
