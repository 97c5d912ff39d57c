package laconic.simulator.job;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.compress.Payload;
import laconic.compress.coding.Chunks;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.Oracle;
import laconic.node.DeclinedException;
import laconic.node.Gradients;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.event.Tally;
import laconic.node.event.Wording;
import laconic.script.choice.Calibration;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.SettingsSchedule;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import laconic.script.message.Board;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.ScriptExit;
import laconic.script.message.SiteNote;
import laconic.script.message.TimeSpent;
import laconic.script.worker.CommonCheckpoint;
import laconic.script.worker.Loop;
import laconic.script.worker.LoopCheckpoints;
import laconic.script.worker.Peers;
import laconic.script.worker.Restart;

/**
 * Stands in for a script with {@code pace="own"}: two loops over {@code run.steps}, with a meeting after each. Step k adds 1 to a coordinate
 * of its own, so the model counts how often each step has reached it. Unlike a real script, the stand-in knows exactly which steps are unsent.
 *
 * <p>With equal steps every worker takes every step, and a new process begins at the step that the run has reached.
 */
final class StandInLoop implements Loop, Loop.Hands, Gradients {

    /** Wakes the node after its script has run. */
    static final Timer TIMER = new Timer(Timer.Cause.CALL, -1);

    /** The script's state beside the model's checkpoint. */
    record Saved(long round, Ledger ledger) {}

    final SettingsSchedule settings;
    final LoopCheckpoints checkpoints = new LoopCheckpoints();
    final int worker;
    long now;
    long busyUntil;

    /** With equal steps, the next one. */
    long position;

    long round = -1;
    boolean isDeparting;
    boolean isGone;
    boolean hasExited;

    /** Whether a hub has told the script to end. */
    boolean isEnding;

    /** The next step spoils the weights, so the script takes back what it has not reported. */
    boolean spoilsNextStep;

    /** The steps of all hands that the dealer has sent. */
    long dealt;

    boolean owesLastState;
    long metInRound = -1;
    double[] atMeeting;
    double[] finalModel;
    long lastState = -1;
    long lastStep = -1;

    /** Completes when a killed script is there again. */
    CompletableFuture<Void> loaded = completedFuture(null);

    private final Restart restart = new Restart();
    private final Scripts scripts;
    private final Supplier<Saved> stateFile;
    private final Consumer<Saved> saveState;
    private final Peers peers;
    private final RoundChecks checks;
    private final UnsentSteps unsent;
    private final Meetings meetings = new Meetings();
    private CompletableFuture<double[]> report;
    private CompletableFuture<byte[]> gathered;
    private CompletableFuture<Void> reported = completedFuture(null);
    private CompletableFuture<Boolean> meanRequest = completedFuture(null);
    private long process;
    private Hand hand;
    private Ranges model;
    private long asked;
    private long merged;
    private Ledger ledgerAtMerge = Ledger.EMPTY;
    private long reportedAt;
    private int taken;
    private int reportedSteps;
    private boolean isLingering;
    private boolean saves;
    private boolean hasStride;

    /** Whether this process has come while the others trained. As in {@code recovery.py}, its saved state then does not count. */
    private boolean isPrepared;

    /** @param stateFile gives null before the first checkpoint */
    StandInLoop(Scripts scripts, int worker, long process, Supplier<Saved> stateFile, Consumer<Saved> saveState) {
        this.stateFile = stateFile;
        this.saveState = saveState;
        unsent = new UnsentSteps(scripts.dimension);
        this.scripts = scripts;
        this.worker = worker;
        this.process = process;
        settings = scripts.settings();
        settings.expectLinks(() -> scripts.links);
        checks = new RoundChecks(scripts, settings);
        peers = new Peers(scripts.n, this, other -> other == worker ? this : null);
    }

    /** Does what the script does at this time. */
    void proceed() {
        if (restart.isLoading()) {
            load();
        }
        if (hand == null || hasExited || now < busyUntil || gathered != null && !gathered.isDone()) {
            return;
        }
        if (gathered != null) {
            meet(gathered.join());
        }
        if (!meanRequest.isDone()) {
            return;
        }
        boolean isIdle = meetings.isWaiting() || isDeparting || meetings.areOver() || !step();
        tellSite();
        if (isDeparting || meetings.isWaiting() && meetings.reached() == Meetings.COUNT) {
            hand.leave();
        }
        if (report != null && !report.isDone() && (isIdle || taken >= settings.steps(round))) {
            meetings.publish(round, unsent.isEmpty(), isDeparting);
            reportedAt = now;
            reportedSteps = taken;
            taken = 0;
            report.complete(
                    scripts.graph == null
                            ? checks.onReport(round, model, unsent.steps(), unsent.update())
                            : unsent.update());
        }
    }

