package laconic.job.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.actor.protocol.Control;
import laconic.actor.web.WebServer;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Role;
import laconic.job.election.Rules;
import laconic.job.election.Standing;
import laconic.job.training.ExitCodes;
import laconic.job.training.Training;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.election.ElectionNetwork;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.Threads;
import laconic.node.DismissalCause;
import laconic.process.Notice;
import laconic.process.Timeouts;
import laconic.script.process.TrainingLoop;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;

/**
 * A machine in a run with an election. Its {@link Worker} lasts as long as the command. It has a {@link Term} while the election gives it
 * the {@link Role} of the leader.
 */
final class Machine {

    private static final long POLL_MILLIS = 50;

    /** A scheduler signals all machines at once. A leader waits so long to learn whether its standbys are leaving, too. */
    private static final Duration SIGNALS_APART = Duration.ofMillis(700);

    private final JoinCommand command;
    private final Token token;
    private final ElectionNetwork network;
    private final ElectionHost election;
    /** Empty on a machine with only the token. */
    private final Optional<Term.Seat> seat;

    private final Optional<FileMirror> mirror;
    private final FileDuty duty;
    private final ElectionNews news;
    private final Consumer<String> notices;
    private final MemberConfig environment = JoinMembers.ofEnvironment();
    /** Completes when a leader has admitted this machine; empty if it trains nothing. */
    private final CompletableFuture<Optional<Worker>> worker = new CompletableFuture<>();

    private final CompletableFuture<Integer> workerEnd = new CompletableFuture<>();
    private final CompletableFuture<Void> departure = new CompletableFuture<>();
    private volatile JoinSetup setup;
    private volatile Optional<Term> term = Optional.empty();
    private volatile Optional<Experiment> hosted = Optional.empty();
    private volatile boolean isSignalled;
    private long joinedTerm;
    private boolean isMirroring;

    private Machine(
            JoinCommand command,
            JoinSetup setup,
            Token token,
            Optional<SharedInvitation> invitation,
            MachineIdentity identity,
            Optional<Keeping> keeping,
            FileCopies files)
            throws IOException, ClusterException {
        this.command = command;
        this.setup = setup;
        this.token = token;
        notices = setup.notices();
        MemberRange members = setup.asked().members();
        Timeouts timeouts = Timeouts.current();
        Rules rules = new Rules(
                token.addresses().size(),
                members.min(),
                members.max(),
                timeouts.leader().toNanos(),
                timeouts.formerMembers().toNanos());
        var own = new ElectionHost.Machine(
                identity.stored().id(),
                command.trains(),
                rules,
                identity.stored().promise(),
                identity::store);
        duty = new FileDuty(identity.file("duty"), notices);
        news = new ElectionNews(token.addresses(), members.min(), notices);
        election = new ElectionHost(token, invitation, command.place.listen, own, notices);
        network = election.network();
        seat = invitation.map(each -> new Term.Seat(
                command, each, election, identity, new History(identity.file("history"), each), duty, keeping));
        mirror = invitation.map(
                each -> new FileMirror(files, each, () -> !election.dismissal().isDone()));
        if (mirror.isPresent()) {
            files.prepare();
            network.serveFiles(mirror.get());
        }
    }

    /** Takes part until the run ends. Returns the exit code. */
    static int join(JoinCommand command, JoinSetup setup, Token token, Optional<SharedInvitation> invitation)
            throws Exception {
        WorkerFolders state = JoinMembers.ofEnvironment().recovery().workers();
        try (MachineIdentity identity = new MachineIdentity(state, token, command.place.name(), setup.notices())) {
            FileCopies files = new FileCopies(identity.file("files"));
            Optional<Keeping> keeping = invitation.flatMap(each -> Keeping.of(command, setup, each, identity, files));
            ReplicatedEntry entry = identity.newestOnDisk();
            RunCopy stored = RunCopy.of(entry);
            if (stored.state().isOver()) {
                invitation.ifPresent(each -> requireSameCommand(stored, each, setup));
                setup.notices()
                        .accept("nothing is trained: this invitation's run has finished, with its result in "
                                + stored.where() + "; " + InvitationOptions.ANOTHER_RUN);
                deliver(
                        keeping,
                        stored,
                        entry.version().leader().equals(identity.stored().id()));
                return stored.exitCode();
            }
            invitation.ifPresent(each -> Succession.requireWritable(command.out));
            setup.notices().accept(JoinLog.open(state));
            setup.notices()
                    .accept("this machine is " + identity.stored().id() + ", and looks for a leader at "
                            + token.address());
            return new Machine(command, setup, token, invitation, identity, keeping, files).run();
        }
    }

