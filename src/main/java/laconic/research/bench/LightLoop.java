package laconic.research.bench;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.Gradients;
import laconic.node.Report;
import laconic.node.event.MeasuredLinks;
import laconic.script.choice.Calibration;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.SettingsSchedule;
import laconic.script.choice.UplinkFactors;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import laconic.script.message.Board;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.message.ScriptExit;
import laconic.script.message.SiteNote;
import laconic.script.message.TimeSpent;
import laconic.script.worker.Loop;
import laconic.script.worker.Peers;

/**
 * Stands in for a script with {@code pace="own"}, and computes nothing. It draws four steps a second from the dealer, and reports random
 * numbers in each round. Once in a turn it gathers all workers' statuses, as a script does at a meeting. It never ends.
 */
final class LightLoop implements Loop, Loop.Hands, Gradients {

    private static final long STEP_NANOS = 250_000_000;

    private static final String STATUS = """
            {"round": %d, "step": %d, "pass": [0, 0], "restored": null, "missed": false, "since": %1$d, "leaves": false, "mark": 0}""";

    /** The beginning of a round. {@code steps} are this worker's so far, and {@code digest} is of a sample of the model. */
    record Mark(long steps, int digest) {}

    private static final int SAMPLE_STRIDE = 1009;

    private final MachinesJob job;
    private final int worker;
    private final EndpointHost host;
    private final Peers peers;
    private final SettingsSchedule settings;
    private final Hand hand = new Hand(1, Numbers.Lane.STEPS, Ledger.EMPTY);
    private final Map<Long, CompletableFuture<Mark>> marks = new ConcurrentHashMap<>();

    /** The steps until each report of the last turn. */
    private final Deque<Long> reportedSteps = new ArrayDeque<>(List.of(0L));

    private CompletableFuture<Void> report;
    private TimeSpent spent = TimeSpent.NONE;
    private long round;
    private long steps;
    private long reportedNanos;
    private long exchangeNanos;

    LightLoop(MachinesJob job, int worker, EndpointHost host, Supplier<MeasuredLinks> links) {
        this.job = job;
        this.worker = worker;
        this.host = host;
        peers = new Peers(job.machines, this, other -> other == worker ? this : null);
        settings = new SettingsSchedule(job.layout, job.dimension, UplinkFactors.NONE, true);
        settings.expectLinks(links);
        host.after(0, this::step);
    }

    /** Completes when this worker has the model of that round. Any thread may call this. */
    CompletableFuture<Mark> at(long wanted) {
        return marks.computeIfAbsent(wanted, absent -> new CompletableFuture<>());
    }

    private void step() {
        long number = hand.draw(0, Integer.MAX_VALUE);
        if (number >= 0) {
            hand.receive(number, host.nanos());
            steps++;
        }
        peers.node().ifPresent(RemoteCalls::wake);
        host.after(STEP_NANOS, this::step);
    }

    @Override
    public void begin(long next) {
        if (report != null) {
            report.complete(null);
        }
        report = null;
        round = next;
    }

    @Override
    public Oracle.Gradient gradient(Ranges x) {
        if (report == null) {
            open(x);
        }
        return report.isDone() ? job.update(worker, round) : null;
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        throw new UnsupportedOperationException("slices ask with ranges");
    }

    private void open(Ranges x) {
        int digest = IntStream.iterate(0, j -> j < x.length(), j -> j + SAMPLE_STRIDE)
                .reduce(0, (sum, j) -> 31 * sum + Float.hashCode(x.floats(j, j + 1)[0]));
        at(round).complete(new Mark(steps, digest));
        exchangeNanos = host.nanos() - reportedNanos;
        if (reportedSteps.size() >= MachinesJob.FRAGMENTS) {
            hand.onMerged(reportedSteps.remove());
        }
        CompletableFuture<Void> own = new CompletableFuture<>();
        report = own;
        CompletableFuture<byte[]> met = round % MachinesJob.FRAGMENTS == 1
                ? peers.first(new LoopRequest.Gather(new LoopRequest.Value("waiting", round), true))
                : completedFuture(null);
        long due = reportedNanos + job.roundNanos(round);
        met.thenRun(() -> host.after(due - host.nanos(), () -> endRound(own)));
    }

    /** The last turn waits for steps, which show that the dealer has survived the loss. */
    private void endRound(CompletableFuture<Void> own) {
        if (!own.isDone()
                && round >= job.lastRound() - MachinesJob.FRAGMENTS
                && steps == at(round).join().steps()) {
            host.after(STEP_NANOS, () -> endRound(own));
        } else if (own.complete(null)) {
            onReported();
        }
    }

    private void onReported() {
        int taken = (int) (steps - reportedSteps.getLast());
        double seconds = (host.nanos() - reportedNanos) / 1e9;
        settings.onRound(worker, new RoundSettings.Times(round, taken, seconds, 0, exchangeNanos / 1e9));
        Map<TimeSpent.Figure, Double> figures =
                Map.of(TimeSpent.Figure.STEPS, (double) taken, TimeSpent.Figure.TURNS, 1.0 / MachinesJob.FRAGMENTS);
        spent = spent.plus(new TimeSpent(1, seconds, 0, exchangeNanos / 1e9, figures));
        reportedSteps.add(steps);
        reportedNanos = host.nanos();
    }

    @Override
    public void whenDone(Runnable callback) {
        report.thenRun(callback);
    }

    @Override
    public void onBoards(Map<Integer, Hand.Board> boards) {
        boards.values().forEach(hand::onBoard);
    }

    @Override
    public TimeSpent takeTimeSpent() {
        TimeSpent taken = spent;
        spent = TimeSpent.NONE;
        return taken;
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public CompletableFuture<?> answer(LoopRequest.ToScript<?> request) {
        return completedFuture(STATUS.formatted(round, steps).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Loop.Hands hands() {
        return this;
    }

    @Override
    public Map<Integer, Hand.Note> takeNotes() {
        return hand.isDue(host.nanos()) ? Map.of(0, hand.note(host.nanos())) : Map.of();
    }

    @Override
    public boolean isUrgent() {
        return hand.isUrgent();
    }

    @Override
    public boolean isReported() {
        return hand.isReported();
    }

    @Override
    public Calibration.Timings takeTimings() {
        return settings.take(worker);
    }

    @Override
    public Note.Status status() {
        return Note.Status.NONE;
    }

    @Override
    public SiteNote site() {
        return null;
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
    public void onBoard(Board board) {}

    @Override
    public boolean hasTrained() {
        return true;
    }

    @Override
    public boolean isLeaving() {
        return false;
    }

    @Override
    public void onLeft() {}

    @Override
    public CompletableFuture<LoopRequest.Stopped> checkpointAll(boolean mayRefuse) {
        return completedFuture(null);
    }

    @Override
    public void saveLastState(long rounds) {}

    @Override
    public CompletableFuture<Boolean> takeFinalModel(Ranges replica) {
        return completedFuture(false);
    }

    @Override
    public CompletableFuture<ScriptExit> end(long rounds) {
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<ScriptExit> abort(String error) {
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Report.ModelFile> export(LoopRequest.Export request, Ranges replica) {
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Report.ModelFile> healthyModel() {
        return completedFuture(null);
    }
}