    /** The script dies with its unsent steps, and its new process needs so long to load. */
    void kill(long loadNanos) {
        restart.begin();
        loaded = new CompletableFuture<>();
        busyUntil = now + loadNanos;
        unsent.clear();
        merged = 0;
        taken = 0;
        isLingering = false;
        hasStride = false;
        hand = new Hand(++process, Numbers.Lane.STEPS, ledgerAtMerge);
    }

    private void load() {
        if (now >= busyUntil) {
            position = scripts.reachedStep();
            restart.end();
            loaded.complete(null);
        } else if (report != null && restart.isExcused().getNow(false)) {
            report.complete(unsent.update());
        }
    }

    private long draw(long limit) {
        long number = isLingering ? Hand.OVER : hand.draw(0, limit, scripts.linger);
        if (number != Hand.OVER || !scripts.linger) {
            return number;
        }
        number = hand.linger(0, limit, true, now);
        isLingering = number == Hand.WAIT;
        return number >= 0 ? hand.draw(0, limit, true) : number;
    }

    private void tellSite() {
        if (scripts.sites != null) {
            boolean hasFinished = meetings.reached() == Meetings.COUNT;
            hand.onSite(new Hand.Site(
                    scripts.sites.shares(worker), meetings.isWaiting(), hasFinished ? scripts.steps : -1));
        }
    }

    private boolean step() {
        long limit = (meetings.passed() + 1L) * scripts.steps / Meetings.COUNT;
        long number = scripts.hasEqualSteps ? drawEqual(limit) : draw(limit);
        if (number == Hand.OVER) {
            meetings.arrive();
            hand.onEnded(limit, limit);
        } else if (number != Hand.WAIT) {
            hand.receive(number, now);
            lastStep = number;
            position++;
            unsent.add(number);
            if (scripts.sites != null) {
                scripts.sites.onStep(worker, number);
            }
            taken++;
            busyUntil = now + scripts.stepNanos[worker];
            if (spoilsNextStep) {
                undoSteps();
            }
        }
        return number >= 0;
    }

    private void undoSteps() {
        spoilsNextStep = false;
        hand.undo(taken);
        for (; taken > 0; taken--) {
            unsent.undoLast();
        }
    }

    KeptAtStop keptAtStop() {
        return new KeptAtStop.Written(ledgerAtMerge.settled());
    }

    private long drawEqual(long limit) {
        long steps = Math.max(settings.steps(round), reportedSteps);
        Hand.Stride stride = new Hand.Stride("", round, steps, settings.fragments(round), true);
        hasStride |= position < limit;
        return position >= limit ? Hand.OVER : hand.draw(position, stride);
    }

    private void meet(byte[] list) {
        gathered = null;
        if (meetings.pass(list, round) && meetings.passed() == 1) {
            metInRound = round;
            atMeeting = model.whole().clone();
            if (scripts.graph != null) {
                meanRequest = peers.node().orElseThrow().call(scripts.n, new LoopRequest.WantMean(round + 1));
            }
        }
    }

    void saveState(long of) {
        saveState.accept(new Saved(of, SiteChecks.saved(ledgerAtMerge)));
    }

    /** A round begins. */
    private void open(Ranges x) {
        if (hand == null) {
            Saved saved = stateFile.get();
            boolean isCurrent = saved != null && saved.round == asked && !isPrepared;
            hand = new Hand(process, Numbers.Lane.STEPS, isCurrent ? saved.ledger : Ledger.EMPTY);
            position = asked == 0 ? 0 : scripts.reachedStep();
            tellSite();
        } else if (!restart.isLoading()) {
            double trained = reportedSteps * scripts.stepNanos[worker] / 1e9;
            settings.onRound(
                    worker, new RoundSettings.Times(round, reportedSteps, trained, 0, (now - reportedAt) / 1e9));
        }
        round = asked;
        model = x;
        if (scripts.graph != null && meetings.passed() == 1 && round == metInRound + 1) {
            atMeeting = x.whole().clone();
        }
        report = new CompletableFuture<>();
        checks.onRequest(round, x, unsent::contains);
        scripts.fragments.computeIfAbsent(round, absent -> new HashSet<>()).add(settings.fragments(round));
        while (unsent.removeOldestIfSent()) {
            hand.onMerged(++merged);
        }
        ledgerAtMerge = hand.board().ledger();
        if (saves) {
            saves = false;
            scripts.checkpoints.put(round, x.whole().clone());
            saveState(round);
            checkpoints.onKept(new LoopCheckpoints.Kept(round, ledgerAtMerge.settled()));
        }
        boolean hasArrived = !isDeparting && meetings.hasPublishedArrival();
        gathered =
                hasArrived ? peers.first(new LoopRequest.Gather(new LoopRequest.Value("waiting", round), true)) : null;
    }

