package laconic.app.join;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import laconic.app.training.ExperimentOptions;
import laconic.app.training.ResumeOverrides;
import laconic.app.training.Training;
import laconic.cluster.host.InjectedFaults;
import laconic.cluster.host.LocalClient;
import laconic.cluster.host.PlannedReturn;
import laconic.cluster.host.Program;
import laconic.cluster.link.ServerStation;
import laconic.cluster.link.Station;
import laconic.cluster.rules.Seating;
import laconic.cluster.wire.AkkaSettings;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.loop.hub.LoopHub;
import laconic.method.GossipMethod;
import laconic.metrics.RunOutline;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Report;
import laconic.node.ScriptQuestion;
import laconic.node.StoredText;
import laconic.process.ModelProcesses;
import laconic.process.Scripts;
import laconic.process.TrainingLoop;
import laconic.report.FaultSummary;
import laconic.report.Recorder;
import laconic.store.RunLogs;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import laconic.trial.Trial;
import laconic.trial.WorkerStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles submitted experiments on a cluster member. Data files are searched at the given path, then by name in the member's working
 * directory. Their digest must match the experiment's.
 */
public final class ClusterProgram implements Program.Assembler {

    /**
     * The oldest release with bit-identical results. Members with the same value may share a run and resume each other's runs.
     * Set it to the new version whenever the bits of messages or models change.
     */
    private static final String COMPUTES_AS = "0.1";

    private static final String SUBMITTED = "the submitted experiment";

    /** How long a started script waits for the other members; as long as a run does. */
    private static final long WAITING_MINUTES = 10;

    private static final long NOTICE_SECONDS = 10;
    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");

    /** A training loop that was started to complete an experiment's settings. It keeps running and becomes this worker. */
    private record Waiting(String submittedText, int worker, Trial trial) {}

    private final boolean hosts;
    private final boolean persistent;
    private final Scripts scripts;
    private final Set<String> toldFaults = ConcurrentHashMap.newKeySet();
    private final LocalClient localClient = new LocalClient();
    private final AtomicReference<Waiting> waiting = new AtomicReference<>();
    private volatile WeakReference<Trial> hosted = new WeakReference<>(null);
    /** Completes when the script of a question's worker has started; at once if the run's request for nodes came first. */
    private final AtomicReference<CompletableFuture<Void>> earlyStart = new AtomicReference<>();

    private Optional<Report.ModelFile> interrupted;
    private volatile boolean besideServer;
    private volatile List<String> firstMembers = List.of();
    private volatile int membersMax;
    /** The program of this process's workers; null except in the server of {@code laconic join}. */
    private volatile ClusterProgram ownWorkers;
    /** Null except in the server of a first machine that trains nothing. */
    private volatile RemoteScripts remote;
    /** Null except in the server of {@code laconic join}. */
    private volatile PlannedReturn lastStop;
    /** Null except in a member of {@code laconic join} that hosts workers. */
    private volatile RunRecord.Command command;

    /** The folder of the last run of {@code laconic join} with slices or a training loop; null for none. */
    private volatile Path checkpoints;

    private volatile boolean keepsLastCheckpoint;
    private volatile boolean isSliced;

    /** Null except in the server of a run with a token and chosen shares. */
    private volatile ServingMachines machines;

    /** Null without a token. */
    private volatile Station station;
    /** Null except in {@code laconic join}. */
    private volatile TrainingCheck check;

    /**
     * @param hosts whether this member hosts workers or peers
     * @param persistent whether its hubs persist their state as the experiment's durability requires
     * @param scripts the scripts that it may run; null for none
     */
    public ClusterProgram(boolean hosts, boolean persistent, Scripts scripts) {
        this.hosts = hosts;
        this.persistent = persistent;
        this.scripts = scripts;
    }

    /** In a run with a token, a server announces its experiments, and a member runs no others. */
    public ClusterProgram in(Station of) {
        station = of;
        return this;
    }

    /** For the workers of {@code laconic join}. Each run is recorded beside its checkpoints, so that this machine can become the first. */
    void asWorkersOfJoin(TrainingCheck training, RunRecord.Command typed) {
        command = typed;
        check = training;
    }

    @Override
    public TrainingCheck survey() {
        return check;
    }

    private void checkAnnounced(String text) {
        if (station instanceof ServerStation first && !hosts) {
            first.announce(text);
        } else if (station != null && !station.isAnnounced(text)) {
            throw new BadInputException("this is not the experiment of the token's run");
        }
    }

    /** Assigns the first workers to these members, of which the first runs in the server's JVM. */
    void assignFirstWorkers(List<String> members) {
        firstMembers = members;
    }

    @Override
    public List<String> firstMembers() {
        return firstMembers;
    }

    /** The server of {@code laconic join} refuses more than these members, and has workers in its process. */
    ClusterProgram asServerOfJoin(int members, ClusterProgram workers, RemoteScripts others, PlannedReturn stop) {
        remote = others;
        lastStop = stop;
        ownWorkers = workers;
        check = workers.check;
        workers.besideServer = true;
        membersMax = members;
        return this;
    }

