package laconic.job.worker;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.experiment.trial.WorkerStorage;
import laconic.job.resume.KeptRun;
import laconic.job.setup.ClusterProgram;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.status.MachineNames;
import laconic.job.training.Training;
import laconic.node.Report;
import laconic.node.ScriptQuestion;
import laconic.node.WorkerDisk;
import laconic.process.PageKey;
import laconic.process.Timeouts;
import laconic.report.FaultSummary;
import laconic.script.message.KeptAtStop;
import laconic.script.message.RemoteCalls;
import laconic.script.process.ModelProcesses;
import laconic.script.process.TrainingLoop;
import laconic.store.CheckpointFolders;
import laconic.store.RunLocks;
import laconic.store.RunLogs;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program of the member that hosts a machine's workers in {@code laconic join}. It records each run beside its checkpoints. */
public final class JoinWorkers extends ClusterProgram {

    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");

    /**
     * What the machine's role adds.
     *
     * @param isBesideServer whether the member shares the server's endpoint or address for good
     * @param variables for the scripts' environment
     * @param admission is called before a trial's workers start
     * @param leader tells the leader why this machine is refused. Empty on a first machine, and with {@code --server}: there a bad set-up
     *     ends a new run
     * @param results where this machine keeps its copy of an experiment's result; empty for nowhere
     * @param spareParent as in {@link CheckpointFolders}
     */
    public record Setting(
            boolean isBesideServer,
            Map<String, String> variables,
            BiConsumer<Experiment, List<Integer>> admission,
            Optional<Consumer<String>> leader,
            Function<Experiment, Optional<ResultFolder.Places>> results,
            Path spareParent) {}

    /** The checkpoints of a run with slices or a training loop. */
    private record Kept(KeptRun run, boolean isSliced, boolean outlivesEnd) {}

    private final JoinSetup setup;
    private final JoinMembers members;
    private final Setting setting;
    private final Set<String> toldFaults = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasToldDisk = new AtomicBoolean();
    private final CompletableFuture<Report.ModelFile> exported = new CompletableFuture<>();
    private final CompletableFuture<String> tooSmall = new CompletableFuture<>();
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile Optional<String> tag = Optional.empty();
    private volatile WeakReference<Trial> hosted = new WeakReference<>(null);
    private volatile Optional<ResultFolder> result = Optional.empty();
    private volatile Optional<Kept> kept = Optional.empty();

    public JoinWorkers(JoinSetup setup, JoinMembers members, Setting setting) {
        super(
                true,
                false,
                setup.scripts(setting.variables, members.worker().recovery().workers()),
                members.endpoint());
        this.setup = setup;
        this.members = members;
        this.setting = setting;
        MemoryExit.install(setup.notices(), this::reportRefusal);
    }

    public boolean isBesideServer() {
        return setting.isBesideServer;
    }

    @Override
    public PageKey pageKey() {
        return PageKey.ofProcess();
    }

    @Override
    public boolean isPermanent() {
        return false;
    }

    @Override
    public boolean hasEndedScripts() {
        return loops().anyMatch(TrainingLoop::isEnding);
    }

    @Override
    public String resolve(String text) {
        return ScriptQuestion.parse(text).training() != null ? setup.check().answer(text) : super.resolve(text);
    }

    @Override
    protected Trial ownTrial(String text, List<Integer> nodes, Path folder) {
        try {
            return super.ownTrial(text, nodes, folder);
        } catch (BadInputException e) {
            withdraw(e);
            throw e;
        }
    }

    /** A member that answers with an error fails a new run. So this one answers only when it has left, and its place is free again. */
    private void withdraw(BadInputException error) {
        if (setting.leader.isPresent()) {
            refusal.complete(error.getMessage());
            left.join();
        }
    }

    /** As {@link laconic.job.WorkersPort#refusal}. */
    CompletableFuture<String> refusal() {
        return refusal;
    }

    void reportRefusal(String cause) {
        setting.leader.ifPresent(leader -> leader.accept(cause));
    }

    void onLeft() {
        left.complete(null);
        closeEarlyScript();
    }

    /** Lets the leader tell this machine from another one of the same name. */
    public void identify(String id) {
        tag = Optional.of(MachineNames.tag(setup.machine(), id));
    }

    @Override
    protected Trial storing(Trial trial, Supplier<Path> folder) {
        Map<Integer, Optional<CheckpointFolders>> all = new ConcurrentHashMap<>();
        IntFunction<Optional<CheckpointFolders>> ofWorker = worker -> all.computeIfAbsent(
                worker,
                absent -> Optional.ofNullable(folder.get())
                        .map(each -> new CheckpointFolders(each, setting.spareParent, worker)));
        trial.processes().ifPresent(each -> each.setCheckpointFolders(ofWorker));
        return trial.storing(new WorkerStorage(
                worker -> ofWorker.apply(worker).map(WorkerDisk.class::cast).orElse(WorkerDisk.NONE), folder));
    }

