package laconic.job.leader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.FormerMembers;
import laconic.experiment.Experiment;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.RunCopy;
import laconic.job.ServerPort;
import laconic.job.Term;
import laconic.job.actor.Calls;
import laconic.job.actor.JobSystem;
import laconic.job.resume.JoinState;
import laconic.job.resume.RunChoice;
import laconic.job.resume.StoredServer;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.status.Contact;
import laconic.job.status.TermView;
import laconic.job.training.Failures;
import laconic.job.worker.JoinWorkers;
import laconic.job.worker.LocalWorkers;
import laconic.network.call.RunCall;
import laconic.network.routing.ServerEndpoint;
import laconic.node.event.WorkerNames;
import laconic.process.Work;
import laconic.report.Recorder;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.WorkersCsv;
import laconic.report.metrics.LiveRun;
import laconic.script.message.KeptAtStop;
import laconic.store.RunLogs;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;

/** The {@link ServerPort} of a real machine. It puts each call on the dispatcher for calls that block. */
public final class LocalServer implements ServerPort {
    private final Seat seat;
    private final long number;
    private final String address;
    private final Consumer<Term.Event> term;
    private final TermLine line;
    private final ServerAccess access;
    private final Attendance attendance;
    private final Story story;

    /** The calls that end with the term. */
    private final Calls calls;

    /** The calls that end the term, and so must not be interrupted. */
    private final Calls lastCalls;