    private static void deliver(Optional<Keeping> keeping, RunCopy copy, boolean hasLed)
            throws ClusterException, IOException {
        if (keeping.isPresent() && copy.hasBegun()) {
            keeping.get().delivery().conclude(copy, hasLed);
        }
    }

    private Optional<Keeping> keeping() {
        return seat.flatMap(Term.Seat::keeping);
    }

    /** Whether this machine takes part now. A script that starts, or fetches the model, does not. */
    private boolean takesPart() {
        boolean trains = ownWorker()
                .filter(own -> own.member().filter(ClusterMember::isReady).isPresent())
                .flatMap(own -> hosted.map(
                        each -> !each.hasLoop() || own.program().loops().anyMatch(TrainingLoop::hasTrained)))
                .orElse(false);
        return !isSignalled && election.standing().hearsLeader() && (trains || !command.trains());
    }

    private void onWorkers(Experiment experiment, List<Integer> workers) {
        hosted = Optional.of(experiment);
        duty.onWorker(workers.get(0));
        keeping().ifPresent(each -> each.delivery().onTraining(experiment));
    }

    /** Empty until this machine has workers. */
    private Optional<Backup.Source> forBackup() {
        Standing standing = election.standing();
        RunCopy copy = RunCopy.of(standing.entry());
        Path history = standing.leadsIn(copy.term())
                ? Path.of(copy.directory())
                : seat.orElseThrow().history().folder();
        return hosted.map(each -> new Backup.Source(copy, history, !each.hasOwnData()));
    }

    /** This machine's last checkpoint may be newer than any other. */
    private void sendLastBackup() {
        keeping().ifPresent(each -> forBackup()
                .filter(source -> !source.copy().state().isOver())
                .ifPresent(each.sender()::sendLast));
    }

