package laconic.job.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.actor.member.ClusterMember;
import laconic.actor.web.WebServer;
import laconic.experiment.Experiment;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Job;
import laconic.job.KeeperPort;
import laconic.job.Machine;
import laconic.job.MachinePort;
import laconic.job.MirrorPort;
import laconic.job.RunCopy;
import laconic.job.ServerPort;
import laconic.job.Term;
import laconic.job.Terminal;
import laconic.job.VotingPort;
import laconic.job.WorkersPort;
import laconic.job.actor.Calls;
import laconic.job.actor.JobSystem;
import laconic.job.code.SharedCode;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Standing;
import laconic.job.keeper.KeeperClient;
import laconic.job.keeper.KeeperFiles;
import laconic.job.leader.LocalServer;
import laconic.job.leader.RunDirectories;
import laconic.job.leader.Seat;
import laconic.job.leader.TermDirectory;
import laconic.job.mirror.Copies;
import laconic.job.mirror.FileCopies;
import laconic.job.mirror.RowCopies;
import laconic.job.resume.StoredServer;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.status.Announcements;
import laconic.job.status.Contact;
import laconic.job.status.TermView;
import laconic.job.training.Failures;
import laconic.job.training.RunFolder;
import laconic.job.worker.DutyFile;
import laconic.job.worker.LocalWorkers;
import laconic.job.worker.ResultFolder;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.process.ExitCodes;
import laconic.process.Notice;
import laconic.process.Timeouts;
import laconic.process.Work;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.RemoteProgress;
import laconic.report.terminal.WorkLine;
import laconic.script.process.TrainingLoop;
import laconic.store.WorkerFolders;

/** The {@link MachinePort} of a real machine. It makes the other ports, and runs the {@link Machine} under its actor. */
final class LocalMachine implements MachinePort, Terminal {

    private final Joining request;
    private final MachineIdentity identity;
    private final MachineNetwork network;
    private final JobSystem system;
    private final Calls calls;
    private final Optional<DutyFile> duty;
    private final Optional<Copies> copies;
    private final Optional<KeeperFiles> keeper;
    private final Admission admission;
    private final Announcements announcements = new Announcements(this::announce);
    private final Seat seat;
    private final RemoteProgress leadersProgress;

    /** Gives the live page its {@code job.json}; empty with {@code --server}. */
    private final Optional<Supplier<String>> page;

    private final ReplicatedEntry newestOnDisk;
    private final CompletableFuture<Void> listening = new CompletableFuture<>();
    private final CompletableFuture<Consumer<Machine.Event>> machine = new CompletableFuture<>();

    private volatile Standing standing;
    private volatile Optional<LocalServer> server = Optional.empty();
    private volatile Optional<Experiment> hosted = Optional.empty();
    private volatile boolean isSignalled;
    private String writer = "";

    private LocalMachine(
            Joining request, MachineIdentity identity, CopyGuard guard, MachineNetwork network, JobSystem system)
            throws IOException {
        this.request = request;
        this.identity = identity;
        this.network = network;
        this.system = system;
        calls = system.calls();
        newestOnDisk = identity.newestOnDisk();
        standing = Standing.before(identity.stored().id(), request.trains(), newestOnDisk);
        duty = network.hasFixedLeader()
                ? Optional.empty()
                : Optional.of(new DutyFile(identity.file("duty"), this::notice));
        admission = new Admission(
                request,
                network,
                identity,
                guard,
                duty.map(DutyFile::variables).orElse(Map.of()),
                this::onHosting,
                this::resultPlaces,
                calls);
        RunDirectories directories;
        if (request.invitation().isPresent()) {
            SharedInvitation invitation = request.invitation().get();
            RowCopies rows = new RowCopies(identity.file("history"));
            FileCopies files = new FileCopies(identity.file("files"));
            files.prepare();
            copies = Optional.of(new Copies(rows, files, invitation, calls));
            network.serveFiles(copies.get());
            keeper = KeeperClient.addressOfEnvironment()
                    .map(address -> keeperAt(new KeeperClient(invitation, address, this::notice), rows, files));
            directories = new TermDirectory(identity.file("directory"), request.choice(), rows);
        } else {
            copies = Optional.empty();
            keeper = Optional.empty();
            directories = (setup, term, before, stored) -> request.first().orElseThrow();
        }
        leadersProgress = new RemoteProgress(request.console().err(), ProgressLine.onTerminal(), System::nanoTime);
        page = network instanceof LinkNetwork links ? Optional.of(serveCalls(links)::page) : Optional.empty();
        seat = new Seat(
                admission.setup,
                admission.workers,
                directories,
                request.invitation(),
                duty,
                request.console(),
                page,
                announcements::count,
                () -> listening.complete(null));
    }