    @Override
    public void begin(long next) {
        CompletableFuture<double[]> dropped = report;
        asked = next;
        report = null;
        if (dropped != null) {
            dropped.complete(null);
        }
    }

    @Override
    public boolean prepareReturn(long present) {
        isPrepared = true;
        return true;
    }

    @Override
    public List<ModelSpan> serve(boolean thisRound, boolean nextRound) {
        return checks.serve(asked, thisRound, nextRound);
    }

    @Override
    public Oracle.Gradient gradient(Ranges x) {
        if (meetings.areOver() && !isDeparting) {
            throw new DeclinedException(Report.Outcome.STOPPED, Wording.LOOP_OVER);
        }
        if (report == null) {
            open(x);
        }
        return report.isDone() ? Oracle.Gradient.of(report.join()) : null;
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        Oracle.Gradient gradient = gradient(Ranges.of(x));
        if (gradient != null) {
            gradient.read(0, into);
        }
        return gradient != null;
    }

    @Override
    public void whenDone(Runnable callback) {
        report.thenRun(callback);
    }

    @Override
    public void beforeChange(long first, StateVector x, Span span, Payload counted) {
        int offset = (int) first;
        if (counted != null) {
            double[] sent = new double[x.length()];
            counted.addTo(sent, 1);
            for (int j = 0; j < sent.length; j++) {
                unsent.onCounted(offset + j, sent[j]);
                scripts.sentIn[offset + j] = sent[j] == 0 ? scripts.sentIn[offset + j] : round;
            }
        }
    }

    /** A peer takes the whole fragment into its own model. */
    @Override
    public void settle(boolean counted) {
        if (scripts.graph != null && counted) {
            Span sent = scripts.gossipFragments(settings).spans(round).get(0).within(ModelSpan.all(scripts.dimension));
            for (int j = sent.from(); j < sent.to(); j++) {
                unsent.onTaken(j, report.join()[j]);
            }
        }
    }

    @Override
    public boolean wantsCheckpoint(long next) {
        return checkpoints.isWanted(next);
    }

    @Override
    public boolean isCheckpointPinned() {
        return checkpoints.isPinned();
    }

    @Override
    public boolean skipsCheckpoint(long next) {
        return scripts.sites != null && checkpoints.isPostponed(next) || checkpoints.isPinned() || restart.isLoading();
    }

    @Override
    public void checkpointed() {
        saves = true;
    }

