package laconic.experiment.trial;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.experiment.Extensions;
import laconic.experiment.KeepConfig;
import laconic.experiment.MethodKeys;
import laconic.experiment.MethodMaker;
import laconic.experiment.SampleKeys;
import laconic.experiment.Settings;
import laconic.experiment.StepConfig;
import laconic.math.Randomness;
import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.ServerMethod;
import laconic.method.topology.Mixing;
import laconic.node.Durable;
import laconic.node.Gradients;
import laconic.node.ModelRetention;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Plan;
import laconic.node.RetryBounds;
import laconic.node.server.Sampling;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.Slices;
import laconic.objective.Problem;
import laconic.process.Scripts;
import laconic.script.process.ModelProcesses;
import laconic.script.process.ScriptModel;
import laconic.script.process.child.MachineResources;
import laconic.store.CheckpointFolders;
import laconic.store.FolderRoom;
import laconic.store.WorkerFolders;

/**
 * An experiment that is ready to run: the problem with its data, the method, and a factory of the run's nodes. Every {@code theory} of
 * the file is a number here. One trial can make any number of runs, also at the same time, because nodes share immutable data only.
 */
public final class Trial implements NodeFactory {

    private final Experiment experiment;
    private final Workload workload;
    private final Algorithm algorithm;
    private final Randomness randomness;
    private final HostChoices host;

    Trial(Experiment experiment, Workload workload, Algorithm algorithm, Randomness randomness, HostChoices host) {
        this.experiment = experiment;
        this.workload = workload;
        this.algorithm = algorithm;
        this.randomness = randomness;
        this.host = host;
    }

    /** Assembles an experiment without a cache of optima. */
    public static Trial of(Experiment experiment) {
        return of(experiment, null);
    }

    /** Assembles an experiment whose script, if it has one, is beside its file. */
    public static Trial of(Experiment experiment, Path cache) {
        return of(experiment, cache, experiment.hasScript() ? experiment.scripts() : null);
    }

    /** As {@link #of(Experiment, Path)}, with a file for what the script prints. */
    public static Trial printingTo(Path output, Experiment experiment, Path cache) {
        return of(
                experiment,
                cache,
                experiment.hasScript() ? experiment.scripts().printingTo(output.toAbsolutePath()) : null);
    }

    /**
     * Assembles an experiment: reads the data, computes the numbers that are left to theory, and finds the optimum.
     *
     * @param cache the directory of optima that earlier runs have computed; null for none
     * @param scripts the scripts that may run here; null for none: a trial of a script's model then has a hub only
     * @throws BadInputException if data or settings cannot be used
     */
    public static Trial of(Experiment experiment, Path cache, Scripts scripts) {
        return TrialAssembler.of(experiment, null, cache, scripts);
    }

    /**
     * Starts the script once, and lets its first answer choose between two experiments with the same problem.
     *
     * @param ifServed takes the place of {@code experiment} if the script has no training loop, or one that counts batches; null for none
     */
    public static Trial ofEither(Experiment experiment, Experiment ifServed, Scripts scripts) {
        return TrialAssembler.of(experiment, ifServed, null, scripts);
    }

    /**
     * Gives this trial's script, which has had no request yet, to a new trial.
     *
     * @param other differs from the experiment with which the script was started only in its slices
     */
    public Trial withSlicesOf(Experiment other) {
        return TrialAssembler.withSlicesOf(other, this);
    }

    /** The same trial with a fixed time-out for retries, for a host that knows how long an answer takes at most. */
    public Trial retryingAfter(long nanos) {
        return with(host.with(RetryBounds.fixed(nanos)));
    }

    /** The same trial whose hub stores its state as {@code durability} says, for hosts with a disk. */
    public Trial withCheckpoints() {
        return with(host.with(experiment.durability(Durable.Mode.RELAXED)));
    }

    /** Like {@link #withCheckpoints} in one JVM: a checkpoint has all nodes, and {@code strict} means as often as the disk allows. */
    public Trial withSnapshots() {
        return withSnapshots(() -> false);
    }

    /** @param now whether the next round gets a checkpoint in any case */
    public Trial withSnapshots(BooleanSupplier now) {
        Durable.Policy configured = experiment.durability(Durable.Mode.RELAXED);
        return with(host.with(
                configured.mode() == Durable.Mode.STRICT
                        ? new Durable.Policy(Durable.Mode.RELAXED, 1, now)
                        : new Durable.Policy(configured.mode(), configured.every(), now)));
    }