    private MachineCalls serveCalls(LinkNetwork links) {
        MachineCalls answers =
                new MachineCalls(links, this::setup, request.code(), announcements, () -> standing, () -> server);
        links.serveCalls(answers);
        return answers;
    }

    private void announce(String sentence) {
        notice(sentence);
        server.ifPresent(own -> own.record(sentence));
    }

    private KeeperFiles keeperAt(KeeperClient client, RowCopies rows, FileCopies files) {
        WorkerFolders workers = request.choice().folders();
        Path work = Path.of("").toAbsolutePath();
        Path out = request.choice().out();
        List<Path> own = List.of(
                workers.root().getParent().normalize(),
                work.resolve(out == null ? RunFolder.RUNS : out).normalize());
        var folders = new KeeperFiles.Folders(
                workers, rows, files, identity.file("backup"), work, identity.file("owes-files"), own);
        return new KeeperFiles(client, folders, request.setup().machine(), stored -> stored.isOf(setup()), calls);
    }

    /** Takes part until the run ends, or until a signal comes. Prints why the run has ended. */
    static Ending run(Joining request, MachineIdentity identity, CopyGuard guard, MachineNetwork network)
            throws IOException, ClusterException {
        try (JobSystem system = new JobSystem()) {
            LocalMachine local = new LocalMachine(request, identity, guard, network, system);
            Optional<WebServer> pages = network.hasFixedLeader()
                    ? Optional.empty()
                    : MachinePages.serve(
                            request.metrics(),
                            () -> local.standing,
                            local::takesPart,
                            local::shownMember,
                            local.page,
                            local::notice);
            try {
                Ending end = local.run();
                local.leadersProgress.clear();
                local.ownWorkers()
                        .flatMap(own -> own.program().concludeResult())
                        .ifPresent(local::notice);
                if (end.exitCode() != ExitCodes.DONE) {
                    Failures.print(new Failure(end), request.console().err());
                }
                return end;
            } finally {
                pages.ifPresent(WebServer::close);
                local.close();
            }
        }
    }

    private Ending run() {
        Job job = new Job(
                identity.stored().id(),
                request.trains(),
                request.setup().asked().members(),
                network.addresses(),
                network.hasFixedLeader(),
                System.getenv().containsKey("KUBERNETES_SERVICE_HOST"),
                request.code().map(SharedCode::version),
                JoinMembers.waits(),
                Timeouts.current());
        CompletableFuture<Ending> end = new CompletableFuture<>();
        machine.complete(system.<Machine.Event>spawn("machine", host -> new Machine(host, job, this, end::complete)));
        request.signals().onSignal(() -> {
            isSignalled = true;
            long patience = Notice.current()
                    .limit(
                            Notice.Wait.OWN_WORKER,
                            Timeouts.current()
                                    .checkpoint()
                                    .plus(Work.modelTime())
                                    .toNanos());
            machine.join().accept(new Machine.Signalled(Duration.ofNanos(patience)));
        });
        return system.await(end);
    }

    /** A machine that was dismissed while it joined still has its member. That member must not meet the next attempt's cluster. */
    private void close() {
        calls.interrupt();
        ownWorkers().ifPresent(own -> own.member().thenAccept(ClusterMember::abandon));
    }

    /** The training as this machine has agreed on it, or else as its command gives it. */
    private JoinSetup setup() {
        return admission.setup.getNow(request.setup());
    }

    private Optional<LocalWorkers> ownWorkers() {
        return admission.workers.isCompletedExceptionally()
                ? Optional.empty()
                : admission.workers.getNow(Optional.empty());
    }

    /** Whether this machine takes part now. A script that starts, or fetches the model, does not. */
    private boolean takesPart() {
        boolean trains = ownWorkers()
                .filter(LocalWorkers::hasServer)
                .flatMap(own -> hosted.map(
                        each -> !each.hasLoop() || own.program().loops().anyMatch(TrainingLoop::hasTrained)))
                .orElse(false);
        return !isSignalled && standing.hearsLeader() && (trains || !request.trains());
    }

    private Optional<ClusterMember> shownMember() {
        return server.flatMap(LocalServer::member).or(() -> ownWorkers().flatMap(LocalWorkers::joined));
    }