    @Override
    public void onHub(Node hub) {
        if (remote != null) {
            remote.reachThrough(NodeWrapper.find(hub, LoopHub.class));
        }
    }

    @Override
    public Report corrected(Report report) {
        return lastStop == null ? report : lastStop.apply(report);
    }

    @Override
    public int membersMax() {
        return membersMax;
    }

    @Override
    public LocalClient localClient() {
        return localClient;
    }

    /** Error messages omit the line number: it refers to the completed text, which the author has never seen. */
    private Trial trial(String text, List<Integer> nodes) {
        Path here = Path.of("").toAbsolutePath();
        try {
            ScriptQuestion question = StoredText.question(text);
            Experiment experiment = Experiment.parse(question.experiment(), SUBMITTED, here, List.of());
            String served = question.ifServed();
            Experiment ifServed = served == null ? null : Experiment.parse(served, SUBMITTED, here, List.of());
            if (hosts && scripts == null && experiment.hasScript()) {
                throw new BadInputException(
                        "it runs no scripts; process { scripts = DIR } in its file, or LACONIC_SCRIPTS, names those that it may");
            }
            return Trial.ofEither(experiment, ifServed, hosts && scripts != null ? scripts.forWorkers(nodes) : null);
        } catch (BadInputException e) {
            String reason = e.place() == null ? e.getMessage() : e.place().before(e.rest());
            boolean lacksFile = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(NoSuchFileException.class::isInstance);
            String hint = "; each member reads it itself, at the same path or by its name in " + here;
            throw new BadInputException(lacksFile ? reason + hint : reason, e);
        }
    }

    @Override
    public String resolve(String text) {
        ScriptQuestion question = StoredText.question(text);
        if (check != null && question.training() != null) {
            return check.answer(text);
        }
        checkAnnounced(text);
        if (question.worker() == null) {
            return resolve(text, List.of());
        }
        CompletableFuture<Void> started = new CompletableFuture<>();
        try {
            return earlyStart.compareAndSet(null, started) ? resolve(text, List.of(question.worker())) : "";
        } finally {
            started.complete(null);
        }
    }

    /** @param worker the one worker whose script starts; empty for worker 0 */
    private String resolve(String text, List<Integer> worker) {
        Waiting earlier = waiting.get();
        if (earlier != null && earlier.submittedText.equals(text)) { // The client missed the reply.
            return earlier.trial.experiment().text();
        }
        Trial trial = trial(text, worker);
        try {
            trial.experiment().checkActors();
            if (station == null) {
                ExperimentOptions.refusingCrashes(trial.experiment());
            }
        } catch (BadInputException e) {
            trial.close();
            throw e;
        }
        if (trial.experiment().hasLoop() && trial.runsScripts()) {
            Waiting now = new Waiting(text, worker.isEmpty() ? 0 : worker.get(0), trial);
            close(waiting.getAndSet(now));
            CompletableFuture.delayedExecutor(WAITING_MINUTES, TimeUnit.MINUTES)
                    .execute(() -> close(waiting.compareAndSet(now, null) ? now : null));
        } else {
            trial.close();
        }
        return trial.experiment().text();
    }

    private static void close(Waiting unused) {
        if (unused != null) {
            unused.trial.close();
        }
    }

    /** The waiting trial if it serves the first of these nodes; else a new one. */
    private Trial trialFor(String text, List<Integer> nodes) {
        earlyStart.compareAndSet(null, CompletableFuture.completedFuture(null));
        earlyStart.get().join();
        Waiting taken = nodes.isEmpty() ? null : waiting.getAndSet(null);
        if (taken != null
                && nodes.get(0) == taken.worker
                && ResumeOverrides.hash(taken.trial.experiment().text()).equals(ResumeOverrides.hash(text))) {
            return taken.trial;
        }
        close(taken);
        return trial(text, nodes);
    }

    /** The local training loop's newest model after an interruption, requested only once; null for none. */
    @Override
    public synchronized Report.ModelFile newestModel() {
        if (ownWorkers != null) {
            return remote == null ? ownWorkers.newestModel() : remote.newestModel();
        }
        if (interrupted == null) {
            interrupted = Optional.ofNullable(hosted.get()).map(Training::newestModel);
        }
        return interrupted.orElse(null);
    }

    /** The training loops that this member hosts. */
    Stream<TrainingLoop> loops() {
        return Optional.ofNullable(hosted.get()).flatMap(Trial::processes).stream()
                .flatMap(ModelProcesses::loops);
    }

    /** Prints how far the loops here have caught up with the model, until the command ends. */
    void reportFetches(Consumer<String> notices) {
        loops().map(TrainingLoop::takeReturnNotice).filter(Objects::nonNull).forEach(notices);
        CompletableFuture.delayedExecutor(NOTICE_SECONDS, TimeUnit.SECONDS).execute(() -> reportFetches(notices));
    }

