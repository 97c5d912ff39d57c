package laconic.app;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import laconic.cluster.host.InjectedFaults;
import laconic.cluster.host.Program;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.method.GossipMethod;
import laconic.metrics.RunOutline;
import laconic.node.Report;
import laconic.process.Scripts;
import laconic.report.Recorder;
import laconic.trial.Trial;
import laconic.trial.WorkerStorage;

/**
 * What a cluster member makes of experiments that are submitted. Data files are sought where the text says, then by their name in
 * the member's working directory; their digest must be the text's.
 */
final class ClusterProgram implements Program.Assembler {

    /**
     * The release that began to compute as this one does: members that say the same here may share a run, and take up each other's.
     * Whoever changes the bits of a run's messages or model puts the new version here.
     */
    private static final String COMPUTES_AS = "0.1";

    private static final String SUBMITTED = "the submitted experiment";

    /** For the other members, as long as a run waits for them. */
    private static final long WAITING_MINUTES = 10;

    /** A training loop that was started to complete an experiment. It stays, and becomes worker 0 of the run. */
    private record Waiting(String asked, Trial trial) {}

    private final boolean hosts;
    private final boolean keeps;
    private final Scripts scripts;
    private final AtomicReference<Waiting> waiting = new AtomicReference<>();
    private volatile WeakReference<Trial> hosted = new WeakReference<>(null);
    private Optional<Report.ModelFile> interrupted;
    private volatile boolean besideServer;
    private volatile String firstMember = "";

    /**
     * @param hosts whether it hosts workers or peers
     * @param keeps whether its hubs keep their state as the experiment's durability says
     * @param scripts that it is willing to run; null for none
     */
    ClusterProgram(boolean hosts, boolean keeps, Scripts scripts) {
        this.hosts = hosts;
        this.keeps = keeps;
        this.scripts = scripts;
    }

    /** The server is in this JVM, too, and shares its memory. */
    void besideServer() {
        besideServer = true;
    }

    /** For a server whose JVM has a member with workers, too: worker 0 is to be there. */
    void beside(String member) {
        firstMember = member;
    }

    @Override
    public String firstMember() {
        return firstMember;
    }

    /** What is wrong is told without a line: that would be one of the completed text, which its author does not know. */
    private Trial trial(String text, List<Integer> nodes) {
        Path here = Path.of("").toAbsolutePath();
        try {
            return trial(Experiment.parse(text, SUBMITTED, here, List.of()), nodes);
        } catch (BadInputException e) {
            String reason = e.getMessage().replaceFirst("^" + SUBMITTED + "(, line \\d+)?: ", "");
            throw new BadInputException(
                    reason.contains(" does not exist")
                            ? reason + "; each member reads it itself, at the same path or by its name in " + here
                            : reason,
                    e);
        }
    }

    private Trial trial(Experiment experiment, List<Integer> nodes) {
        if (hosts && scripts == null && experiment.hasScript()) {
            throw new BadInputException(
                    "it runs no scripts; process { scripts = DIR } in its file, or LACONIC_SCRIPTS, names those that it"
                            + " may");
        }
        return Trial.of(experiment, null, hosts && scripts != null ? scripts.forWorkers(nodes) : null);
    }

    @Override
    public String resolve(String text) {
        Waiting earlier = waiting.get();
        if (earlier != null && earlier.asked.equals(text)) { // The client has not heard the answer.
            return earlier.trial.experiment().text();
        }
        Trial trial = trial(text, List.of());
        try {
            ExperimentOptions.checkedForCluster(trial.experiment());
        } catch (BadInputException e) {
            trial.close();
            throw e;
        }
        if (trial.experiment().hasLoop() && trial.runsScripts()) {
            Waiting now = new Waiting(text, trial);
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

    /** The waiting trial if it is of this run's worker 0; else a new one. */
    private Trial trialFor(String text, List<Integer> nodes) {
        Waiting taken = nodes.isEmpty() ? null : waiting.getAndSet(null);
        if (taken != null
                && nodes.contains(0)
                && ResumeOverrides.hash(taken.trial.experiment().text()).equals(ResumeOverrides.hash(text))) {
            return taken.trial;
        }
        close(taken);
        return trial(text, nodes);
    }

    /** For an interruption: the newest model of the training loop here, which is asked for once; null for none. */
    synchronized Report.ModelFile newestModel() {
        if (interrupted == null) {
            interrupted = Optional.ofNullable(hosted.get()).map(Training::newestModel);
        }
        return interrupted.orElse(null);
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
        return assemble(text, List.of());
    }

    @Override
    public Program assemble(String text, List<Integer> nodes) {
        return assemble(text, nodes, () -> null);
    }

    @Override
    public Program assemble(String text, List<Integer> nodes, Supplier<Path> folder) {
        Trial stateless = trialFor(text, nodes).storing(WorkerStorage.in(folder));
        try {
            stateless.planMemory(nodes.isEmpty() || besideServer, nodes.size());
        } catch (BadInputException e) {
            stateless.close();
            throw e;
        }
        Trial trial = keeps ? stateless.withLog() : stateless;
        hosted = new WeakReference<>(trial);
        SortedMap<String, String> contract = new TreeMap<>();
        contract.put("version", COMPUTES_AS);
        contract.put("experiment", Experiment.hash(text));
        contract.put("dimension", Integer.toString(trial.dimension()));
        contract.put(
                "step",
                trial.step().isPresent() ? Double.toHexString(trial.step().getAsDouble()) : "none");
        contract.put("data", trial.dataDigest());
        if (!trial.methodCode().isEmpty()) {
            contract.put("the method's code", trial.methodCode());
        }
        if (!trial.extensionCode().isEmpty()) {
            contract.put(Program.EXTENSIONS, trial.extensionCode());
        }
        return new Program(
                trial.n(),
                trial.experiment().gossips() || trial.slices() != null,
                contract,
                trial,
                RunOutline.of(trial),
                new InjectedFaults(
                        trial.experiment().faults(), trial.experiment().seed()),
                trial.durability().mode(),
                !(trial.method() instanceof GossipMethod gossip) || gossip.survives());
    }
}
