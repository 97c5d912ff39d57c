package laconic.job.setup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import laconic.actor.host.InjectedFaults;
import laconic.actor.host.LocalClient;
import laconic.actor.host.Program;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.experiment.trial.WorkerStorage;
import laconic.job.training.ExperimentOptions;
import laconic.method.GossipMethod;
import laconic.network.Release;
import laconic.network.routing.Endpoint;
import laconic.network.routing.ServerEndpoint;
import laconic.node.ScriptQuestion;
import laconic.process.Scripts;
import laconic.report.Recorder;
import laconic.report.metrics.RunOutline;
import laconic.store.WorkerFolders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles submitted experiments on a cluster member. Data files are searched at the given path, then by name in the member's working
 * directory. Their digest must match the experiment's.
 */
public class ClusterProgram implements Program.Assembler {

    /**
     * The oldest release with bit-identical results. Servers with the same value resume each other's runs.
     * Set it to the new version whenever the bits of messages or models change.
     */
    private static final String COMPUTES_AS = "0.1";

    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");
    private static final String SUBMITTED = "the submitted experiment";

    private final boolean hosts;
    private final boolean persistent;
    private final Scripts scripts;
    private final Optional<Endpoint> endpoint;
    private final LocalClient localClient = new LocalClient();
    private final EarlyScript early = new EarlyScript((text, nodes) -> ownTrial(text, nodes, null), this::isPermanent);
    private volatile Optional<Supplier<String>> jobPage = Optional.empty();

    /**
     * @param hosts whether this member hosts workers or peers
     * @param persistent whether its hubs persist their state as the experiment's durability requires
     * @param scripts the scripts that it may run; null for none
     */
    public ClusterProgram(boolean hosts, boolean persistent, Scripts scripts) {
        this(hosts, persistent, scripts, Optional.empty());
    }

    /** @param endpoint present in a run with a token. There a server announces its experiments, and a member runs no others */
    public ClusterProgram(boolean hosts, boolean persistent, Scripts scripts, Optional<Endpoint> endpoint) {
        this.hosts = hosts;
        this.persistent = persistent;
        this.scripts = scripts;
        this.endpoint = endpoint;
    }

    /** Call it before the member starts. */
    public void showJob(Supplier<String> page) {
        jobPage = Optional.of(page);
    }

    @Override
    public Optional<Supplier<String>> jobPage() {
        return jobPage;
    }

    private void checkAnnounced(String text) {
        endpoint.ifPresent(own -> {
            if (own instanceof ServerEndpoint server && !hosts) {
                server.announce(text);
            } else if (!own.isAnnounced(text)) {
                throw new BadInputException("this is not the experiment of the token's run");
            }
        });
    }

    @Override
    public LocalClient localClient() {
        return localClient;
    }

    /**
     * Starts the script, and reads the data.
     *
     * @param folder the run's, which need not exist; null for none, and before the run
     */
    protected Trial ownTrial(String text, List<Integer> nodes, Path folder) {
        return trial(text, nodes, folder);
    }

    /** As {@link EarlyScript#close}. */
    public void closeEarlyScript() {
        early.close();
    }

    static Experiment parsed(String text) {
        return Experiment.parse(text, SUBMITTED, Path.of("").toAbsolutePath(), List.of());
    }

    /** Error messages omit the line number: it refers to the completed text, which the author has never seen. */
    private Trial trial(String text, List<Integer> nodes, Path folder) {
        Path here = Path.of("").toAbsolutePath();
        try {
            ScriptQuestion question = ScriptQuestion.parse(text);
            Experiment experiment = parsed(question.experiment());
            String served = question.ifServed();
            Experiment ifServed = served == null ? null : parsed(served);
            if (hosts && scripts == null && experiment.hasScript()) {
                throw new BadInputException(
                        "it runs no scripts; process { scripts = DIR } in its file, or LACONIC_SCRIPTS, names those that it may");
            }
            return Trial.ofEither(
                    experiment,
                    ifServed,
                    hosts && scripts != null ? scripts.forWorkers(nodes).keepingStartIn(folder) : null);
        } catch (BadInputException e) {
            String reason = e.place() == null ? e.getMessage() : e.place().before(e.rest());
            boolean lacksFile = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(NoSuchFileException.class::isInstance);
            String hint = "; each machine reads it itself, at the same path or by its name in " + here;
            throw new BadInputException(lacksFile ? reason + hint : reason, e);
        }
    }

    @Override
    public String resolve(String text) {
        checkAnnounced(text);
        return early.resolve(text, experiment -> {
            experiment.checkActors();
            if (endpoint.isEmpty()) {
                ExperimentOptions.refusingCrashes(experiment);
            }
        });
    }

    @Override
    public void write(String text, Program.Replay reports, Path directory) throws IOException {
        try (Trial trial = trial(text, List.of(), null)) {
            Recorder recorder = new Recorder(directory, trial);
            reports.forEach(recorder);
            recorder.close("nothing was left to happen");
        }
    }

    @Override
    public Program assemble(String text) {
        return assemble(text, List.of(), WorkerFolders.NONE, 0);
    }

    @Override
    public Program assemble(String text, List<Integer> nodes, WorkerFolders folders, long session) {
        checkAnnounced(text);
        Supplier<Path> folder = () -> folders.of(session);
        Trial stateless = storing(
                early.trialFor(text, nodes).orElseGet(() -> ownTrial(text, nodes, folders.path(session))), folder);
        Trial trial = persistent ? stateless.withLog() : stateless;
        try {
            prepare(trial, text, nodes, folder);
        } catch (BadInputException e) {
            trial.close();
            throw e;
        }
        return new Program(
                trial.n(),
                trial.experiment().gossips() || trial.slices() != null,
                contract(trial, text),
                trial,
                RunOutline.of(trial),
                InjectedFaults.of(trial, endpoint.orElse(null)),
                trial.durability().mode(),
                !(trial.method() instanceof GossipMethod gossip) || gossip.survives());
    }

    /** Gives a trial's workers their disks. */
    protected Trial storing(Trial trial, Supplier<Path> folder) {
        return trial.storing(WorkerStorage.in(folder));
    }

    /**
     * Makes this member ready for a trial's nodes; for its hub, if there are none.
     *
     * @throws BadInputException if it cannot host them
     */
    protected void prepare(Trial trial, String text, List<Integer> nodes, Supplier<Path> folder) {
        trial.planMemory(nodes.isEmpty(), nodes);
        trial.planDisk(nodes.size(), Optional.empty(), false).forEach(NOTICES::info);
        trial.processes().ifPresent(each -> each.setMachineName(MachineName.ofHost()));
    }

    private static SortedMap<String, String> contract(Trial trial, String text) {
        SortedMap<String, String> contract = new TreeMap<>();
        contract.put("version", COMPUTES_AS);
        contract.put("experiment", Experiment.hash(text));
        contract.put("dimension", Long.toString(trial.dimension()));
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
            contract.put(Program.RELEASE, Integer.toString(Release.NUMBER));
        }
        return contract;
    }
}