    /**
     * Like {@link #withCheckpoints} for a cluster's server, where {@code strict} is the default. The hub of peers or slices is always
     * strict: its state is small, and the nodes cannot return to an earlier state.
     */
    public Trial withLog() {
        Durable.Policy configured = experiment.durability(Durable.Mode.STRICT);
        return with(host.with(
                experiment.gossips() || isSliced()
                        ? new Durable.Policy(Durable.Mode.STRICT, configured.every())
                        : configured));
    }

    /** The same trial whose workers store their state for a restart. */
    public Trial storing(WorkerStorage where) {
        return with(host.with(where));
    }

    private Trial with(HostChoices other) {
        return new Trial(experiment, workload, algorithm, randomness, other);
    }

    /** With every number that was computed. Its {@link Experiment#text} gives the same bits elsewhere. */
    public Experiment experiment() {
        return experiment;
    }

    public Algorithm algorithm() {
        return algorithm;
    }

    public Method method() {
        return algorithm.method();
    }

    /** The servers that share the coordinates; null unless the algorithm is {@link Algorithm.Sliced}. */
    public Slices slices() {
        return algorithm instanceof Algorithm.Sliced sliced ? sliced.slices() : null;
    }

    /** The mixing weights; null unless the algorithm is {@link Algorithm.Gossip}. */
    public Mixing mixing() {
        return algorithm instanceof Algorithm.Gossip gossip ? gossip.mixing() : null;
    }

    public Randomness randomness() {
        return randomness;
    }

    /** The problem that all nodes copy from. To compute with it, take {@link #problem}. */
    public Problem sharedProblem() {
        return workload.problem();
    }

    /** Empty if no script runs on this machine. */
    public Optional<ScriptModel> script() {
        return workload.script();
    }

    /** As {@link Workload#rows}. */
    public Optional<int[][]> rows() {
        return workload.rows();
    }

    /** Whether each worker has a fixed share of common rows. A training loop decides that itself, so this is false for a loop. */
    public boolean hasFixedShares() {
        return rows().isPresent() || experiment.hasScript() && !experiment.hasLoop() && !experiment.hasOwnSplit();
    }

    /** How exact the optimum is, or why there is none, in one sentence. */
    public String optimumNote() {
        return workload.optimumNote();
    }

    /** When the hub stores its state. */
    public Durable.Policy durability() {
        return host.durability();
    }

    HostChoices host() {
        return host;
    }

    /** Whether the final state is retained, if the host has a disk. */
    public boolean keepsEnd() {
        return keepsLastCheckpoint()
                || KeepConfig.retainsFinalState(
                        experiment.settings().get(ExperimentKeys.KEEP), (n() + 1L) * dimension());
    }

    /** A training loop's does, unless {@code keep.state} is off. */
    @Override
    public boolean keepsLastCheckpoint() {
        return experiment.hasLoop()
                && KeepConfig.retainsFinalState(experiment.settings().get(ExperimentKeys.KEEP), 0);
    }

    /** The 64-bit hash of the samples as 16 hexadecimal digits; empty where the problem has none. */
    public String dataDigest() {
        Settings settings = experiment.problem().settings();
        return settings.has(SampleKeys.DATA_DIGEST) ? settings.get(SampleKeys.DATA_DIGEST) : "";
    }

    /** A hash of an extension method's classes; empty for the catalogue's methods, which the program's version identifies. */
    public String methodCode() {
        Entry<MethodMaker> entry = experiment.method().entry();
        return Extensions.all().has(entry) ? ExtensionHash.hash(entry) : "";
    }

    /** A hash of all classes of all extensions that the experiment uses. */
    public String extensionCode() {
        return Extensions.all()
                .usedBy(experiment.text())
                .map(ExtensionHash::hash)
                .collect(Collectors.joining(" "));
    }

    /** What is minimised, with the data of all nodes. */
    public Problem problem() {
        return sharedProblem().copy();
    }

    /** n: workers or peers; node n is the hub. */
    public int n() {
        return sharedProblem().n();
    }

    /** The number of the model's coordinates, d. */
    public long dimension() {
        return sharedProblem().size();
    }