    @Override
    protected void prepare(Trial trial, String text, List<Integer> nodes, Supplier<Path> folder) {
        setting.admission.accept(trial.experiment(), nodes);
        planRoom(trial, nodes);
        trial.processes().ifPresent(each -> each.setMachineName(tag.orElse(setup.machine())));
        trial.processes().filter(each -> setup.continues()).ifPresent(ModelProcesses::markContinued);
        trial.processes().filter(each -> !setting.isBesideServer).ifPresent(ModelProcesses::markLeavingIfRefused);
        trial.processes().filter(each -> setting.leader.isPresent()).ifPresent(ModelProcesses::markLeavingIfUnfit);
        boolean isSliced = trial.slices() != null;
        Optional<KeptRun> run = Optional.ofNullable(
                        isSliced || trial.experiment().hasLoop() ? folder.get() : null)
                .map(KeptRun::new);
        run.ifPresent(each -> each.begin(setup.command(), text, members.first()));
        run.ifPresent(each -> each.record().noteSpareParent(setting.spareParent));
        run.map(KeptRun::folder).ifPresent(RunLocks::hold);
        kept = run.map(each -> new Kept(each, isSliced, trial.keepsLastCheckpoint()));
        hosted = new WeakReference<>(trial);
        result = setting.results
                .apply(trial.experiment())
                .map(places -> new ResultFolder(
                        places,
                        trial.experiment().name(),
                        run.map(KeptRun::session),
                        members.first(),
                        setup.notices()));
        result.ifPresent(copy -> trial.processes().ifPresent(each -> each.setResultCopy(copy)));
        members.endpoint()
                .ifPresent(endpoint -> trial.processes()
                        .map(ModelProcesses::automatic)
                        .ifPresent(each -> each.expectLinks(endpoint::measuredLinks)));
        if (!setting.isBesideServer) {
            FaultSummary.planned(trial.experiment().faults(), nodes::contains).stream()
                    .filter(toldFaults::add)
                    .forEach(each -> NOTICES.info("the run injects {}", each));
        }
    }

    private void planRoom(Trial trial, List<Integer> nodes) {
        try {
            trial.planMemory(setting.isBesideServer, nodes);
            List<String> disk = trial.planDisk(nodes.size(), Optional.of(setting.spareParent), setting.isBesideServer);
            if (!hasToldDisk.getAndSet(true)) {
                disk.forEach(setup.notices());
            }
        } catch (BadInputException e) {
            withdraw(e);
            // The server must learn the reason first. It then ends a new run on all machines.
            tooSmall.completeOnTimeout(
                    e.getMessage(), Timeouts.current().reply().toNanos(), TimeUnit.NANOSECONDS);
            throw e;
        }
    }

    /** Completes with a sentence if this machine has declined its workers for lack of memory or disk. */
    CompletableFuture<String> tooSmall() {
        return tooSmall;
    }

    /** The local training loop's newest model after an interruption, requested only once; null for none. */
    @Override
    public synchronized Report.ModelFile newestModel() {
        if (!exported.isDone()) {
            exported.complete(
                    Optional.ofNullable(hosted.get()).map(Training::newestModel).orElse(null));
        }
        return exported.join();
    }

    /** As {@link #newestModel}, without a server. Calls to other machines fail at once, so that a script can still write its model. */
    public Report.ModelFile newestModelAlone() {
        loops().forEach(loop -> loop.peers().node().ifPresent(RemoteCalls::cutOff));
        return newestModel();
    }

    /** The training loops that this member hosts. */
    public Stream<TrainingLoop> loops() {
        return Optional.ofNullable(hosted.get()).flatMap(Trial::processes).stream()
                .flatMap(ModelProcesses::loops);
    }

    /** As {@link TrainingLoop#checkpoint}, for all loops here. The result is the first loop's. */
    public CompletableFuture<Optional<KeptAtStop>> checkpoint() {
        return loops().map(loop -> loop.checkpoint().thenApply(Optional::ofNullable))
                .reduce((first, next) -> first.thenCombine(next, (one, other) -> one.or(() -> other)))
                .orElse(CompletableFuture.completedFuture(Optional.empty()));
    }

    /** The run, if {@code --continue} could make this machine its first. */
    Optional<KeptRun> continuable() {
        return kept.filter(each -> each.isSliced && WorkerFolders.hasCheckpoint(each.run.folder()))
                .map(Kept::run);
    }

    private Optional<Kept> toKeep() {
        return kept.filter(each -> each.outlivesEnd && WorkerFolders.hasTraining(each.run.folder()));
    }

    /** After the run's end: puts the last state of a single server or a coordinator beside that of this machine's workers. */
    public void keepServer(RunLogs logs) {
        Optional<Path> folder = toKeep().filter(each -> !each.isSliced).map(each -> each.run.folder());
        try {
            for (long session : folder.isPresent() ? logs.sessions().keySet() : Set.<Long>of()) {
                if (logs.hasLast(session)) {
                    logs.moveLast(session, folder.get().resolve(WorkerFolders.SERVER));
                }
            }
        } catch (IOException e) {
            setup.notices().accept("the server's last checkpoint cannot be kept: " + e);
        }
    }

    /** Whether this machine's scripts have been told to keep the result. */
    boolean keepsResult() {
        return result.filter(ResultFolder::isClaimed).isPresent();
    }

    /** As {@link ResultFolder#conclude}. */
    public Optional<String> concludeResult() {
        return result.flatMap(ResultFolder::conclude);
    }

    /** As {@link KeptRun#finish}; empty if nothing stays. */
    Optional<String> markEnded() {
        return toKeep().map(Kept::run)
                .map(run -> run.finish(setting.isBesideServer
                        && (continuable().isPresent() || WorkerFolders.hasServer(run.folder()))));
    }

    /** Records a stop, in case this machine becomes the first. */
    public void recordStop(boolean hasCheckpoint) {
        kept.ifPresent(each -> each.run.record().enter(RunRecord.State.ofStop(hasCheckpoint)));
    }

    /** Records that the run has ended with an error, in case this machine becomes the first. */
    void recordFailure() {
        kept.ifPresent(each -> each.run.record().markFailed());
    }
}