    /** A leader that trains fetches the keeper's checkpoint for all. Under any other leader, each machine does so before its workers start. */
    private void supplyCheckpoint(Keeping keeping) throws InterruptedException {
        while (!election.dismissal().isDone()) {
            Standing standing = election.standing();
            RunCopy copy = RunCopy.of(standing.entry());
            if (standing.role() == Role.LEADER) {
                return;
            }
            if (standing.hearsLeader() && copy.term() == standing.term()) {
                if (copy.hasBegun() && !FileDuty.isWithLeader(standing)) {
                    keeping.supplyCheckpoint(copy, seat.orElseThrow().history());
                }
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static void requireSameCommand(RunCopy copy, SharedInvitation invitation, JoinSetup setup) {
        if (copy.hasBegun() && !copy.unsealed(invitation).isOf(setup)) {
            throw new BadInputException(
                    "this invitation's run has begun with other options or arguments; repeat those, or "
                            + InvitationOptions.ANOTHER_RUN);
        }
    }

    private int run() throws Exception {
        Thread signal = new Thread(this::onSignal, "laconic-leave");
        Runtime.getRuntime().addShutdownHook(signal);
        Optional<WebServer> pages =
                MachinePages.serve(command.metricsAddress, election, this::takesPart, () -> term.flatMap(Term::server)
                        .or(() -> ownWorker().flatMap(Worker::member)));
        try (election) {
            Threads.daemon("laconic-worker", this::work);
            keeping().ifPresent(each -> each.watchForEnd(election));
            keeping().ifPresent(each -> each.sendBackups(election, this::forBackup));
            try {
                return conclude(followElection());
            } finally {
                if (isSignalled) {
                    departure.join();
                }
            }
        } finally {
            pages.ifPresent(WebServer::close);
            Training.removed(signal);
        }
    }

    private Optional<Worker> ownWorker() {
        return worker.isCompletedExceptionally() ? Optional.empty() : worker.getNow(Optional.empty());
    }

    private void work() {
        WorkerEndpoint endpoint = network.workers();
        endpoint.refusal().thenAccept(why -> {
            if (!worker.isDone()) {
                election.dismissal().complete(new Control.Dismiss(ExitCodes.BAD_INPUT, why));
            }
        });
        try {
            setup = JoinSetup.agreed(
                    endpoint, command.typedMembers(), command::withFaults, command.place.name(), notices);
            if (!command.trains()) {
                endpoint.close();
                worker.complete(Optional.empty());
                return;
            }
            if (keeping().isPresent()) {
                supplyCheckpoint(keeping().get());
            }
            var setting = new JoinWorkers.Setting(false, duty.variables(), this::onWorkers);
            Worker own = new Worker(setup, new JoinMembers(endpoint, null), setting, token.address());
            endpoint.beforeFault(() -> term.ifPresent(each -> History.awaitPass()));
            endpoint.onCrash(fault -> {
                election.crash();
                own.crash(fault);
            });
            worker.complete(Optional.of(own));
            workerEnd.complete(own.run(new CompletableFuture<>()));
        } catch (Exception e) {
            worker.completeExceptionally(e);
            workerEnd.completeExceptionally(e);
        }
    }

    /** Returns when this machine's part is over: with the exit code, if it has led until then. */
    private OptionalInt followElection() throws InterruptedException {
        long led = System.nanoTime();
        while (true) {
            Standing standing = election.standing();
            RunCopy copy = RunCopy.of(standing.entry());
            term.filter(each -> !standing.leadsIn(each.number())).ifPresent(this::endTerm);
            Optional<Term> running = term.filter(each -> !each.isYielded());
            if (running.isPresent() && running.get().end().isDone()) {
                return OptionalInt.of(running.get().end().join());
            }
            led = standing.hearsLeader() ? System.nanoTime() : led;
            whyToEnd(standing, copy, Duration.ofNanos(System.nanoTime() - led))
                    .ifPresent(election.dismissal()::complete);
            if (running.isEmpty() && (election.dismissal().isDone() || workerEnd.isDone())) {
                return OptionalInt.empty();
            }
            if (standing.role() == Role.LEADER && term.isEmpty() && !isSignalled) {
                beginTerm(standing, copy);
            }
            follow(standing, copy);
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Optional<Control.Dismiss> whyToEnd(Standing standing, RunCopy copy, Duration withoutLeader) {
        if (copy.state().isOver()) {
            return Optional.of(new Control.Dismiss(
                    copy.exitCode(),
                    "the run has ended with exit code " + copy.exitCode(),
                    DismissalCause.ofEnd(copy.exitCode())));
        }
        if (standing.isForeign()) {
            return Optional.of(
                    new Control.Dismiss(
                            ExitCodes.BAD_INPUT,
                            "the other machines have begun this invitation's run anew; this machine keeps the earlier run, which laconic kept lists"));
        }
        Duration timeout = worker.isDone() ? environment.recovery().serverTimeout() : environment.joinTimeout();
        boolean givesUp = withoutLeader.compareTo(timeout) > 0
                && ownWorker().flatMap(Worker::member).isEmpty(); // Else the worker does.
        return givesUp
                ? Optional.of(new Control.Dismiss(
                        ExitCodes.UNFINISHED,
                        "there has been no leader for " + timeout.toSeconds() + " s; " + news.awaited(standing)))
                : Optional.empty();
    }

    private void beginTerm(Standing standing, RunCopy copy) {
        if (!worker.isDone()) { // Else an earlier leader has compared the commands.
            try {
                requireSameCommand(copy, seat.orElseThrow().invitation(), setup);
            } catch (BadInputException e) {
                Control.Dismiss refusal = new Control.Dismiss(ExitCodes.BAD_INPUT, e.getMessage());
                if (copy.state() != RunRecord.State.BEGUN) { // Else the others may have live scripts.

                    election.dismissAll(standing.term(), refusal);
                }
                election.dismissal().complete(refusal);
                return;
            }
        }
        term = Optional.of(new Term(seat.orElseThrow(), standing, setup, worker));
    }

    private void endTerm(Term ended) {
        ended.yieldLead();
        if (ended.isYielded() && ended.end().isDone()) {
            term = Optional.empty();
            if (!isSignalled) {
                notices.accept(
                        "this machine has lost the lead of term " + ended.number() + ", and goes on as a standby");
            }
        }
    }

    private void follow(Standing standing, RunCopy copy) {
        duty.follow(copy.writer(), standing.self().id());
        network.follow(standing.term(), standing.self().place(), standing.leaderPlace());
        if (!isMirroring && standing.self().mayLead() && command.trains()) {
            isMirroring = true;
            List<String> others = new ArrayList<>(token.addresses());
            others.remove(standing.self().place());
            mirror.orElseThrow().follow(others);
        }
        if (!isSignalled && !election.dismissal().isDone()) {
            news.update(standing, copy, System.nanoTime());
        }
        boolean sendsBackups =
                keeping().isPresent() && standing.role() == Role.FOLLOWER && !FileDuty.isWithLeader(standing);
        if ((standing.role() == Role.STANDBY || sendsBackups)
                && standing.hearsLeader()
                && copy.hasBegun()
                && standing.entry().isMovable()) {
            seat.orElseThrow()
                    .history()
                    .follow(standing.term(), token.addresses().get(standing.leaderPlace()));
        }
        if (standing.hearsLeader()
                && standing.entry().version().term() == standing.term()
                && standing.term() != joinedTerm) {
            joinedTerm = standing.term();
            if (!copy
                    .hasBegun()) { // The last leader was lost before the run's start, so this one begins a new cluster.
                ownWorker().flatMap(Worker::member).ifPresent(ClusterMember::restart);
            }
        }
    }

    private int conclude(OptionalInt asLeader) throws Exception {
        election.leave();
        Control.Dismiss why = election.dismissal()
                .getNow(new Control.Dismiss(asLeader.orElse(ExitCodes.UNFINISHED), "this machine cannot lead"));
        ownWorker().ifPresent(own -> own.dismiss(why));
        boolean hasWorked =
                workerEnd.isDone() || ownWorker().flatMap(Worker::member).isPresent();
        Throwable failure = hasWorked ? workerEnd.handle((code, e) -> e).join() : null;
        Thread.sleep(POLL_MILLIS); // The last messages leave.
        RunCopy copy = RunCopy.of(election.standing().entry());
        if (copy.state().isOver() && asLeader.isEmpty()) {
            notices.accept("the run has ended; its result is in " + copy.where());
        }
        if (copy.state().isOver() && seat.isPresent()) {
            seat.get().history().discard();
            mirror.orElseThrow().copies().discard();
        }
        if (copy.hasEnded() || !isSignalled) {
            sendLastBackup();
        }
        deliver(keeping(), copy, asLeader.isPresent());
        if (asLeader.isPresent() || isSignalled) {
            return asLeader.orElse(ExitCodes.UNFINISHED);
        }
        if (failure instanceof Exception e) {
            throw e;
        }
        if (!hasWorked && why.exitCode() != ExitCodes.DONE) {
            throw new ClusterException(why.exitCode(), why.reason());
        }
        return workerEnd.getNow(ExitCodes.DONE);
    }

    /** A leader hands over if a standby stays, and else stops the run. */
    private void onSignal() {
        Notice.current().begin();
        isSignalled = true;
        try {
            Optional<Term> running = term.filter(each -> !each.isYielded());
            if (running.isEmpty()) {
                election.leave();
            } else if (!handOver(running.get())) {
                running.get().stop();
            }
            ownWorker().ifPresent(own -> own.leave(true));
            if (!FileDuty.isWithLeader(election.standing())) {
                sendLastBackup();
            }
            awaitUntil(
                    now -> !now.hearsLeader()
                            || !now.isNeeded()
                            || election.dismissal().isDone(),
                    Timeouts.current().handover());
            if (running.filter(Term::isYielded).isPresent()) {
                notices.accept(Worker.LEFT);
            }
        } finally {
            departure.complete(null);
        }
    }

    /** The workers go first, because their departure needs the hub. */
    private boolean handOver(Term running) {
        if (awaitUntil(now -> now.standbys().isEmpty(), SIGNALS_APART)) {
            return false;
        }
        notices.accept("a standby takes over, and the run goes on; laconic stop would stop the whole run");
        CompletableFuture<Void> left = CompletableFuture.runAsync(
                () -> ownWorker().ifPresent(own -> own.leave(false)), task -> Threads.daemon("laconic-handover", task));
        awaitUntil(
                now -> left.isDone() || now.standbys().isEmpty(), // The standbys' signals may come later.
                Duration.ofNanos(Notice.current().limit(Notice.Wait.OWN_WORKER, Long.MAX_VALUE)));
        History.awaitPass();
        if (election.standing().standbys().isEmpty()) {
            return false;
        }
        election.leave();
        running.yieldLead();
        if (awaitUntil(
                now -> RunCopy.of(now.entry()).term() > running.number(),
                Timeouts.current().handover())) {
            notices.accept("the run's results are now in "
                    + RunCopy.of(election.standing().entry()).where());
        }
        return running.isYielded();
    }

    private boolean awaitUntil(Predicate<Standing> hasCome, Duration timeout) {
        long began = System.nanoTime();
        while (!hasCome.test(election.standing())) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        return true;
    }
}
