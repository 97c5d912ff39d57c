package laconic.job.host;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.FormerMembers;
import laconic.actor.protocol.Control;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.election.Standing;
import laconic.job.training.ExitCodes;
import laconic.job.training.RunFolder;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.OwnerCall;
import laconic.network.routing.ServerEndpoint;
import laconic.process.Timeouts;
import laconic.report.Recorder;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.RunRecord;

/** One term of an elected {@link Leader}, on a thread of its own. It commits the hub's states, and answers standbys and {@code laconic stop}. */
final class Term implements Mandate {

    /** What outlasts a machine's terms. */
    record Seat(
            JoinCommand command,
            SharedInvitation invitation,
            ElectionHost election,
            MachineIdentity identity,
            History history,
            FileDuty duty,
            Optional<Keeping> keeping) {}

    private static final long POLL_MILLIS = 20;

    private final Seat seat;
    private final long number;
    private final ElectionHost election;
    private final JoinSetup setup;
    private final String command;
    private final String address;
    private final ServerEndpoint endpoint;
    private final Thread thread;
    private final CompletableFuture<JoinState> state = new CompletableFuture<>();
    private final CompletableFuture<Leader> leader = new CompletableFuture<>();
    private final CompletableFuture<Integer> end = new CompletableFuture<>();
    private final AtomicBoolean isYielded = new AtomicBoolean();
    private volatile CompletableFuture<Void> stopAnswered = CompletableFuture.completedFuture(null);
    private volatile OptionalInt remainingMembers = OptionalInt.empty();
    private volatile boolean lacksFirstWorker;
    private volatile boolean isStoppedByOwner;
    private volatile boolean lacksBackup;
    private final AtomicLong checkpointRound = new AtomicLong();
    private RunCopy copy;
    private boolean isMovable;

    /** Empty until the server has made the run. */
    private Optional<Boolean> hasOwnData = Optional.empty();

    /** @param own completes with this machine's workers, when its endpoint is admitted */
    Term(Seat seat, Standing elected, JoinSetup setup, CompletableFuture<Optional<Worker>> own) {
        this.seat = seat;
        this.setup = setup;
        number = elected.term();
        address = seat.invitation.token().addresses().get(elected.self().place());
        election = seat.election;
        copy = RunCopy.of(elected.entry());
        isMovable = elected.entry().isMovable();
        // This machine's own command may differ from the run's, as with --allow-different.
        command = copy.hasBegun() ? copy.unsealed(seat.invitation).command() : RunChoice.portable(setup.experiment());
        String terms = own.isDone() ? election.network().workers().terms() : setup.terms();
        endpoint = election.network().openServer(seat.invitation, terms, this::answer);
        thread = new Thread(() -> run(own), "laconic-leader");
        thread.setDaemon(true);
        thread.start();
    }

    long number() {
        return number;
    }

    /** Completes with the exit code when the server has stopped. It means nothing if the lead was yielded. */
    CompletableFuture<Integer> end() {
        return end;
    }

    boolean isYielded() {
        return isYielded.get();
    }

    Optional<ClusterMember> server() {
        return Optional.ofNullable(leader.getNow(null))
                .filter(each -> !isYielded())
                .flatMap(Leader::server);
    }

    private void run(CompletableFuture<Optional<Worker>> own) {
        int code = ExitCodes.UNFINISHED;
        try (endpoint) {
            code = lead(own.get().map(Worker::program));
        } catch (Exception e) {
            if (!isYielded()) {
                code = ExitCodes.failed(e, seat.command.err());
            }
            if (code == ExitCodes.BAD_INPUT && !copy.hasBegun()) { // Else a standby takes over.
                election.dismissAll(
                        number, new Control.Dismiss(code, "the leader cannot begin the run: " + e.getMessage()));
            }
        } finally {
            stopAnswered.join();
            end.complete(code);
        }
    }

