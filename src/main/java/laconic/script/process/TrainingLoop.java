package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import laconic.math.Ranges;
import laconic.node.FetchProgress;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.event.Devices;
import laconic.node.event.Gpus;
import laconic.node.event.Logged;
import laconic.node.event.RunEvent;
import laconic.process.Work;
import laconic.script.channel.DealChannel;
import laconic.script.choice.Calibration;
import laconic.script.choice.EarlierChoice;
import laconic.script.choice.SettingsSchedule;
import laconic.script.message.Board;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.message.ScriptExit;
import laconic.script.message.SiteNote;
import laconic.script.message.StepModel;
import laconic.script.message.TimeSpent;
import laconic.script.process.child.ResidentMemory;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.worker.Loop;
import laconic.script.worker.Peers;
import laconic.store.CheckpointFolders;
import laconic.store.ExportFolder;
import laconic.store.RunRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Loop} of a real script. It connects the script to its node, from {@link #joinRun} to {@link #end}, and passes each round on to
 * its parts: {@link RoundTimes}, {@link WholeModels}, {@link ReturnProgress}, {@link ScriptRefusal} and {@link CommonStop}.
 */
public final class TrainingLoop implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    /** A field of the first request for steps of a command with {@code --continue}. */
    private static final String CONTINUES = "continues";

    /** A loop outlives its node, so each new node brings its settings. */
    private record Joined(Node node, LoopSettings settings) {}

    final ModelProcess script;
    final LoopProcess process;
    final WholeModels models;
    final StopCheckpoint stop;

    private final int worker;
    private final ModelProcesses machine;
    private final PublishedState published;
    private final ScriptOutput output;
    private final Peers peers;
    private final ScriptCalls scriptCalls;
    private final RoundTimes times;
    private final ReturnProgress returning;
    private final Departure departure;
    private final CommonStop commonStop;
    private final ScriptRefusal refusal;

    /** Completes at the first request for steps, or at the end. */
    private final CompletableFuture<Void> firstRound = new CompletableFuture<>();

    /** Null until {@link #joinRun}. */
    private volatile Joined joined;

    private volatile double effectiveWorkers = Double.NaN;
    private volatile boolean hasLastState;
    private volatile boolean isEnding;

    /** The model from before the last series of jumps. Its export begins while the script still holds the jump's report. */
    private volatile CompletableFuture<Report.ModelFile> healthyModel = CompletableFuture.completedFuture(null);

    /** @param local finds a worker's loop in this JVM; returns null for a remote worker */
    TrainingLoop(int worker, ModelProcess script, ModelProcesses machine, IntFunction<TrainingLoop> local) {
        this.worker = worker;
        this.script = script;
        this.machine = machine;
        published = script.published;
        process = new LoopProcess(script, worker);
        stop = new StopCheckpoint(published.checkpoints, process::saveStateAtStop);
        process.place = stop::place;
        published.onKept = stop::onStateSaved;
        published.onUnkept = stop::onStateFailed;
        output = new ScriptOutput(script, worker);
        peers = new Peers(machine.workers(), this, local);
        models = new WholeModels(machine, process, peers, this::isAwaited);
        scriptCalls = new ScriptCalls(worker, script, process, machine, peers, stop);
        times = new RoundTimes(worker, machine, published);
        returning = new ReturnProgress(worker, published);
        departure = new Departure(process, peers, times);
        commonStop = new CommonStop(published, peers, models, times, machine.workers());
        refusal = new ScriptRefusal(script, machine, peers);
        script.requests.peers = scriptCalls::request;
        published.onFirstJump = () -> healthyModel = models.newestModel(0);
        ModelDescription model = machine.begun().join();
        if (worker == 0 && model.hasFloat64() && model.precision() != Precision.FLOAT64) {
            published.notices.add(new RunEvent.Warning(
                    "The model's float64 parameters are rounded to float32 in every round. A new run of the script with"
                            + " --set precision.wire=float64 keeps their precision."));
        }
    }

    /** Connects the loop to its node, through which it reaches other machines. */
    public Loop joinRun(Node own, RemoteCalls calls, LoopSettings of) {
        peers.connect(calls);
        calls.watchWith(new Transfers());
        if (joined == null && !of.returning() && !of.sampled()) {
            Work.during("waiting for the first round", firstRound);
        }
        joined = new Joined(own, of);
        script.isRestarted |= of.returning();
        process.fields.putAll(
                Map.of("sampled", of.sampled(), "first", of.firstRound(), "workers_min", of.workersMin()));
        process.fields.remove(ScriptCalls.STOP_ROUND);
        process.fields.put("deadline", of.hasDeadline());
        process.fields.compute("folder", (key, before) -> Objects.toString(of.folder(), null));
        Optional<CheckpointFolders> folders = machine.checkpointFolders(worker);
        Optional<Path> folder = Optional.ofNullable(of.folder());
        stop.storeIn(new StopCheckpoint.Disk(
                Objects.requireNonNullElse(machine.machineName(), "worker " + worker),
                folder,
                folders,
                Float.BYTES * machine.begun().join().dimension()));
        folders.ifPresent(each -> process.fields.put("spare", each.spare().toString()));
        folders.flatMap(any -> folder).ifPresent(each -> process.fields.put("stopped", new RunRecord(each).lastStop()));
        if (machine.isContinued() && !hasTrained()) {
            process.fields.put(CONTINUES, true);
        }
        if (machine.automatic() instanceof EarlierChoice earlier && folder() != null) {
            try {
                earlier.adopt(Files.readAllBytes(folder().resolve("worker-" + worker + ".choice")));
            } catch (IOException e) {
                peers.first(new LoopRequest.StoredChoice()).thenAccept(earlier::adopt);
            }
        }
        if (worker == 0) {
            peers.all(new LoopRequest.NameDevice()).thenApply(Devices::new).thenAccept(published.notices::add);
        }
        return this;
    }

    /**
     * Does the slow part of a return while the others train: starts the script, fetches x⁰, reads the saved state, and copies another
     * worker's optimizer moments if its own are missing or old. A live trainer that has missed more than a turn is started anew. Call it
     * after {@link #joinRun}, and again after each longer absence. No other worker waits for this loop until its next request for steps.
     *
     * @param round the run's present round
     * @return never fails: the first round repeats what is left undone
     */
    CompletableFuture<Void> prepareReturn(long round) {
        return CompletableFuture.allOf(process.prepareReturn(round), machine.start(worker))
                .exceptionally(e -> null);
    }

    /**
     * Makes the script report all its steps, which takes a turn of rounds without steps. The node then hands over its slices. The script
     * answers further rounds without steps until it is closed.
     *
     * @return completes when the worker can go; with a {@code TimeoutException} if some steps are unsent, or the handover takes too long
     */
    public CompletableFuture<Void> depart() {
        return departure.begin();
    }

    void onFetch(FetchProgress progress) {
        returning.onFetch(progress);
    }

    /** How far a returning worker has got, as a sentence about its machine; null if nothing has changed since the last call. */
    public String takeReturnNotice() {
        return returning.takeNotice();
    }

    /** This machine's folder of the run's states; null for none. */
    Path folder() {
        return joined == null ? null : joined.settings().folder();
    }

    /** Whether the newest model may lack a site, so that the run keeps an earlier one. */
    public boolean isPinned() {
        return published.checkpoints.isPinned();
    }

    private boolean writesCheckpoints() {
        return hasTrained() && folder() != null && joined.settings().hasCheckpoints();
    }

    @Override
    public void onCommonModel(long round) {
        process.fields.put("common", round);
    }

    @Override
    public CompletableFuture<LoopRequest.Stopped> checkpointAll(boolean mayRefuse) {
        return takesPart()
                ? CompletableFuture.supplyAsync(
                        () -> new LoopRequest.Stopped(keptByAll(mayRefuse)), LoopProcesses.THREADS)
                : CompletableFuture.completedFuture(null);
    }

    /** Whether this worker has the run's model. */
    public boolean takesPart() {
        return hasTrained() && !published.away;
    }

    private KeptAtStop keptByAll(boolean mayRefuse) {
        if (published.checkpoints.mayBePinned()) {
            return isPinned() ? new KeptAtStop.Pinned() : null;
        }
        boolean hasOwnData = machine.begun().join().ownData();
        boolean drains = machine.automatic() != null && !machine.begun().join().ownPace();
        return commonStop.checkpointAll(joined.settings().hasCheckpoints(), hasOwnData, drains, mayRefuse);
    }

    /** Keeps this worker's newest model and its script's state, before the worker ends. The result is that of {@link StopCheckpoint#write}. */
    public CompletableFuture<KeptAtStop> checkpoint() {
        // With fixed settings a departed worker stays in the rounds, so all workers would wait for this write.
        boolean isAwaited = departure.hasDeparted() && machine.automatic() == null;
        return writesCheckpoints() && !isAwaited
                ? stop.write(joined.node(), times.stopNanos())
                : CompletableFuture.completedFuture(null);
    }

    /** Why this machine cannot take part, although the others can; null if it can. Lines of the script's output may follow. */
    public String refusalOfScript() {
        return refusal.ofMachine(isReturning());
    }

    /** Whether a hub has told the script to end. Another hub can get nothing from it. */
    public boolean isEnding() {
        return isEnding;
    }

    private boolean isAwaited() {
        return joined != null && !joined.settings().hasDeadline() && !published.away && !process.lacksScript();
    }

    private boolean isReturning() {
        return joined != null && joined.settings().returning();
    }

    /** As {@link ModelProcess#ask}. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest request, Parameters x) {
        if (!(request instanceof ScriptRequest.Steps steps) || steps.isAgain()) {
            return process.ask(request, x);
        }
        if (isReturning() && !hasTrained()) {
            returning.onFirstRequest();
        }
        firstRound.complete(null);
        times.onRequest(steps, models.round());
        models.onRound(steps.round(), x);
        commonStop.onRequest(steps);
        CompletableFuture<Map<String, Double>> answer = process.ask(request, x);
        answer.thenAccept(this::onReport).exceptionally(failure -> {
            refusal.onFailure();
            return null;
        });
        if (steps.keeps() && published.checkpoints.begun() != null) {
            answer.thenRun(process::flushSaves); // After the checkpoint of a stop, there may be no further round.
        }
        return models.afterCopy(answer, x);
    }

    /** The script has reported a round without an error. A script that starts later must find the sites as they are now. */
    private void onReport(Map<String, Double> measured) {
        if (measured.containsKey(LoopProcess.EXCUSED)) {
            return;
        }
        times.onReport();
        process.fields.remove(CONTINUES);
        returning.onReport(measured.containsKey(ChannelSession.LEFT));
    }

    @Override
    public CompletableFuture<?> answer(LoopRequest.ToScript<?> request) {
        return scriptCalls.answer(request);
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public DealChannel hands() {
        DealChannel deals = process.deals();
        return deals == null || lacksScript() ? null : deals.waking(this::wake);
    }

    @Override
    public Note.Status status() {
        Note.Status status = published.status(machine.machineName());
        return lacksScript() ? status.withoutScript() : status;
    }

    private boolean lacksScript() {
        return !isEnding && process.lacksScript();
    }

    /** Whether the script starts again, so that it has no state to save beside a checkpoint. */
    public boolean isRestarting() {
        return process.restart.isLoading();
    }

    @Override
    public SiteNote site() {
        return published.site;
    }

    @Override
    public String refusal() {
        return refusal.ofRun();
    }

    @Override
    public Report.Script takeReport() {
        RunEvent event = published.notices.poll();
        return event == null ? null : new Report.Script(worker, Math.max(0, published.rounds), event);
    }

    @Override
    public Calibration.Timings takeTimings() {
        return machine.automatic() instanceof SettingsSchedule schedule ? schedule.take(worker) : null;
    }

    @Override
    public TimeSpent takeTimeSpent() {
        return times.take()
                .plus(new TimeSpent(0, 0, 0, 0, PublishedState.figures(position(), true)))
                .plus(TimeSpent.of(TimeSpent.Figure.MEMORY, ResidentMemory.bytes()));
    }

    @Override
    public List<Gpus.Gpu> gpus() {
        return published.gpus;
    }

    @Override
    public Logged takeLogged() {
        return published.logged.getAndSet(Logged.NONE);
    }

    /** A script at its own pace trains on while the rounds wait. */
    private JsonNode position() {
        DealChannel deals = process.deals();
        JsonNode reported = published.position;
        JsonNode dealt = deals == null ? reported : deals.position();
        return dealt.path("step").asLong() > reported.path("step").asLong() ? dealt : reported;
    }

    @Override
    public void onBoard(Board board) {
        process.restart.follow(board.isExcused());
        published.checkpoints.pin(board.pin());
        published.checkpoints.follow(board.jumps());
        if (machine.automatic() instanceof SettingsSchedule schedule) {
            schedule.follow(board.decision());
        }
        if (board.effectiveWorkers() > 0) {
            effectiveWorkers = board.effectiveWorkers();
        }
        // For scale_lr, workers that take equally many steps all count fully.
        process.fields.put("effective", Double.isNaN(effectiveWorkers) ? board.reachable() : effectiveWorkers);
        process.fields.put("reachable", board.reachable());
    }

    /** As {@link laconic.node.Gradients#effectiveWorkers}. */
    double effectiveWorkers() {
        return effectiveWorkers;
    }

    /** As {@link laconic.script.worker.LoopCheckpoints#isPostponed}. */
    boolean postponesCheckpoint(long round) {
        return published.checkpoints.isPostponed(round);
    }

    @Override
    public void onTick(long nanos) {
        process.fields.put("spoil", joined.settings().spoiling().applyAsDouble(nanos));
    }

    @Override
    public boolean hasTrained() {
        return models.round() != null;
    }

    @Override
    public boolean isLeaving() {
        return departure.isLeaving();
    }

    @Override
    public void onLeft() {
        departure.onLeft();
    }

    @Override
    public void saveLastState(long rounds) {
        hasLastState = true;
        process.saveState(rounds);
    }

    @Override
    public CompletableFuture<Boolean> takeFinalModel(Ranges replica) {
        isEnding = true;
        if (!joined.settings().sampled() && !joined.settings().hasDeadline()) {
            published.onEnd(worker);
        }
        return machine.start(worker).thenCompose(started -> models.takeFinal(replica));
    }

    @Override
    public CompletableFuture<ScriptExit> end(long rounds) {
        if (joined.settings().checkpointsAtEnd() && !hasLastState) {
            process.saveState(null);
        }
        return Work.during("giving the script the final model", models.release(rounds, () -> resultFields(rounds)))
                .handle((done, e) -> e == null ? "" : e.getCause().getMessage())
                .thenCompose(this::abort);
    }

    /** What the request {@code end} says of this machine's copy of the result. */
    private Map<String, Object> resultFields(long rounds) {
        Map<String, Object> fields = new HashMap<>();
        machine.resultCopy().ifPresent(copy -> {
            published.onUnsaved = copy::onFailure;
            fields.put("result", copy.run() + "-" + rounds);
            copy.claimModelFile().ifPresent(file -> {
                ExportFolder.reclaim();
                fields.put("path", file.toString());
            });
        });
        return fields;
    }

    @Override
    public CompletableFuture<ScriptExit> abort(String error) {
        isEnding = true;
        firstRound.complete(null);
        return stop.close().thenRunAsync(process::close, LoopProcesses.THREADS).thenApply(closed -> {
            output.forward(true);
            ScriptExit exit = script.errors.toExit();
            return exit.error().isEmpty() ? new ScriptExit(exit.code(), error) : exit;
        });
    }

    @Override
    public CompletableFuture<Report.ModelFile> export(LoopRequest.Export request, Ranges replica) {
        CompletableFuture<Report.ModelFile> ofStop = commonStop.takeModel();
        if (ofStop != null && request.rounds() == 0) {
            return ofStop;
        }
        // A downlink may have overwritten the last round's model, and a stopped worker has no next round.
        Ranges kept = replica == null && stop.keptRound() > request.after()
                ? joined.node().keptModel()
                : null;
        if (kept != null) {
            return models.export(stop.keptRound(), machine.runStart().plus(kept));
        }
        return replica == null
                ? models.newestModel(request.after())
                : models.export(request.rounds(), machine.runStart().plus(replica));
    }

    @Override
    public CompletableFuture<Report.ModelFile> healthyModel() {
        return healthyModel;
    }

    @Override
    public CompletableFuture<StepModel> currentModel() {
        long step = published.position.path("step").asLong();
        return isEnding || published.away
                ? CompletableFuture.completedFuture(null)
                : models.currentModel().thenApply(file -> file == null ? null : new StepModel(step, file));
    }

    /** Forwards the script's output, notices and hands to the hub. Without a node, only logs the warnings. */
    void forward() {
        output.forward(false);
        DealChannel deals = hands();
        if (!published.notices.isEmpty() || deals != null && deals.isDue()) {
            wake();
        }
        while (peers.node().isEmpty() && hasTrained() && !published.notices.isEmpty()) {
            if (published.notices.poll() instanceof RunEvent.Trouble warning) {
                LOG.warn(warning.text());
            }
        }
    }

    private void wake() {
        peers.node().ifPresent(RemoteCalls::wake);
    }
}
