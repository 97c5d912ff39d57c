package laconic.job.host;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.member.ClusterMember;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.Hocon;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Report;
import laconic.process.Notice;
import laconic.script.hub.LoopHub;
import laconic.script.message.KeptAtStop;
import laconic.store.RunLogs;

/** The scripts that a leader reaches only through its hub: it trains nothing, or its own workers may outlive its term. */
final class RemoteScripts implements ServerScripts {
    private static final long CHECKPOINT_SECONDS = 300;
    private static final long MODEL_SECONDS = 60;
    /** The keys that say what the machines start and read. */
    private static final List<String> COMMAND = List.of(
            "problem.type",
            "problem.script",
            "problem.arguments",
            "problem.processes-per-worker",
            "workers",
            "topology.edges");

    private final Consumer<String> notices;
    /** Empty if this machine trains nothing. */
    private final Optional<JoinWorkers> own;
    /** Null until the server has made the run, and without a training loop. */
    private volatile LoopHub hub;
    /** Null until it is requested. */
    private Optional<Report.ModelFile> model;

    RemoteScripts(Optional<JoinWorkers> own, Consumer<String> notices) {
        this.own = own;
        this.notices = notices;
    }

    /** Reads a script's first answer. All machines will run that experiment, so it must have the first machine's command. */
    static Experiment answered(Experiment asked, String answer) {
        if (!Hocon.isSelfContained(answer)) {
            throw new BadInputException(
                    "the machine of worker 0 has answered with an include or a substitution; only plain values are allowed");
        }
        Experiment answered = Experiment.parse(answer, "the script's answer", Path.of(""), List.of());
        Map<String, String> before = Experiment.values(asked.text());
        Map<String, String> after = Experiment.values(answered.text());
        for (String key : COMMAND) {
            if (!Objects.equals(before.get(key), after.get(key))) {
                throw new BadInputException("the machine of worker 0 has answered with another " + key
                        + "; only the first machine's command may set that key");
            }
        }
        return answered;
    }

    @Override
    public void start(ClusterMember server, JoinServer program) {
        if (own.isEmpty()) {
            notices.accept("this machine trains nothing, and relays between the others" + server.pageRemark());
        }
    }

    @Override
    public void onHub(Node ofRun) {
        hub = NodeWrapper.find(ofRun, LoopHub.class);
    }

    @Override
    public void onFinished(RunLogs logs) {
        own.ifPresent(workers -> workers.keepServer(logs));
    }

    @Override
    public Optional<KeptAtStop> checkpointAll() {
        Optional<KeptAtStop> common = ask(
                LoopHub::checkpointAll, Notice.Wait.COMMON_CHECKPOINT, CHECKPOINT_SECONDS, "the workers' checkpoint");
        if (!exportsLast()) {
            return common;
        }
        return Notice.current()
                .await(Notice.Wait.OWN_WORKER, own.orElseThrow().checkpoint(), common)
                .or(() -> common);
    }

    @Override
    public boolean exportsLast() {
        return Notice.current().isRunning() && own.isPresent();
    }

    @Override
    public synchronized Report.ModelFile newestModel() {
        if (model == null) {
            model = exportsLast()
                    ? own.map(JoinWorkers::newestModelAlone)
                    : ask(LoopHub::newestModel, Notice.Wait.HANDOVER, MODEL_SECONDS, "the newest model");
        }
        return model.orElse(null);
    }

    private <T> Optional<T> ask(
            Function<LoopHub, CompletableFuture<T>> request, Notice.Wait wait, long usualSeconds, String what) {
        long nanos = Notice.current().limit(wait, TimeUnit.SECONDS.toNanos(usualSeconds));
        long seconds = Math.round(nanos / 1e9);
        return Optional.ofNullable(hub).map(request).map(answer -> answer.orTimeout(nanos, TimeUnit.NANOSECONDS)
                .exceptionally(late -> {
                    notices.accept("this machine has waited in vain for " + what + ", for up to " + seconds + " s");
                    return null;
                })
                .join());
    }
}