    private int lead(Optional<JoinWorkers> workers) throws IOException, ClusterException, InterruptedException {
        boolean trains = workers.isPresent();
        boolean asksFirst = seat.keeping
                .filter(each -> !copy.hasBegun() || each.hasNewerThan(copy))
                .isPresent();
        boolean isAnswered = !asksFirst || askKeeper(trains);
        Optional<RunCopy.Server> server =
                Optional.of(copy).filter(RunCopy::hasBegun).map(each -> each.unsealed(seat.invitation));
        Succession succession =
                new Succession(setup, seat.identity.file("directory"), seat.command.out, number, address);
        try (JoinState opened = succession.open(copy, server)) {
            awaitEndpoints();
            if (server.isPresent()) {
                boolean hasSurvivors = succession.awaitSurvivors(opened, server.get(), endpoint);
                if (!hasSurvivors && !asksFirst && seat.keeping.isPresent()) {
                    isAnswered = askKeeper(trains);
                }
                succession.fill(opened, copy, copy.unsealed(seat.invitation), seat.history, hasSurvivors);
                if (!isAnswered) {
                    Recorder.addWarning(opened.folder().path(), Keeping.UNASKED);
                }
                endpoint.announceTakeover();
                if (hasSurvivors) {
                    endpoint.measureOnlyNewcomers();
                }
                remainingMembers = remainingMembers(hasSurvivors, opened.experiment());
            }
            announce(opened.folder().path());
            state.complete(opened);
            seat.keeping.ifPresent(Keeping::onLead);
            Leader.Parts parts = new Leader.Parts(
                    setup,
                    new JoinMembers(endpoint, null),
                    new ServerNetwork.Linked(setup, endpoint, workers.isPresent()),
                    new RemoteScripts(workers, setup.notices()),
                    this);
            leader.complete(new Leader(parts, seat.command, opened));
            return isYielded() ? ExitCodes.UNFINISHED : leader.join().serve();
        }
    }

    /** Takes the keeper's checkpoint, and its copy of the run, if they are newer. Returns whether the keeper has answered. */
    private boolean askKeeper(boolean trains) throws ClusterException {
        Optional<RunCopy> newest = seat.keeping
                .orElseThrow()
                .restore(copy, seat.history, trains, JoinMembers.ofEnvironment().joinTimeout());
        if (!copy.hasBegun()
                && newest.filter(each -> each.hasBegun()
                                && !each.unsealed(seat.invitation).isOf(setup))
                        .isPresent()) {
            throw new BadInputException(
                    "the keeper has an unfinished run with other options, arguments or members; repeat those, or begin another run with an empty keeper, as under another name of the Helm release");
        }
        copy = newest.orElse(copy);
        return newest.isPresent();
    }

    private void awaitEndpoints() throws InterruptedException {
        long until = System.nanoTime() + Timeouts.current().handshake().toNanos();
        while (!election.haveAllReached(endpoint) && System.nanoTime() - until < 0) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** After a restart of all machines a majority goes on, unless each has its own data. */
    private OptionalInt remainingMembers(boolean hasSurvivors, Experiment experiment) {
        int here = election.trainingMachines();
        if (hasSurvivors) {
            return OptionalInt.of(here);
        }
        return experiment.hasOwnData()
                ? OptionalInt.empty()
                : OptionalInt.of(Math.max(here, setup.asked().members().min() / 2 + 1));
    }

    @Override
    public OptionalInt remainingMembers() {
        return remainingMembers;
    }

    @Override
    public int shownWorker() {
        return seat.duty.firstRank();
    }

    /** Tells all machines where the run's files are, and keeps a writer among the machines that are there. */
    private synchronized void announce(Path directory) {
        String writer = FileDuty.writer(election.standing(), copy.writer(), lacksFirstWorker);
        if (copy.term() != number || !writer.equals(copy.writer())) {
            commit(new RunCopy(
                    copy.state(),
                    copy.exitCode(),
                    number,
                    address,
                    directory.toAbsolutePath().toString(),
                    writer,
                    copy.server()));
        }
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> {
            if (!isYielded() && !election.dismissal().isDone()) {
                CompletableFuture.runAsync(() -> announce(directory));
            }
        });
    }

    private synchronized void commit(RunCopy next) {
        try {
            election.commit(number, next.bytes(), isMovable);
            copy = next;
        } catch (ElectionHost.LeadLost e) {
            yieldLead();
            throw new UncheckedIOException(e);
        }
    }

    /** Only a hub without the model has a state that is small enough to go to all machines. */
    @Override
    public synchronized void onTrial(Trial trial) {
        isMovable = trial.hasHubWithoutModel();
        hasOwnData = Optional.of(trial.experiment().hasOwnData());
    }

    @Override
    public void onCheckpoint(long round) {
        checkpointRound.accumulateAndGet(round, Math::max);
    }

