package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import laconic.math.Ranges;
import laconic.node.FetchProgress;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.event.Devices;
import laconic.node.event.Logged;
import laconic.node.event.RunEvent;
import laconic.process.Notice;
import laconic.process.Timeouts;
import laconic.script.channel.DealChannel;
import laconic.script.channel.JsonChannel;
import laconic.script.choice.Calibration;
import laconic.script.choice.EarlierChoice;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.SettingsSchedule;
import laconic.script.message.Board;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.message.LoopRequest.Buffers;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.message.ScriptExit;
import laconic.script.message.SiteNote;
import laconic.script.message.TimeSpent;
import laconic.script.process.child.ResidentMemory;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.worker.Loop;
import laconic.script.worker.Peers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Loop} of a real script. It translates between the script's lines and the run's records, and times the rounds. */
public final class TrainingLoop implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    /** If a round is quicker, a requested checkpoint comes one round later, so that all workers hear of it in time. */
    private static final long QUICK_ROUND_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Duration LAST_TURN_MAX = Duration.ofMinutes(10);

    /** One parameter's residual at 100 Mbit/s, or its checkpoint with Adam's moments at 40 MB/s. */
    private static final long STOP_NANOS_PER_PARAMETER = 320;

    /** The peers' mean takes at most as long as so many turns. */
    private static final int MEAN_TURNS = 16;

    private static final Duration MEAN_OF_STOP_MAX = Duration.ofMinutes(2);

    /** A field of the first request for steps of a command with {@code --continue}. */
    private static final String CONTINUES = "continues";

    final ModelProcess script;
    final LoopProcess process;
    final WholeModels models;

    /** As {@link laconic.node.Gradients#effectiveWorkers}. */
    volatile double effectiveWorkers = Double.NaN;

    /** The rounds in which this worker reports every coordinate once. */
    volatile long turnRounds;

    volatile boolean gossips;

    private final int worker;
    private final ModelProcesses machine;
    private final PublishedState published;
    private final ScriptOutput output;
    private final Peers peers;
    private final StopCheckpoint stop;
    private final AtomicReference<TimeSpent> unreported = new AtomicReference<>(TimeSpent.NONE);
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final AtomicReference<String> returnNotice = new AtomicReference<>();
    private final AtomicBoolean isCatchingUp = new AtomicBoolean();
    private boolean isHopeless;
    private volatile boolean leaving;
    private volatile boolean hasDeparted;
    private volatile boolean hasLastState;
    private volatile boolean isEnding;
    private volatile LoopSettings settings;
    private volatile Node node;

    /** The model from before the last series of jumps. Its export begins while the script still holds the jump's report. */
    private volatile CompletableFuture<Report.ModelFile> healthyModel = CompletableFuture.completedFuture(null);

    /** The round before which the peers take their mean for a stop; null for none. */
    private volatile Long stopRound;

    /** The file of that mean, until it is taken. The peers drift apart again in the later rounds. */
    private final AtomicReference<CompletableFuture<Report.ModelFile>> stopModel = new AtomicReference<>();

    // When the last request for steps was sent and answered, and how long the round before it took.
    private volatile long askedNanos;
    private volatile long reportedNanos;
    private volatile long roundNanos;

    /** @param local finds a worker's loop in this JVM; returns null for a remote worker */
    TrainingLoop(int worker, ModelProcess script, ModelProcesses machine, IntFunction<TrainingLoop> local) {
        this.worker = worker;
        this.script = script;
        this.machine = machine;
        published = script.published;
        process = new LoopProcess(script, worker);
        stop = new StopCheckpoint(published.checkpoints, process::saveStateAtStop);
        output = new ScriptOutput(script, worker);
        peers = new Peers(machine.workers(), this, local);
        models = new WholeModels(machine, process, peers);
        script.requests.peers = this::request;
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
        node = own;
        peers.connect(calls);
        settings = of;
        script.isRestarted |= of.returning();
        process.fields.putAll(
                Map.of("sampled", of.sampled(), "first", of.firstRound(), "workers_min", of.workersMin()));
        process.fields.compute("folder", (key, before) -> Objects.toString(of.folder(), null));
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
        return CompletableFuture.allOf(process.prepareReturn(worker, round), machine.start(worker))
                .exceptionally(e -> null);
    }

    /**
     * Makes the script report all its steps, which takes a turn of rounds without steps. The node then hands over its slices. The script
     * answers further rounds without steps until it is closed.
     *
     * @return completes when the worker can go; with a {@code TimeoutException} if some steps are unsent, or the handover takes too long
     */
    public CompletableFuture<Void> depart() {
        Notice notice = Notice.current();
        CompletableFuture<Void> sent = process.depart()
                .orTimeout(notice.limit(Notice.Wait.LAST_STEPS, lastTurn().toNanos()), TimeUnit.NANOSECONDS);
        sent.exceptionally(late -> null).thenRun(() -> {
            leaving = true;
            peers.node().ifPresentOrElse(RemoteCalls::wake, this::onLeft);
        });
        return left.thenCompose(gone -> sent)
                .thenRun(() -> hasDeparted = true)
                .orTimeout(notice.limit(Notice.Wait.HANDOVER, stopNanos()), TimeUnit.NANOSECONDS);
    }

    /** Twice the measured turn, within its limits. */
    private Duration lastTurn() {
        return Duration.ofNanos(Math.max(
                Timeouts.current().lastTurn().toNanos(),
                Math.min(LAST_TURN_MAX.toNanos(), 2 * turnRounds * roundNanos)));
    }

    /** The time-out of a departure or a last checkpoint. */
    private long stopNanos() {
        return lastTurn().plus(Timeouts.current().handover()).toNanos()
                + STOP_NANOS_PER_PARAMETER * machine.begun().join().dimension();
    }

    /** A worker that cannot catch up is also named in the run's warnings. */
    void onFetch(FetchProgress progress) {
        returnNotice.set("this machine " + progress.text());
        isCatchingUp.set(true);
        if (progress.isHopeless() && !isHopeless) {
            isHopeless = true;
            published.notices.add(new RunEvent.Warning("Worker " + worker + " " + progress.text() + "."));
        }
    }

    /** How far a returning worker has got, as a sentence about its machine; null if nothing has changed since the last call. */
    public String takeReturnNotice() {
        return returnNotice.getAndSet(null);
    }

    /** This machine's folder of the run's states; null for none. */
    Path folder() {
        return settings == null ? null : settings.folder();
    }

    /** Whether the newest model may lack a site, so that the run keeps an earlier one. */
    public boolean isPinned() {
        return published.checkpoints.isPinned();
    }

    private boolean writesCheckpoints() {
        return hasTrained() && folder() != null && settings.hasCheckpoints();
    }

    /** Asks all workers or peers for a checkpoint of one round, and waits for them. Gives up early if the rounds stand still. */
    public void requestCheckpoints() {
        if (writesCheckpoints() && !published.away && !isPinned()) {
            long round = models.round() + (roundNanos < QUICK_ROUND_NANOS ? 2 : 1);
            long meanNanos = gossips ? requestMeanOfStop(round) : 0;
            CompletableFuture<?> all = peers.all(new LoopRequest.Checkpoint(round));
            long patience = Math.min(lastTurn().toNanos(), QUICK_ROUND_NANOS + 3 * roundNanos);
            StopCheckpoint.within(Notice.current().limit(Notice.Wait.COMMON_CHECKPOINT, patience + meanNanos), all);
            if (published.checkpoints.begun() != null) {
                StopCheckpoint.within(
                        Notice.current().limit(Notice.Wait.COMMON_CHECKPOINT, stopNanos() - patience), all);
            }
        }
    }

    /** Returns the time that the mean may take; 0 if the stop has no time for one. The checkpoint matters more. */
    private long requestMeanOfStop(long round) {
        long nanos = MEAN_TURNS * turnRounds * roundNanos;
        long needed = nanos + 3 * roundNanos;
        if (nanos > MEAN_OF_STOP_MAX.toNanos()
                || Notice.current().limit(Notice.Wait.COMMON_CHECKPOINT, needed) < needed) {
            return 0;
        }
        stopRound = round;
        wantMean(round);
        return nanos;
    }

    @Override
    public void onCommonModel(long round) {
        process.fields.put("common", round);
    }

    private CompletableFuture<Boolean> wantMean(long round) {
        return peers.call(machine.workers(), new LoopRequest.WantMean(round));
    }

    @Override
    public CompletableFuture<LoopRequest.Stopped> checkpointAll() {
        return hasTrained() && !published.away
                ? CompletableFuture.runAsync(this::requestCheckpoints, LoopProcesses.THREADS)
                        .thenApply(done -> new LoopRequest.Stopped(stop.ofRequest()))
                : CompletableFuture.completedFuture(null);
    }

    /** Keeps this worker's newest model and its script's state, before the worker ends. The result is that of {@link StopCheckpoint#write}. */
    public CompletableFuture<KeptAtStop> checkpoint() {
        // With fixed settings a departed worker stays in the rounds, so all workers would wait for this write.
        boolean isAwaited = hasDeparted && machine.automatic() == null;
        return writesCheckpoints() && !isAwaited
                ? stop.write(node, stopNanos())
                : CompletableFuture.completedFuture(null);
    }

    /** Why the script cannot take part in a run that has begun without this machine; null if it can. */
    public String refusalOfReturn() {
        return isReturning() ? script.errors.refusal() : null;
    }

    /** Whether a hub has told the script to end. Another hub can get nothing from it. */
    public boolean isEnding() {
        return isEnding;
    }

    private boolean isReturning() {
        return settings != null && settings.returning();
    }

    /** As {@link ModelProcess#ask}. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest request, Parameters x) {
        if (!(request instanceof ScriptRequest.Steps steps)) {
            return process.ask(request, x);
        }
        published.away = false;
        long now = System.nanoTime();
        if (isReturning() && !hasTrained()) {
            isCatchingUp.set(true);
        }
        roundNanos = hasTrained() ? now - askedNanos : QUICK_ROUND_NANOS;
        askedNanos = now;
        JsonNode times = published.times.getAndSet(null);
        if (times != null && reportedNanos != 0) {
            measure(times, (now - reportedNanos) / 1e9);
        }
        models.onRound(steps.round(), x);
        if (stopRound != null && stopRound == steps.round()) {
            stopModel.set(models.newestModel(0));
        }
        CompletableFuture<Map<String, Double>> answer = process.ask(request, x);
        answer.thenAccept(this::onReport);
        return models.afterCopy(answer, x);
    }

    /** The script has reported a round without an error. A script that starts later must find the sites as they are now. */
    private void onReport(Map<String, Double> measured) {
        reportedNanos = System.nanoTime();
        process.fields.remove(CONTINUES);
        if (isCatchingUp.getAndSet(false) && !measured.containsKey(ChannelSession.LEFT)) {
            returnNotice.set("this machine has the model, and worker " + worker + " takes part in the rounds");
        }
    }

    /** Records the last round's times. The arrival of the next model ends that round's exchange. */
    private void measure(JsonNode line, double exchange) {
        double trained = line.get("trained").doubleValue();
        double waited = line.get("waited").doubleValue();
        unreported.accumulateAndGet(
                new TimeSpent(1, trained, waited, exchange, PublishedState.figures(line, false)), TimeSpent::plus);
        if (machine.automatic() instanceof SettingsSchedule schedule) {
            double copied = line.get("copied").doubleValue();
            RoundSettings.Times times =
                    new RoundSettings.Times(models.round(), line.get("steps").intValue(), trained, copied, exchange);
            Optional.ofNullable(schedule.onRound(worker, times)).ifPresent(published.notices::add);
        }
    }

    /** Handles a request that the script makes during a round. */
    private CompletableFuture<byte[]> request(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        long round = fields.path("round").longValue();
        LoopRequest.Value value = new LoopRequest.Value(fields.path("key").textValue(), round);
        return switch (fields.get("ask").textValue()) {
            case "gather" ->
                peers.first(new LoopRequest.Gather(value, fields.path("brief").asBoolean()));
            case "values" -> peers.values(value);
            case "stop" -> peers.all(new LoopRequest.StopEarly()).thenApply(replies -> null);
            case "common model" -> wantMean(round).thenApply(noted -> null);
            case "mean" -> peers.mean(round, Buffers.Which.AWAITED);
            case "post moments" -> {
                List<Long> weights = new ArrayList<>();
                fields.get("weights").forEach(each -> weights.add(each.longValue()));
                int site = fields.get("site").intValue();
                peers.postMoments(new LoopRequest.CommonMoments(worker, site, weights, round), line.bytes());
                yield CompletableFuture.completedFuture(null);
            }
            case "common moments" -> peers.commonMoments(fields.get("wait").booleanValue());
            case "moments" -> peers.call(fields.get("worker").intValue(), new LoopRequest.Moments(line.bytes()));
            default -> peers.call(fields.get("worker").intValue(), new LoopRequest.State(line.bytes()));
        };
    }

    @Override
    public CompletableFuture<?> answer(LoopRequest.ToScript<?> request) {
        if (request instanceof LoopRequest.Value it && it.key().equals(DealChannel.SIZES)) {
            DealChannel deals = process.deals();
            return CompletableFuture.completedFuture(deals == null ? null : deals.sizes());
        } else if (request instanceof LoopRequest.Value it) {
            return published.value(it.key(), it.round());
        } else if (request instanceof Buffers it) {
            return it.which() == Buffers.Which.WHOLE
                    ? process.state(("{\"tensors\":" + it.round() + "}").getBytes(StandardCharsets.UTF_8))
                    : published.buffers(it.round(), it.which() == Buffers.Which.AWAITED);
        } else if (request instanceof LoopRequest.State it) {
            return process.state(it.which());
        } else if (request instanceof LoopRequest.Moments it) {
            return process.moments(it.which());
        } else if (request instanceof LoopRequest.NameDevice) {
            return script.begun().handle((model, e) -> model == null ? null : model.device());
        } else if (request instanceof LoopRequest.Checkpoint it && !published.away) {
            return stop.request(it.round());
        } else if (request instanceof LoopRequest.StoredChoice && machine.automatic() instanceof EarlierChoice it) {
            return CompletableFuture.completedFuture(it.stored());
        } else if (request instanceof LoopRequest.StopEarly) {
            process.fields.put("stop", true);
        }
        boolean givesStart = request instanceof LoopRequest.Start && machine.hasStart();
        return CompletableFuture.completedFuture(givesStart ? machine.runStart().encoded() : null);
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public DealChannel hands() {
        DealChannel deals = process.deals();
        return deals == null ? null : deals.waking(this::wake);
    }

    @Override
    public Note.Status status() {
        return published.status(machine.machineName());
    }

    @Override
    public SiteNote site() {
        return published.site;
    }

    @Override
    public String refusal() {
        // The refusal of a worker that returns must not end the run.
        return script.isRestarted ? null : script.errors.refusal();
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
        return unreported
                .getAndSet(TimeSpent.NONE)
                .plus(new TimeSpent(0, 0, 0, 0, PublishedState.figures(position(), true)))
                .plus(TimeSpent.of(TimeSpent.Figure.MEMORY, ResidentMemory.bytes()));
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
        published.checkpoints.pin(board.pin());
        published.checkpoints.follow(board.jumps());
        if (machine.automatic() instanceof SettingsSchedule schedule) {
            schedule.follow(board.decision());
        }
        if (board.effectiveWorkers() > 0) {
            effectiveWorkers = board.effectiveWorkers();
            process.fields.put("effective", effectiveWorkers);
        }
    }

    @Override
    public void onReachable(int workers) {
        // For scale_lr, workers that take equally many steps all count fully.
        process.fields.put("effective", Double.isNaN(effectiveWorkers) ? workers : effectiveWorkers);
        process.fields.put("reachable", workers);
    }

    @Override
    public void onTick(long nanos) {
        process.fields.put("spoil", settings.spoiling().applyAsDouble(nanos));
    }

    @Override
    public boolean hasTrained() {
        return models.round() != null;
    }

    @Override
    public boolean isLeaving() {
        return leaving && !left.isDone();
    }

    @Override
    public void onLeft() {
        left.complete(null);
    }

    @Override
    public void saveLastState(long rounds) {
        hasLastState = true;
        process.saveState(rounds);
    }

    @Override
    public CompletableFuture<Boolean> takeFinalModel(Ranges replica) {
        isEnding = true;
        return machine.start(worker).thenCompose(started -> models.takeFinal(replica));
    }

    @Override
    public CompletableFuture<ScriptExit> end(long rounds) {
        if (settings.checkpointsAtEnd() && !hasLastState) {
            process.saveState(null);
        }
        return models.release(rounds)
                .handle((done, e) -> e == null ? "" : e.getCause().getMessage())
                .thenCompose(this::abort);
    }

    @Override
    public CompletableFuture<ScriptExit> abort(String error) {
        isEnding = true;
        return stop.close().thenRunAsync(process::close, LoopProcesses.THREADS).thenApply(closed -> {
            output.forward(true);
            ScriptExit exit = script.errors.toExit();
            return exit.error().isEmpty() ? new ScriptExit(exit.code(), error) : exit;
        });
    }

    @Override
    public CompletableFuture<Report.ModelFile> export(LoopRequest.Export request, Ranges replica) {
        CompletableFuture<Report.ModelFile> ofStop = stopModel.getAndSet(null);
        if (ofStop != null && request.rounds() == 0) {
            return ofStop;
        }
        // A downlink may have overwritten the last round's model, and a stopped worker has no next round.
        Ranges kept = replica == null && stop.keptRound() > request.after() ? node.keptModel() : null;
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

    /** Forwards the script's output, notices and hands to the hub. Without a node, only logs the warnings. */
    void forward() {
        output.forward(false);
        DealChannel deals = hands();
        if (!published.notices.isEmpty() || deals != null && deals.isDue()) {
            wake();
        }
        while (peers.node().isEmpty() && hasTrained() && !published.notices.isEmpty()) {
            if (published.notices.poll() instanceof RunEvent.Warning warning) {
                LOG.warn(warning.text());
            }
        }
    }

    private void wake() {
        peers.node().ifPresent(RemoteCalls::wake);
    }
}