    /** Warnings about the data or the file, one sentence each: what makes training slow, or its result meaningless. */
    public List<String> warnings() {
        return TrialNotes.warnings(experiment, sharedProblem(), method());
    }

    /** f*, or NaN if it is unknown. */
    public double optimum() {
        return experiment.optimum().value();
    }

    /** The step size; empty if the method has none, or one that changes. */
    public OptionalDouble step() {
        Settings settings = experiment.method().settings();
        StepConfig step = settings.has(MethodKeys.STEP) ? settings.get(MethodKeys.STEP) : null;
        return step == null || step.changes() ? OptionalDouble.empty() : OptionalDouble.of(step.size());
    }

    /** Epochs in a round: the samples of its gradients, divided by all samples. Empty without samples, or if another process has them. */
    public OptionalDouble epochsPerRound() {
        double all = IntStream.range(0, n())
                .mapToLong(i -> sharedProblem().local(i).rows())
                .sum();
        if (runsScripts() || all == 0) {
            return OptionalDouble.empty();
        }
        int batch = SampleKeys.batch(experiment.problem().settings());
        double taken = batch == 0 ? all : (double) batch * n();
        int buffer = experiment.buffer();
        double share =
                buffer > 0 ? (double) buffer / n() : experiment.participation().fraction();
        return OptionalDouble.of(taken / all * share * localSteps());
    }

    /** Names the run, what it trains, its size and its seed, in one line. */
    public String headline() {
        return TrialNotes.headline(experiment, n(), dimension());
    }

    /** The numbers that were computed, one sentence each, such as {@code step = 0.21 (theory: 1/L with L = 4.7, n = 20)}. */
    public List<String> notes() {
        return TrialNotes.computed(experiment, method(), workload);
    }

    /** Without the need of memory. A stored experiment has the last choice as fixed settings, which need more than the run does. */
    public List<String> notesOfContinuedRun() {
        return TrialNotes.computed(experiment, method(), workload.withoutMemory());
    }

    /**
     * Refuses a script's model if this machine has no room for its nodes. For a large one it sets the heap's policy.
     *
     * @param hub whether the hub is in this JVM
     * @param hosted the workers that are
     * @throws BadInputException that says what would fit
     */
    public void planMemory(boolean hub, List<Integer> hosted) {
        workload.memory().ifPresent(memory -> planMemory(memory, hub, hosted));
    }

    private void planMemory(MemoryPlan memory, boolean hub, List<Integer> hosted) {
        MemoryPlan here = memory.hosting(hosted, experiment.sliceLayout());
        int workers = hosted.size();
        MemoryPlan.Scripts scripts = script().filter(script -> workers > 0)
                .map(script -> new MemoryPlan.Scripts(
                        script.processes().count(workers), script.description().memory()))
                .orElse(MemoryPlan.Scripts.NONE);
        Optional<SliceMemory> sliced =
                SliceMemory.of(experiment, method(), workload).filter(_ -> scripts.count() > 0);
        if (sliced.isPresent()) {
            ScriptModel script = script().orElseThrow();
            long ofScripts = scripts.count()
                    * Math.max(scripts.own(), script.description().leastMemory());
            long heap = Runtime.getRuntime().maxMemory();
            script.processes().setMemoryUse(sliced.get().plan(workers, ofScripts, heap, MachineResources.MEMORY));
            MachineResources.keepHeapSteady();
            return;
        }
        here.check(hub, workers, isAlone(), scripts, Runtime.getRuntime().maxMemory(), MachineResources.MEMORY);
        if (scripts.count() > 0) {
            here.checkWithLoops(
                    hub,
                    workers,
                    scripts.count() * script().orElseThrow().description().leastMemory(),
                    MachineResources.MEMORY);
        }
        if (memory.packed() && dimension() > RangeRules.LARGE) {
            MachineResources.keepHeapSteady();
        } else if (memory.ranged() && dimension() > RangeRules.LARGE) {
            MachineResources.keepHeapSmall(here.transientShare(hub, workers, isAlone()), experiment.localDelay() != 0);
        }
    }