    private volatile Optional<JoinState> state = Optional.empty();
    private volatile Optional<ServedRun> run = Optional.empty();
    private volatile ServerNetwork network;
    private volatile JoinServer program;
    private volatile Completion completion;
    private volatile Experiment complete;
    private volatile boolean isAbandoned;
    private volatile boolean isEnding;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** As {@link LeaderFile#describe}; empty unless another machine has led before. */
    private volatile Optional<String> predecessor = Optional.empty();

    /** As in {@link TermView}. */
    private volatile OptionalInt needed = OptionalInt.empty();

    private volatile FormerMachines former = FormerMachines.NONE;

    /** This machine's member, or its host; empty if it trains nothing. */
    private volatile List<String> own = List.of();

    /** The last write into the run directory, after a stop or a loss of the lead. */
    private volatile CompletableFuture<Void> recorded = CompletableFuture.completedFuture(null);

    public LocalServer(
            Seat seat, long number, String address, Consumer<Term.Event> term, ServerAccess access, JobSystem system) {
        this.seat = seat;
        this.number = number;
        this.address = address;
        this.term = term;
        calls = system.calls();
        lastCalls = system.calls();
        line = new TermLine(seat, term);
        this.access = access;
        attendance = new Attendance(access);
        story = new Story(access, attendance);
    }

    /** Empty unless the server runs. */
    public Optional<ClusterMember> member() {
        return run.flatMap(ServedRun::hub).filter(any -> !line.isClosed());
    }

    public RunCall.Service calls() {
        return line;
    }

    /** Empty if another machine leads, or if this one is not admitted to its own server yet. */
    public Optional<TermView> view() {
        if (isAbandoned || !seat.setup().isDone()) {
            return Optional.empty();
        }
        return Optional.of(new TermView(
                number,
                address,
                state.map(each -> each.folder().path()),
                needed.orElse(setup().asked().members().min()),
                former.names(),
                run.flatMap(ServedRun::hub).map(ClusterMember::liveRun).orElseGet(LiveRun::new),
                run.flatMap(ServedRun::progress),
                isEnding || line.isClosed()));
    }

    /** Whether the training has not begun in this term. */
    public boolean isStarting() {
        return run.flatMap(ServedRun::progress).isEmpty();
    }

    @Override
    public long announcements() {
        return seat.announcements().getAsLong();
    }

    @Override
    public void record(String sentence) {
        story.add(sentence);
    }

    private JoinSetup setup() {
        return seat.setup().join();
    }

    private Optional<JoinWorkers> workers() {
        return seat.workers().join().map(LocalWorkers::program);
    }

    private Optional<StoredServer> serverOf(RunCopy copy) {
        return seat.invitation().filter(any -> copy.hasBegun()).map(invitation -> StoredServer.of(copy, invitation));
    }

    @Override
    public CompletableFuture<Void> admission() {
        return seat.workers().thenRun(() -> {});
    }

    @Override
    public CompletableFuture<String> openDirectory(RunCopy before) {
        return calls.get(() -> {
            Optional<StoredServer> server = serverOf(before);
            JoinState opened = seat.directories().open(setup(), number, before, server);
            state = Optional.of(opened);
            FormerMembers members = new FormerMembers(opened.server());
            if (server.filter(StoredServer::isMovable).isPresent()) {
                new RunLogs(opened.server()).prepare();
                members.write(server.get().former());
            }
            if (seat.invitation().isEmpty() && opened.folder().record().state() == RunRecord.State.STOPPED) {
                members.markDismissed();
            }
            boolean mayGrow = setup().asked().members().grows()
                    && opened.folder().record().state() == RunRecord.State.BEGUN;
            boolean areAwaited = server.isPresent() || seat.invitation().isEmpty() && mayGrow;
            former = new FormerMachines(
                    RunDirectory.workerNames(opened.folder().path()),
                    members.hosts(),
                    areAwaited ? members.endpoints() : List.of());
            line.open(
                    opened,
                    server.map(StoredServer::command).orElseGet(() -> RunChoice.portable(setup().experiment())));
            return opened.folder().path().toAbsolutePath().toString();
        });
    }

    @Override
    public boolean hasAllMachines() {
        return access.hasAllMachines();
    }

    @Override
    public int trainingMachines() {
        return access.trainingMachines();
    }

    @Override
    public boolean lacksFormerMembers() {
        return access.endpoint().filter(former::areAwaitedAt).isPresent();
    }

    @Override
    public CompletableFuture<Boolean> keepSurvivors() {
        return calls.get(() -> new FormerMembers(state.orElseThrow().server())
                .retainAt(access.endpoint().orElseThrow()));
    }

    @Override
    public CompletableFuture<Boolean> takeOver(RunCopy before, boolean hasSurvivors, List<String> warnings) {
        return calls.get(() -> {
            JoinState opened = state.orElseThrow();
            seat.directories().takeOver(opened, number, before, serverOf(before).orElseThrow(), hasSurvivors);
            if (!before.address().equals(address)) {
                predecessor = Optional.of(new LeaderFile(opened.folder()).describe(before.address()));
            }
            for (String warning : warnings) {
                Recorder.addWarning(opened.folder().path(), warning);
            }
            ServerEndpoint endpoint = access.endpoint().orElseThrow();
            endpoint.announceTakeover();
            if (hasSurvivors) {
                endpoint.measureOnlyNewcomers();
            }
            return opened.experiment().hasOwnData();
        });
    }

    @Override
    public CompletableFuture<Void> startServer(OptionalInt remainingMembers) {
        return calls.run(() -> {
            JoinState opened = state.orElseThrow();
            ServerScripts scripts = new ServerScripts(workers(), setup().notices());
            line.onScripts(scripts);
            network = access.network(setup(), workers().isPresent());
            needed = remainingMembers.isPresent() ? remainingMembers : withoutRemoved(opened);
            beginStory(opened, remainingMembers.isEmpty() && needed.isPresent());
            program = new JoinServer(
                    setup(),
                    network,
                    opened.folder().record(),
                    scripts,
                    term,
                    line,
                    needed,
                    seat.announcements(),
                    attendance,
                    story);
            seat.page().ifPresent(program::showJob);
            completion = new Completion(setup(), network, scripts.besideServer(), opened, calls);
            run = Optional.of(new ServedRun(seat, opened, network.members(), scripts, program));
            ClusterMember hub = run.get().startServer();
            seat.onListening().run();
            hub.pageAddress().ifPresent(Contact::publishPage);
            if (scripts.besideServer().isPresent()) {
                program.assignFirstWorkers(List.of(
                        seat.workers().join().orElseThrow().member().get().name()));
                setup().notices().accept("this machine has joined as the first one" + hub.pageRemark());
            } else if (workers().isEmpty()) {
                setup().notices()
                        .accept("this machine trains nothing, and relays between the others" + hub.pageRemark());
            }
            own = program.firstMembers();
        });
    }

    private void beginStory(JoinState opened, boolean withoutRemoved) throws IOException {
        Path directory = opened.folder().path();
        WorkersCsv before = new WorkersCsv(directory);
        attendance.recall(worker -> before.last(worker).map(WorkerNames.Name::machine), withoutRemoved);
        String inTerm = seat.invitation().isPresent() ? ", and leads it in term " + number : "";
        String name = story.begin(
                directory,
                setup().machine(),
                "this machine " + (opened.isResumed() ? "continues" : "begins") + " the run" + inTerm);
        if (predecessor.isPresent()) {
            Recorder.addWarning(
                    directory,
                    "In term " + number + " the lead moved from " + predecessor.get() + " to "
                            + LeaderFile.describe(name, address) + ".");
        }
        if (seat.invitation().isPresent()) {
            new LeaderFile(opened.folder()).write(name, address);
        }
    }

    /** A restarted run does not wait for the machines that cannot return. A run of sites needs all of them, or {@code --continue}. */
    private OptionalInt withoutRemoved(JoinState opened) {
        return opened.isResumed() && !opened.experiment().hasOwnData()
                ? former.withoutRemoved(
                        access.removed(), setup().asked().members().min())
                : OptionalInt.empty();
    }

    @Override
    public boolean needsMembers() {
        return completion.needsMembers();
    }

    @Override
    public Members members() {
        List<String> here = member().map(hub -> hub.workerMembers(own)).orElse(List.of());
        return new Members(
                here, own.stream().allMatch(name -> !here.isEmpty() && (here.get(0) + ":").startsWith(name + ":")));
    }

    @Override
    public boolean hasScriptFailed() {
        return completion.hasFailed();
    }

    @Override
    public CompletableFuture<Boolean> completeExperiment(List<String> members) {
        program.assignFirstWorkers(members.isEmpty() ? own : members);
        completion.expect(members.size());
        return calls.get(() -> {
            complete = completion.complete(hub(), program.firstMembers()).orElse(null);
            return complete != null;
        });
    }

    private ClusterMember hub() {
        return run.flatMap(ServedRun::hub).orElseThrow();
    }

    @Override
    public boolean startsScriptsEarly() {
        return completion.startsScriptsEarly();
    }

    @Override
    public CompletableFuture<Boolean> startScript(String member, int seat) {
        return Work.during("waiting for the other machines' scripts", completion.startScript(hub(), member, seat));
    }

    /** As {@link Term.Refused}. */
    public void onRefused(String machine, String cause) {
        if (!line.isClosed()) {
            term.accept(new Term.Refused(machine, cause));
        }
    }

    @Override
    public CompletableFuture<Ending> train() {
        return calls.get(
                () -> run.orElseThrow().train(complete, members().names().size(), line::leads, access));
    }

    @Override
    public CompletableFuture<Void> revoke(String name) {
        return calls.run(() -> access.revoke(name));
    }

    @Override
    public CompletableFuture<Void> probeDisk() {
        Path file = state.orElseThrow().folder().checkpoint().resolve("probe.tmp");
        return calls.run(() -> {
            try {
                Files.write(file, new byte[1]);
                Files.delete(file);
            } catch (NoSuchFileException e) {
                return; // A run that was refused has removed its directory.
            } catch (IOException e) {
                throw new Failure(Ending.unfinished("its run directory cannot be written to: " + Failures.reason(e)));
            }
        });
    }

    @Override
    public boolean isRecordingBlocked() {
        return run.filter(ServedRun::isRecordingBlocked).isPresent();
    }

    @Override
    public CompletableFuture<Optional<KeptAtStop>> tryCheckpoint() {
        return lastCalls.get(() -> run.flatMap(each -> each.scripts().tryCheckpoint()));
    }

    @Override
    public boolean isFinishing() {
        return run.filter(each -> each.scripts().isFinishing()).isPresent();
    }

    @Override
    public boolean claimStop() {
        return run.map(each -> each.scripts().claimStop()).orElse(true);
    }

    @Override
    public boolean hasRun() {
        return state.filter(JoinState::isResumed).isPresent()
                || run.filter(ServedRun::hasTraining).isPresent();
    }

    @Override
    public CompletableFuture<Optional<KeptAtStop>> checkpointAll() {
        Work.during("stopping the run", closed);
        isEnding = true;
        return lastCalls.get(() -> run.flatMap(ServedRun::checkpointAll));
    }

    @Override
    public boolean isPersistent() {
        return JoinMembers.ofEnvironment().recovery().workers() != WorkerFolders.NONE;
    }

    @Override
    public CompletableFuture<Outcome> interruptRun(String advice) {
        return lastCalls.get(() -> {
            if (run.isEmpty()) {
                return unserved();
            }
            run.get().prepareInterruption(advice);
            recorded = lastCalls.run(run.get()::recordInterruption);
            return run.get().stopInterrupted();
        });
    }

    @Override
    public CompletableFuture<Outcome> stopRun(Ending end) {
        Work.during("ending the run", closed);
        isEnding = true;
        story.expectEnd();
        return lastCalls.get(() -> run.isEmpty() ? unserved() : run.get().stop(end));
    }

    private Outcome unserved() {
        return new Outcome(
                state.orElseThrow().folder().record().state(),
                state.orElseThrow().isResumed());
    }

    @Override
    public CompletableFuture<Void> dismissMembers(Ending why) {
        story.expectEnd();
        return lastCalls
                .run(() -> {
                    if (run.isPresent()) {
                        run.get().dismissMembers(why, workers());
                    }
                })
                .thenCompose(dismissed -> recorded);
    }

    @Override
    public void cutOff() {
        access.cutOff();
    }

    @Override
    public void abandon() {
        isAbandoned = true;
        story.expectEnd();
        line.abandon();
        cutOff();
        seat.duty().ifPresent(duty -> lastCalls.run(() -> duty.standInForFirstRank(false)));
        run.ifPresent(each -> {
            each.expectSuccessor();
            recorded = lastCalls.run(each::recordLostLead);
            lastCalls.run(each::abandonServer);
        });
    }

    /** A later term must find all calls ended. A command that ends need not wait for a script that is still starting. */
    @Override
    public CompletableFuture<Void> close() {
        closed.complete(null);
        line.close();
        return CompletableFuture.allOf(recorded, line.answered(), story.close())
                .exceptionally(failure -> null)
                .thenCompose(written -> isAbandoned
                        ? calls.interrupt()
                        : calls.interrupt().completeOnTimeout(null, 1, TimeUnit.SECONDS))
                .thenCompose(returned -> lastCalls.run(() -> {
                    run.ifPresent(ServedRun::abandonServer);
                    access.close();
                    if (state.isPresent()) {
                        state.get().close();
                    }
                }));
    }
}