    @Override
    public synchronized void commit(RunHead head, RunLog.Recovered stored) {
        if (!isMovable && copy.hasBegun() && copy.state() == RunRecord.State.BEGUN) {
            return;
        }
        byte[] bytes = isMovable ? stored.state().chunks().toBytes() : new byte[0];
        RunCopy.Server server = new RunCopy.Server(
                setup.asked().members().toString(),
                command,
                new FormerMembers(state.join().server()).read(),
                RunCopy.Head.of(head),
                new RunCopy.Hub(
                        bytes,
                        stored.state().format(),
                        stored.round(),
                        stored.nanos(),
                        System.currentTimeMillis(),
                        stored.wireBytes()));
        try {
            commit(copy.with(RunRecord.State.BEGUN, 0, server.sealed(seat.invitation)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void confirm() {
        commit(copy);
    }

    @Override
    public void onReachable(BitSet slots) {
        lacksFirstWorker = !slots.get(0);
        seat.duty.standInForFirstRank(lacksFirstWorker && !isYielded());
    }

    @Override
    public synchronized void onEnd(RunRecord.State next, boolean isKept, Control.Dismiss why) {
        RunCopy last = copy.with(next, why.exitCode(), isKept ? copy.server() : new byte[0]);
        if (next.isOver()) {
            seat.keeping.ifPresent(each -> each.onFinished(last));
        }
        try {
            commit(last);
        } catch (UncheckedIOException e) {
            setup.notices().accept("warning: too few machines are left to store how the run has ended");
        }
        if (!next.isOver() && seat.keeping.isPresent()) {
            Optional<Backup.Source> own = hasOwnData
                    .filter(known -> seat.command.trains())
                    .map(isSite -> new Backup.Source(last, Path.of(last.directory()), !isSite));
            lacksBackup = !seat.keeping.get().onEarlyEnd(own, wantedBackup(last), why, isStoppedByOwner);
        }
        election.dismissAll(number, why);
    }

    /** The oldest backup with which an early end loses nothing; empty if the run has nothing to lose. */
    private Optional<BackupVersion> wantedBackup(RunCopy last) {
        if (!last.hasBegun()) {
            return Optional.empty();
        }
        RunCopy.Server server = last.unsealed(seat.invitation);
        long round = hasOwnData.orElse(false) ? 0 : checkpointRound.get();
        if (!isMovable) { // No backup can have a model that only the server holds.
            return Optional.of(BackupVersion.of(last, server, Long.MAX_VALUE));
        }
        if (last.state() == RunRecord.State.STOPPED && hasOwnData.isPresent()) {
            return Optional.of(BackupVersion.of(last, server, round));
        }
        return Optional.of(new BackupVersion(server.head().session(), round, 0, false))
                .filter(any -> checkpointRound.get() > 0 || server.hub().round() > 0);
    }

    @Override
    public String afterStop() {
        return seat.keeping
                .filter(each -> isStoppedByOwner && !lacksBackup)
                .map(Keeping::afterStop)
                .orElse(RunFolder.JOIN_HINT);
    }

    private void answer(OwnerCall call, DataOutputStream out) throws IOException, InterruptedException {
        if (!leader.isDone()) {
            throw new IOException("the leader is not ready");
        }
        if (call == OwnerCall.MIRROR) {
            History.serve(state.join().folder().path(), out, () -> !isYielded() && !end.isDone());
            return;
        }
        CompletableFuture<Void> answered = new CompletableFuture<>();
        stopAnswered = answered;
        isStoppedByOwner = true;
        try {
            setup.notices().accept("laconic stop ends the run");
            out.writeUTF(leader.join().stop() + whatTheKeeperCannotHave());
            out.writeBoolean(lacksBackup);
            out.flush();
        } finally {
            answered.complete(null);
            thread.interrupt(); // It may still wait for members.
        }
    }

    private synchronized String whatTheKeeperCannotHave() {
        if (seat.keeping.isEmpty() || hasOwnData.isEmpty()) {
            return "";
        }
        if (!isMovable) {
            return "; the keeper takes only the checkpoints of a training loop with the automatic settings or --gossip";
        }
        return hasOwnData.get() ? "; the keeper has no checkpoint of a site, so keep the machines' state folders" : "";
    }

    /** As {@link Leader#stop}. */
    void stop() {
        Optional.ofNullable(leader.getNow(null)).ifPresent(Leader::stop);
    }

    /** Ends the server without ending the run, unless the run is ending anyway. */
    void yieldLead() {
        if (!election.standing().leadsIn(number)) {
            endpoint.cutOff();
        }
        if ((!leader.isDone() || leader.join().yieldLead()) && isYielded.compareAndSet(false, true)) {
            endpoint.cutOff();
            leader.thenAccept(Leader::yieldLead);
            seat.duty.standInForFirstRank(false);
            thread.interrupt();
        }
    }
}