    /**
     * Refuses a large model of a training loop if this machine's disks have no room for it. A smaller one trains on a full disk, too.
     *
     * @param results the parent of this machine's run directories; empty for none
     * @param leads whether the run directory is on this machine
     * @return the lines that tell this machine's need
     * @throws BadInputException that names the folder
     */
    public List<String> planDisk(int workers, Optional<Path> results, boolean leads) {
        if (!experiment.hasLoop() || !runsScripts() || workers == 0 || dimension() <= RangeRules.LARGE) {
            return List.of();
        }
        long servers = SliceMemory.of(experiment, method(), workload)
                .map(it -> it.onDisk(processes().orElseThrow().memoryUse()))
                .orElse(0L);
        DiskPlan plan = DiskPlan.of(
                        experiment,
                        dimension(),
                        script().map(it -> it.description().moments()),
                        hasLoopCheckpoints(),
                        workers)
                .withServers(servers);
        List<String> lines = Optional.ofNullable(host.storage().folder().get())
                .flatMap(FolderRoom::of)
                .flatMap(state -> FolderRoom.of(Path.of(System.getProperty("java.io.tmpdir")))
                        .map(temporary ->
                                new DiskPlan.Folders(state, temporary, results.flatMap(FolderRoom::of), leads)))
                .map(plan::check)
                .orElse(List.of());
        Stream<String> ofServers = Stream.of("memory is short here: if this machine serves the whole model, "
                        + MemoryPlan.size(servers) + " of the server are on its disk")
                .filter(_ -> servers > 0);
        return Stream.concat(ofServers, lines.stream()).toList();
    }

    /** Whether a script's model has all its nodes in this JVM. */
    boolean isAlone() {
        return script().filter(ScriptModel::isAlone).isPresent();
    }

    /** The settings that all nodes of a run share. */
    public Plan plan() {
        return nodes().plan();
    }

    /** The mean number of local steps in a round. */
    public double localSteps() {
        double own = method() instanceof ServerMethod server ? server.localSteps() : 1;
        return Math.max(own, experiment.localSteps());
    }

    /** The rule by which workers are sampled; null in asynchronous mode. */
    public Sampling sampling() {
        return experiment.buffer() > 0
                ? null
                : experiment.participation().of(n(), randomness).sampling();
    }

    /** A node's gradients, multiplied by its weight in f. */
    public Gradients data(int number) {
        return nodes().gradients(number);
    }

    private NodeBuilder nodes() {
        return new NodeBuilder(this);
    }

    @Override
    public Node start(int number, long process, boolean returning, UnaryOperator<Gradients> watch) {
        return MachineResources.withGrowingHeap(() -> nodes().start(number, process, returning, watch));
    }

    /** A process of a peer that runs {@code method}: the trial's own method, or a wrapper around it. */
    public Node peer(GossipMethod method, int number, long process, boolean returning, Gradients data) {
        return nodes().peer(method, number, process, returning, data);
    }

    public SliceSetup sliceSetup() {
        return nodes().sliceSetup();
    }

    @Override
    public ModelRetention retention() {
        return experiment.keep();
    }

    private boolean isSliced() {
        return algorithm instanceof Algorithm.Sliced;
    }

    /** Whether the hub's state is small, and the workers outlive that hub with the model. */
    public boolean hasHubWithoutModel() {
        return experiment.hasLoop() && (isSliced() ? workersHoldSlices() : experiment.gossipsInFragments());
    }

    /** Whether every worker has a replica of every slice, so that the slices send no model to their hub. */
    boolean workersHoldSlices() {
        return experiment.hasScript()
                && experiment.participation().fraction() == 1
                && !slices().methods().get(0).modelStreams().isEmpty();
    }

    @Override
    public boolean hasLoopCheckpoints() {
        return experiment.hasLoop() && (isSliced() || experiment.gossips());
    }

    @Override
    public boolean hasSpareCheckpoint(int worker) {
        return host.storage().disks().apply(worker) instanceof CheckpointFolders folders
                && WorkerFolders.hasCheckpoint(folders.spare());
    }

    @Override
    public boolean cancelSoon() {
        return experiment.hasScript() && !host.cancelled().getAndSet(true);
    }

    /** Whether the scripts run on this machine. */
    public boolean runsScripts() {
        return script().isPresent();
    }

    /** The processes of this machine's scripts; empty if none runs here. */
    public Optional<ModelProcesses> processes() {
        return script().map(ScriptModel::processes);
    }

    @Override
    public void releaseResources() {
        processes().ifPresent(ModelProcesses::suspend);
    }

    /** Ends the script's processes, if there are any. */
    @Override
    public void close() {
        processes().ifPresent(ModelProcesses::close);
    }
}