    /** Runs before the scripts start, because they read the duty, and because their files must be newer than the keeper's mark. */
    private void onHosting(Experiment experiment, List<Integer> workers) {
        hosted = Optional.of(experiment);
        duty.ifPresent(each -> each.onWorker(workers.get(0)));
        try {
            if (keeper.isPresent() && !experiment.hasOwnData()) {
                keeper.get().oweFiles();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        machine.join().accept(new Machine.Hosting(experiment.hasOwnData()));
    }

    /** A keeper gets all files of a machine that is no site, and needs the result only once. */
    private Optional<ResultFolder.Places> resultPlaces(Experiment experiment) {
        return keeper.isPresent() && !experiment.hasOwnData()
                ? Optional.empty()
                : Optional.of(new ResultFolder.Places(
                        request.choice().runs(), request.choice().out(), this::isOfLeader));
    }

    /** Of a directory of this run. If this machine has led before, its own directory may have the path of the leader's on another disk. */
    private boolean isOfLeader(Path directory) {
        if (network.hasFixedLeader()) {
            return true;
        }
        Path path = directory.toAbsolutePath();
        boolean isOwn = TermDirectory.isNamedIn(identity.file("directory"), path);
        boolean leads = server.flatMap(LocalServer::view).isPresent();
        return path.normalize()
                        .equals(Path.of(RunCopy.of(standing.entry()).directory())
                                .normalize())
                && isOwn == leads;
    }

    @Override
    public Terminal terminal() {
        return this;
    }

    @Override
    public void notice(String sentence) {
        request.setup().notices().accept(sentence);
    }

    @Override
    public void error(Failure failure) {
        request.console().err().print(WorkLine.eraser());
        Failures.print(failure, request.console().err());
    }

    @Override
    public ReplicatedEntry newestOnDisk() {
        return newestOnDisk;
    }

    @Override
    public VotingPort voting() {
        return new LocalVoting(identity, network, request.first().isPresent(), calls);
    }

    @Override
    public Optional<KeeperPort> keeper() {
        return keeper.map(KeeperPort.class::cast);
    }

    @Override
    public Optional<MirrorPort> mirror() {
        return copies.map(MirrorPort.class::cast);
    }

    /** A fixed leader's workers join its own server, so they wait for that. */
    @Override
    public CompletableFuture<Void> admission() {
        CompletableFuture<Void> admitted = admission.run();
        return request.first().isPresent() ? admitted.thenCompose(ready -> listening) : admitted;
    }

    @Override
    public WorkersPort workers(Consumer<Machine.Event> events) {
        LocalWorkers own = ownWorkers().orElseThrow();
        page.ifPresent(own.program()::showJob);
        admission.endpoint().ifPresent(endpoint -> {
            endpoint.beforeFault(() -> server.flatMap(LocalServer::member).ifPresent(leading -> RowCopies.awaitPass()));
            endpoint.onCrash(fault -> {
                events.accept(new Machine.Crashed());
                own.crash(fault);
            });
        });
        return own;
    }

    @Override
    public ServerPort server(Standing elected, Consumer<Term.Event> term) {
        String address = network.addresses().get(elected.self().place());
        server = Optional.of(new LocalServer(seat, elected.term(), address, term, network.openServer(), system));
        return server.get();
    }

    @Override
    public boolean isOfRun(RunCopy copy) {
        return request.invitation()
                .map(invitation -> StoredServer.of(copy, invitation).isOf(setup()))
                .orElse(true);
    }

    @Override
    public Optional<String> progress() {
        return server.flatMap(LocalServer::view).flatMap(TermView::progress).map(ProgressLine.Reading::text);
    }

    @Override
    public long announcements() {
        return announcements.count();
    }

    @Override
    public void showProgress(String line) {
        leadersProgress.show(line);
    }

    /** In a run with an election the machine has named its page at its start. */
    @Override
    public String pageRemark() {
        shownMember().flatMap(ClusterMember::pageAddress).ifPresent(Contact::publishPage);
        return page.isEmpty()
                ? "; the first machine shows the progress"
                : shownMember().map(ClusterMember::pageRemark).orElse("");
    }

    @Override
    public void follow(Standing next, RunCopy copy) {
        standing = next;
        network.remove(copy.removed());
        network.follow(next);
        if (!copy.writer().equals(writer)) {
            writer = copy.writer();
            duty.ifPresent(
                    each -> calls.run(each.assignment(copy.writer(), next.self().id())::run));
        }
    }
}