    /** As {@link TrainingLoop#checkpoint}, for all loops here. The result is the first loop's sentence. */
    CompletableFuture<Optional<String>> checkpoint() {
        return loops().map(loop -> loop.checkpoint().thenApply(Optional::ofNullable))
                .reduce((first, next) -> first.thenCombine(next, (said, other) -> said.or(() -> other)))
                .orElse(CompletableFuture.completedFuture(Optional.empty()));
    }

    /** Whether this machine has a checkpoint with which it could become the first. */
    boolean hasCheckpoint() {
        return isSliced && checkpoints != null && WorkerFolders.hasCheckpoint(checkpoints);
    }

    @Override
    public boolean isPermanent() {
        return command == null;
    }

    private boolean hasTrainingToKeep() {
        return keepsLastCheckpoint && WorkerFolders.hasTraining(checkpoints);
    }

    /** After the run's end: puts the last state of a single server or a coordinator beside that of this machine's workers. */
    void keepServer(RunLogs logs) throws IOException {
        for (long session : hasTrainingToKeep() && !isSliced ? logs.sessions().keySet() : Set.<Long>of()) {
            if (logs.hasLast(session)) {
                logs.moveLast(session, checkpoints.resolve(WorkerFolders.SERVER));
            }
        }
    }

    KeptRun kept() {
        return new KeptRun(checkpoints);
    }

    /** The first machine, as the run's record names it. */
    String first() {
        return station == null ? "--server" : station.server();
    }

    /** As {@link KeptRun#finish}; empty if nothing stays. */
    Optional<String> markEnded() {
        return hasTrainingToKeep()
                ? Optional.of(kept().finish(besideServer && (hasCheckpoint() || WorkerFolders.hasServer(checkpoints))))
                : Optional.empty();
    }

    void seat(ServingMachines serving) {
        machines = serving;
    }

    @Override
    public Seating seating() {
        return machines == null ? Seating.ANY : machines;
    }

    /** Records the first machine's words on a stop, in case this machine becomes the first. */
    void recordStop(String said) {
        if (checkpoints != null) {
            kept().record().enter(RunRecord.State.ofStop(said));
        }
    }

    @Override
    public void write(String text, List<Report> reports, Path directory) throws IOException {
        try (Trial trial = trial(text, List.of())) {
            Recorder recorder = new Recorder(directory, trial);
            reports.forEach(recorder);
            recorder.close("nothing was left to happen");
        }
    }

    @Override
    public Program assemble(String text) {
        return assemble(text, List.of(), () -> null);
    }

    @Override
    public Program assemble(String text, List<Integer> nodes, Supplier<Path> folder) {
        checkAnnounced(text);
        Trial stateless = trialFor(text, nodes).storing(WorkerStorage.in(folder));
        try {
            stateless.planMemory(nodes.isEmpty() || besideServer, nodes);
            boolean isKept = command != null
                    && (stateless.slices() != null || stateless.experiment().hasLoop());
            Path kept = isKept ? folder.get() : null;
            if (kept != null) {
                new KeptRun(kept).begin(command, text, first());
            }
            checkpoints = kept;
        } catch (BadInputException e) {
            stateless.close();
            throw e;
        }
        Trial trial = persistent ? stateless.withLog() : stateless;
        hosted = new WeakReference<>(trial);
        if (station != null) {
            trial.processes()
                    .map(ModelProcesses::automatic)
                    .ifPresent(each -> each.expectLinks(station::measuredLinks));
        }
        if (command != null && !besideServer) {
            FaultSummary.planned(trial.experiment().faults(), nodes::contains).stream()
                    .filter(toldFaults::add)
                    .forEach(each -> NOTICES.info("the run injects {}", each));
        }
        isSliced = trial.slices() != null;
        keepsLastCheckpoint = trial.keepsLastCheckpoint();
        if (machines != null && trial.slices() != null) {
            machines.setShares(trial.slices().layout().hosts());
        }
        SortedMap<String, String> contract = new TreeMap<>();
        contract.put("version", COMPUTES_AS);
        contract.put("experiment", Experiment.hash(text));
        contract.put("dimension", Integer.toString(trial.dimension()));
        var step = trial.step();
        contract.put("step", step.isPresent() ? Double.toHexString(step.getAsDouble()) : "none");
        contract.put("data", trial.dataDigest());
        if (!trial.methodCode().isEmpty()) {
            contract.put("the method's code", trial.methodCode());
        }
        if (!trial.extensionCode().isEmpty()) {
            contract.put(Program.EXTENSIONS, trial.extensionCode());
        }
        if (trial.experiment().hasLoop()) {
            contract.put(Program.RELEASE, AkkaSettings.release());
        }
        return new Program(
                trial.n(),
                trial.experiment().gossips() || trial.slices() != null,
                contract,
                trial,
                RunOutline.of(trial),
                InjectedFaults.of(trial.experiment(), station),
                trial.durability().mode(),
                !(trial.method() instanceof GossipMethod gossip) || gossip.survives());
    }
}