    @Override
    public void onCheckpointFailed(String error) {
        checkpoints.onFailure(Long.MAX_VALUE, error);
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public CompletableFuture<?> answer(LoopRequest.ToScript<?> request) {
        long status = request instanceof LoopRequest.Value value ? meetings.status(value.round()) : meetings.status();
        return request instanceof LoopRequest.Checkpoint it
                ? checkpoints.answer(it.round(), "worker " + worker + ": ")
                : completedFuture(Long.toString(status).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Hands hands() {
        return hand == null || hasExited || restart.isLoading() ? null : this;
    }

    @Override
    public Map<Integer, Hand.Note> takeNotes() {
        if (scripts.hasEqualSteps && !hasStride) {
            return Map.of();
        }
        return hand.isDue(now) ? Map.of(scripts.hasEqualSteps ? Numbers.EQUAL_LANE : 0, hand.note(now)) : Map.of();
    }

    @Override
    public boolean isUrgent() {
        return hand.isUrgent();
    }

    @Override
    public void onBoards(Map<Integer, Hand.Board> boards) {
        scripts.boards++;
        dealt += boards.values().stream()
                .filter(Objects::nonNull)
                .mapToInt(each -> each.held().size())
                .sum();
        boards.values().forEach(hand::onBoard);
        if (hand.isReported()) {
            reported.complete(null);
        }
    }

    @Override
    public boolean isReported() {
        return hand.isReported();
    }

    @Override
    public Note.Status status() {
        Tally tally = finalModel != null ? new Tally(scripts.steps, scripts.steps, 0, 1, false) : null;
        return new Note.Status(checkpoints.newest().round(), 0, null, tally, null, restart.isLoading());
    }

    @Override
    public SiteNote site() {
        return scripts.sites == null || hand == null ? null : scripts.sites.note(worker);
    }

    @Override
    public String refusal() {
        return null;
    }

    @Override
    public Report.Script takeReport() {
        return null;
    }

    @Override
    public Calibration.Timings takeTimings() {
        return settings.take(worker);
    }

    @Override
    public TimeSpent takeTimeSpent() {
        return TimeSpent.NONE;
    }

    @Override
    public void onBoard(Board board) {
        restart.follow(board.isExcused());
        checkpoints.pin(board.pin());
        settings.follow(board.decision());
    }

    @Override
    public boolean hasTrained() {
        return hand != null;
    }

    @Override
    public boolean isLeaving() {
        return isDeparting && !isGone && (hand == null || meetings.hasPublishedEnd());
    }

    @Override
    public void onLeft() {
        isGone = true;
    }

    @Override
    public CompletableFuture<LoopRequest.Stopped> checkpointAll(boolean mayRefuse) {
        if (!hasTrained()) {
            return completedFuture(null);
        }
        scripts.wantedCheckpoint = round + 2;
        return peers.all(new LoopRequest.Checkpoint(scripts.wantedCheckpoint, mayRefuse))
                .thenApply(answers -> new LoopRequest.Stopped(new CommonCheckpoint(scripts.sites != null)
                        .of(answers.stream().filter(Objects::nonNull).toList())
                        .orElse(null)));
    }

    @Override
    public void saveLastState(long rounds) {
        lastState = rounds;
        // A real script has waited for the dealer to settle the last steps. Those of a lost worker stay unsettled.
        Ledger known = SiteChecks.saved(hand.board().ledger());
        if (scripts.sites == null && scripts.graph == null && lacksStepFrom(known.settled())) {
            saveState.accept(new Saved(rounds, known));
            return;
        }
        long trained = known.trained() + Math.max(0, scripts.steps - known.settled());
        saveState.accept(new Saved(rounds, new Ledger(scripts.steps, trained, 0, known.sites())));
    }

    private boolean lacksStepFrom(long first) {
        return Scripts.stepsWith(model.whole(), scripts.steps, times -> times < 1)
                .anyMatch(step -> step >= first);
    }

    @Override
    public CompletableFuture<Boolean> takeFinalModel(Ranges replica) {
        isEnding = true;
        owesLastState = hasTrained();
        finalModel = replica == null ? null : replica.whole().clone();
        return replica != null || scripts.graph == null
                ? completedFuture(replica != null)
                : peers.first(0, this::fetchFinalModel).thenApply(Objects::nonNull);
    }

    /** Null if that peer has none. */
    private CompletableFuture<double[]> fetchFinalModel(int peer) {
        ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * scripts.dimension).order(ByteOrder.LITTLE_ENDIAN);
        return peers.node()
                .orElseThrow()
                .call(peer, new LoopRequest.FinalModel(false), bytes::put)
                .thenApply(whole -> {
                    finalModel = whole == null
                            ? null
                            : IntStream.range(0, scripts.dimension)
                                    .mapToDouble(j -> bytes.getFloat(Float.BYTES * j))
                                    .toArray();
                    return finalModel;
                });
    }

    /** As a real script, it exits when the dealer has counted its last steps. */
    @Override
    public CompletableFuture<ScriptExit> end(long rounds) {
        reported = hand == null || hand.isReported() ? completedFuture(null) : new CompletableFuture<>();
        return CompletableFuture.allOf(reported, loaded).thenCompose(done -> abort(""));
    }

    @Override
    public CompletableFuture<ScriptExit> abort(String error) {
        isEnding = true;
        hasExited = true;
        return completedFuture(new ScriptExit(0, error));
    }

    @Override
    public CompletableFuture<Report.ModelFile> export(LoopRequest.Export request, Ranges replica) {
        Report.ModelFile file =
                round > 0 ? new Report.ModelFile(round, Chunks.of(List.of(JobNodes.file(model.whole())))) : null;
        return loaded.thenApply(done -> file);
    }

    @Override
    public CompletableFuture<Report.ModelFile> healthyModel() {
        return completedFuture(null);
    }
}
