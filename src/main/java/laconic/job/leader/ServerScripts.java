package laconic.job.leader;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.job.worker.JoinWorkers;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Report;
import laconic.process.Notice;
import laconic.process.Work;
import laconic.script.hub.LoopHub;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.message.StepModel;
import laconic.script.process.TrainingLoop;
import laconic.script.process.Transfers;

/** The scripts from which a leader gets a last checkpoint and the newest model. */
final class ServerScripts {
    private static final long CHECKPOINT_SECONDS = 300;
    private static final long MODEL_SECONDS = 60;

    /** Empty if this machine trains nothing. */
    private final Optional<JoinWorkers> own;

    private final Consumer<String> notices;

    /** Empty until the server has made the run, and without a training loop. */
    private volatile Optional<LoopHub> hub = Optional.empty();

    private final Object stopping = new Object();

    /** The result of the {@link #tryCheckpoint} that has allowed the stop; null for none. */
    private Optional<KeptAtStop> tried;

    /** Null until it is requested. */
    private Optional<Report.ModelFile> model;

    /** The last export for {@code laconic fetch}, while it is under way. */
    private final AtomicReference<CompletableFuture<StepModel>> fetched = new AtomicReference<>();

    ServerScripts(Optional<JoinWorkers> own, Consumer<String> notices) {
        this.own = own;
        this.notices = notices;
    }

    void onHub(Node ofRun) {
        hub = Optional.ofNullable(NodeWrapper.find(ofRun, LoopHub.class));
        hub.ifPresent(each -> each.watchTransfers(new Transfers()));
    }

    /** A fixed leader's workers begin and end with its server, so they have the newest model. Any other leader asks its hub. */
    Optional<JoinWorkers> besideServer() {
        return own.filter(JoinWorkers::isBesideServer);
    }

    /** As {@link laconic.job.ServerPort#tryCheckpoint}. */
    Optional<KeptAtStop> tryCheckpoint() {
        synchronized (stopping) {
            Optional<KeptAtStop> kept = commonCheckpoint(true);
            boolean isRefused = kept.orElse(null) instanceof KeptAtStop.Unwritable;
            hub.ifPresent(each -> each.expectStop(!isRefused));
            tried = isRefused ? null : kept;
            return kept;
        }
    }

    /** Before a stop: has all workers write a checkpoint. Without a common one, this machine's own worker speaks for the run. */
    Optional<KeptAtStop> checkpointAll() {
        synchronized (stopping) {
            Optional<KeptAtStop> common = tried == null ? commonCheckpoint(false) : tried;
            boolean isWritten = common.filter(KeptAtStop::isWritten).isPresent();
            if (own.isEmpty() || isWritten && besideServer().isEmpty() && !exportsLast()) {
                return common;
            }
            Optional<KeptAtStop> here = ownCheckpoint();
            return isWritten ? common : here.or(() -> common);
        }
    }

    /** During a takeover the hub does not run yet, but the workers have their model. */
    private Optional<KeptAtStop> commonCheckpoint(boolean mayRefuse) {
        hub.ifPresent(each -> each.expectStop(true));
        boolean asksHub = hub.filter(LoopHub::isRunning).isPresent();
        Optional<TrainingLoop> here = own.flatMap(workers ->
                        workers.loops().filter(TrainingLoop::takesPart).findFirst())
                .filter(any -> besideServer().isPresent() || !asksHub);
        if (here.isPresent()) {
            return Optional.ofNullable(here.get().checkpointAll(mayRefuse).join())
                    .map(LoopRequest.Stopped::kept);
        }
        return besideServer().isPresent() && !mayRefuse
                ? Optional.empty()
                : ask(
                        each -> each.checkpointAll(mayRefuse),
                        Notice.Wait.COMMON_CHECKPOINT,
                        CHECKPOINT_SECONDS,
                        "the workers' checkpoint");
    }

    boolean isFinishing() {
        return hub.filter(LoopHub::isFinishing).isPresent();
    }

    /** As {@link LoopHub#claimStop}. */
    boolean claimStop() {
        return hub.map(LoopHub::claimStop).orElse(true);
    }

    private Optional<KeptAtStop> ownCheckpoint() {
        return Notice.current().await(Notice.Wait.OWN_WORKER, own.orElseThrow().checkpoint(), Optional.empty());
    }

    /** Whether a notice is running, and {@link #newestModel} needs no hub. The end of the run then does not wait for that model. */
    boolean exportsLast() {
        return Notice.current().isRunning() && own.isPresent();
    }

    /**
     * The newest model, while the training goes on. A worker of this machine spares the slow link. Callers at one time share one export.
     *
     * @return empty without a training loop
     */
    Optional<CompletableFuture<StepModel>> currentModel() {
        return hub.map(ofRun -> {
            CompletableFuture<StepModel> model = new CompletableFuture<>();
            CompletableFuture<StepModel> underWay = fetched.compareAndExchange(null, model);
            if (underWay != null) {
                return underWay;
            }
            own.flatMap(workers -> workers.loops().findFirst())
                    .map(TrainingLoop::currentModel)
                    .orElse(CompletableFuture.completedFuture(null))
                    .thenCompose(here -> here == null ? ofRun.currentModel() : CompletableFuture.completedFuture(here))
                    .whenComplete((file, failure) -> {
                        fetched.set(null);
                        model.complete(file);
                    });
            return model;
        });
    }

    /** It is requested only once; null for none. */
    synchronized Report.ModelFile newestModel() {
        if (model == null && exportsLast()) {
            model = own.map(JoinWorkers::newestModelAlone);
        } else if (model == null) {
            boolean isHere = besideServer()
                    .filter(workers -> workers.loops().noneMatch(TrainingLoop::isRestarting))
                    .isPresent();
            model = isHere
                    ? own.map(JoinWorkers::newestModel)
                    : ask(LoopHub::newestModel, Notice.Wait.HANDOVER, MODEL_SECONDS, "the newest model");
        }
        return model.orElse(null);
    }

    private <T> Optional<T> ask(
            Function<LoopHub, CompletableFuture<T>> request, Notice.Wait wait, long usualSeconds, String what) {
        Duration usual = Work.modelTime().plusSeconds(usualSeconds);
        long seconds = Math.round(Notice.current().limit(wait, usual.toNanos()) / 1e9);
        return hub.map(request).map(answer -> {
            try (Work _ = Work.begin("waiting for " + what)) {
                T result = Notice.current().await(wait, usual, answer);
                if (answer.state() != Future.State.SUCCESS) {
                    notices.accept("this machine has waited in vain for " + what + ", for up to " + seconds + " s");
                }
                return result;
            }
        });
    }
}
