package laconic.report.terminal;

import java.io.Console;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Stop;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import laconic.report.Units;
import laconic.report.metrics.StopProgress;

/**
 * Prints a run's progress: round, loss, gap, bits, speed and remaining time, or {@link LoopText} for training loops. On a terminal one line
 * is updated in place; elsewhere lines are printed periodically.
 */
public final class ProgressLine implements Consumer<Report> {

    private static final long TERMINAL_NANOS = 100_000_000L;
    private static final long READING_NANOS = 1_000_000_000L;
    private static final long PLAIN_LEAST_NANOS = 5_000_000_000L;
    private static final long PLAIN_MOST_NANOS = 60_000_000_000L;
    private static final double NANOS = 1e9;
    private static final double RECENT_SECONDS = 30;
    private static final double RECENT_SHARE = 0.02;
    /** Below this fraction of the run no remaining time is estimated. */
    private static final double LEAST_SHARE = 1e-3;

    /** The exchange waits if no round has ended in the time of so many usual windows. */
    private static final double LATE_WINDOWS = 2;

    static final String CLEAR = "\r\u001b[K";

    private final PrintWriter out;
    private final boolean terminal;
    private final Stop stop;
    private final StopProgress approach;
    private final String waitReason;
    private final boolean virtual;
    private final LongSupplier clock;
    /** When the first report arrived. Before that the run waits for members. */
    private long started;

    private long rowCame;
    /** Speed and remaining time are computed from this mark. {@link #newer} replaces it periodically. */
    private Mark from;

    private Mark newer;
    private long shown;
    private long closed;
    private long stalledRound = Long.MIN_VALUE;
    private long stalledSince;
    private Row row;
    private LoopProgress loops = LoopProgress.NONE;
    private LoopProgress reported = LoopProgress.NONE;

    /** By worker, the last line with a step. A repeated batch is a step, but leaves the step's number as it is. */
    private final Map<Integer, LoopProgress.Line> stepped = new HashMap<>();

    private final Set<LoopProgress.Finding> printed = new HashSet<>();

    /** The workers that are set aside. Their last losses are those of their accidents. */
    private final Set<Integer> setAside = new TreeSet<>();

    /** Those of them that have had an accident since the last progress. Their steps are failed trials. */
    private final Set<Integer> failed = new HashSet<>();

    private final Set<Integer> evaluating = new HashSet<>();

    /** The loops' progress of the last line. A permanent line is not printed twice. */
    private LoopProgress shownLoops = LoopProgress.NONE;

    /** Of a trainer's newest evaluation. A worker's own figure may be of a much earlier one. */
    private double validationLoss = Double.NaN;

    private WorkerNames names = WorkerNames.NONE;
    private List<String> awaited = List.of();
    private String nodeName = "worker";
    private boolean onlyLoops;
    private boolean isReplay;
    private boolean line;
    private Report.Incident declined;
    private boolean declinePrinted;
    private boolean finished;

    /**
     * The progress line at one moment.
     *
     * @param standsStill whether no worker takes a step, or no exchange ends
     * @param awaited the sites or workers for which the others wait, as far as the hub names them
     */
    public record Reading(String text, boolean standsStill, List<String> awaited) {}

    /** Readers of the line do not wait for a terminal that blocks. Null before the first line. */
    private volatile Reading reading;

    private long read;

    /** A run's progress at one time. {@code done} is the completed fraction. */
    private record Mark(double seconds, long round, double done) {}

    /**
     * @param waitReason the end of the message about a waiting round; empty if there are no rounds
     * @param virtual whether the run uses virtual time
     */
    public ProgressLine(PrintWriter out, boolean terminal, Stop stop, String waitReason, boolean virtual) {
        this(out, terminal, stop, waitReason, virtual, System::nanoTime);
    }

    /** @param clock in nanoseconds */
    ProgressLine(PrintWriter out, boolean terminal, Stop stop, String waitReason, boolean virtual, LongSupplier clock) {
        this.clock = clock;
        this.waitReason = waitReason;
        this.virtual = virtual;
        this.out = out;
        this.terminal = terminal;
        this.stop = stop;
        approach = new StopProgress(stop);
    }

    /** A run with training loops prints no rounds before their first report. */
    public synchronized void expect(boolean loops, boolean peers) {
        onlyLoops = loops && !virtual;
        nodeName = peers ? "peer" : "worker";
    }

    /** Whether standard input and output are a terminal. */
    public static boolean onTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    @Override
    public synchronized void accept(Report report) {
        if (report instanceof Report.Script script && script.event() instanceof RunEvent.Replay replay) {
            isReplay = replay.isOn();
        }
        if (isReplay && (report instanceof Report.Script || report instanceof Report.Incident)) {
            return; // The run may go on from an earlier step, and with other numbers for its machines.
        }
        if (report instanceof Report.Script script) {
            if (script.event() instanceof RunEvent.Evaluates it) {
                evaluating.remove(script.worker());
                if (it.isOn()) {
                    evaluating.add(script.worker());
                }
            }
            names = script.event() instanceof WorkerNames now ? now : names;
            validationLoss = script.event() instanceof Validation now ? now.loss() : validationLoss;
            awaited = script.event() instanceof RunEvent.Awaited now ? now.names() : awaited;
            if (script.event() instanceof RunEvent.Accident it && it.isSetAside()) {
                setAside.add(script.worker());
                failed.add(script.worker());
            }
        }
        if (finished || report instanceof Report.Script && Report.Script.progressIn(report) == null) {
            return;
        }
        loops = loops.after(Report.Script.progressIn(report));
        if (report instanceof Report.Script) {
            reported = Report.Script.progressIn(report);
            reported.lines().stream()
                    .filter(each -> each.steps() > 0 && !failed.contains(each.worker()))
                    .forEach(each -> setAside.remove(each.worker()));
            loops = new LoopProgress(loops.lines().stream()
                    .filter(each -> !setAside.contains(each.worker()))
                    .toList());
            failed.clear();
            for (LoopProgress.Line each : reported.lines()) {
                LoopProgress.Line old = stepped.getOrDefault(each.worker(), each);
                boolean hasStepped = each.steps() > 0 || each.get(Field.STEP) != old.get(Field.STEP);
                stepped.put(each.worker(), hasStepped ? each : old);
            }
        }
        long now = clock.getAsLong();
        boolean first = started == 0;
        approach.accept(report);
        switch (report) {
            case Report.RoundClosed _ -> closed = now;
            case Report.Evaluated evaluated -> {
                first |= row == null;
                rowCame = now;
                row = evaluated.row();
            }
            case Report.Incident incident -> {
                declined = declined == null && incident.kind() == Report.Incident.Kind.DECLINED ? incident : declined;
                if (incident.isLoss()) {
                    evaluating.remove(incident.node());
                } else if (incident.kind() == Report.Incident.Kind.ASKED_AGAIN) {
                    onStalledRound(incident);
                }
                return;
            }
            case Report.Script _, Report.ModelFile _, Report.Checkpointed _, Report.Finished _ -> {}
        }
        if (first) {
            started = started == 0 ? now : started;
            from = mark(seconds(now));
            newer = from;
            shown = now;
        }
        boolean isDue = report instanceof Report.Script || now - read >= READING_NANOS;
        if (isDue && (!loops.lines().isEmpty() || !onlyLoops)) {
            read = now;
            reading = loops.lines().isEmpty()
                    ? new Reading(ofRounds(seconds(now)), false, List.of())
                    : readLoops(seconds(now));
        }
        boolean hasNews = !loops.lines().isEmpty() && (terminal || reported != shownLoops);
        boolean isTime = now - shown >= interval(now) || terminal && report instanceof Report.Script;
        if (isTime && (hasNews || !onlyLoops) && !WorkLine.isOnScreen()) {
            shown = now;
            shownLoops = reported;
            show(seconds(now));
        }
    }

    /** Uses the run's own clock, so that a run that is followed later shows its true speed. */
    private double seconds(long now) {
        return virtual || row == null ? (now - started) / NANOS : row.get(Column.TIME_S) + (now - rowCame) / NANOS;
    }

    /** Prints that a round is stalled, unless another line was printed recently. The longer the wait, the rarer the lines. */
    private void onStalledRound(Report.Incident incident) {
        long now = clock.getAsLong();
        stalledSince = incident.round() == stalledRound ? stalledSince : now;
        stalledRound = incident.round();
        if (now - Math.max(shown, closed) >= Math.max(PLAIN_LEAST_NANOS, shown - stalledSince)) {
            shown = now;
            out.println((line ? CLEAR : "") + "round " + (incident.round() + 1) + " waits: "
                    + names.in(incident.detail()) + waitReason);
            out.flush();
        }
    }

    /** The interval between permanent lines grows with the run's duration. */
    private long interval(long now) {
        return terminal ? TERMINAL_NANOS : plainInterval(now - started);
    }

    static long plainInterval(long runNanos) {
        return Math.min(PLAIN_MOST_NANOS, Math.max(PLAIN_LEAST_NANOS, runNanos / 10));
    }

    /** Empty before the run's first progress. */
    public Optional<Reading> reading() {
        return Optional.ofNullable(reading);
    }

    private void show(double seconds) {
        if (declined != null && !declinePrinted) {
            declinePrinted = true;
            out.println((line ? CLEAR : "") + names.in(nodeName + " " + declined.node()) + " had no answer in round "
                    + declined.round() + ": " + declined.detail() + "; log.txt has all such cases");
        }
        String text = loops.lines().isEmpty() ? ofRounds(seconds) : ofLoops(seconds);
        out.print(terminal ? CLEAR + text : text + System.lineSeparator());
        line = terminal;
        out.flush();
    }

    String ofLoops(double seconds) {
        Map<LoopProgress.Finding, String> news = loops.current().findings();
        news.keySet().removeIf(finding -> !printed.add(finding));
        LoopText.few(List.copyOf(news.values())).forEach(text -> out.println((line ? CLEAR : "") + names.in(text)));
        return readLoops(seconds).text;
    }

    private Reading readLoops(double seconds) {
        LoopProgress now = loops.current();
        double ofAll =
                reported.lines().stream().mapToDouble(this::stillSeconds).min().orElse(0);
        Map<Integer, Double> stillFor = reported.lines().stream()
                .filter(each -> !setAside.contains(each.worker()) && each.isStillAfter(stillSeconds(each) - ofAll))
                .collect(Collectors.toMap(LoopProgress.Line::worker, this::stillSeconds, Math::max, TreeMap::new));
        String aside = setAside.stream()
                .map(each -> "  worker " + each + " is set aside")
                .collect(Collectors.joining());
        String still = names.in(LoopText.still(stillFor, evaluating) + aside);
        List<String> parts = LoopText.position(reported, now, evaluatedLoss());
        if (reported.lines().stream().allMatch(each -> each.isStillAfter(ofAll))) {
            String pause = evaluating.isEmpty() ? "no step for " : "evaluation for ";
            parts.add(reported.position(Field.DONE) >= 1 ? "last exchange or evaluation for " : pause);
            String whom = awaited.isEmpty() ? "" : names.in(", waiting for " + LoopText.listed(awaited));
            return new Reading(String.join("  ", parts) + Units.seconds(ofAll) + whom + still, true, awaited);
        }
        if (now.isDealt() && reported.max(Field.STEP) > now.max(Field.STEP) && isRoundLate()) {
            // Losses and speeds come with the exchanges.
            return new Reading(parts.get(0) + "  the exchange waits" + still, true, awaited);
        }
        parts.addAll(LoopText.speeds(now, now.shares(), names));
        double left = DoubleStream.of(
                        loops.secondsLeft(), approach.nearest(seconds).left(seconds))
                .filter(Double::isFinite)
                .min()
                .orElse(Double.NaN);
        String eta = Double.isNaN(left) ? "" : "  ETA " + Units.seconds(left);
        return new Reading(String.join("  ", parts) + eta + still, false, List.of());
    }

    private double evaluatedLoss() {
        double ofRow = row == null || row.round() == 0 ? Double.NaN : Row.evaluatedLoss(row);
        return Double.isNaN(ofRow) ? validationLoss : ofRow;
    }

    /** A window has only whole rounds. So a round that is longer than the time between two reports has a window of its own length. */
    private boolean isRoundLate() {
        double sinceLastRound = reported.max(Field.TIME_S) - loops.max(Field.TIME_S);
        return reported.sum(Field.WINDOW_S) == 0 && sinceLastRound >= LATE_WINDOWS * loops.median(Field.WINDOW_S);
    }

    private double stillSeconds(LoopProgress.Line worker) {
        return worker.get(Field.TIME_S) - stepped.get(worker.worker()).get(Field.TIME_S);
    }

    private String ofRounds(double seconds) {
        long round = approach.round();
        StringBuilder text = new StringBuilder("round ").append(round);
        if (stop.rounds() < Stop.DEFAULT_ROUND_LIMIT) {
            text.append('/').append(stop.rounds());
        }
        if (row != null && !Double.isNaN(row.loss())) {
            text.append(String.format(Locale.ROOT, "  loss %.6g", row.loss()));
            if (!Double.isNaN(row.gap())) {
                text.append(String.format(Locale.ROOT, "  gap %.2e", row.gap()));
            }
            if (round > row.round() + 1) {
                text.append(" (round ").append(row.round()).append(')');
            }
        }
        text.append("  ").append(Units.bits(approach.bits()));
        Mark current = mark(seconds);
        double passed = seconds - from.seconds;
        double rate = (round - from.round) / passed;
        text.append(String.format(Locale.ROOT, rate < 10 ? "  %.2g rounds/s" : "  %.0f rounds/s", rate));
        if (current.done - from.done >= LEAST_SHARE) {
            text.append("  ETA ").append(Units.seconds(passed * (1 - current.done) / (current.done - from.done)));
        }
        if (seconds - newer.seconds >= RECENT_SECONDS && current.done - newer.done >= RECENT_SHARE) {
            from = newer;
            newer = current;
        }
        return text.toString();
    }

    private Mark mark(double seconds) {
        return new Mark(seconds, approach.round(), approach.nearest(seconds).share());
    }

    public synchronized double seconds() {
        return started == 0 ? 0 : seconds(clock.getAsLong());
    }

    /** Clears the progress line to print something else. The line then reappears. */
    public synchronized void interrupt(Runnable print) {
        clear();
        print.run();
    }

    /** Removes the progress line permanently. */
    public synchronized void close() {
        finished = true;
        clear();
    }

    private void clear() {
        if (line || WorkLine.isOnScreen()) {
            line = false;
            out.print(CLEAR);
            out.flush();
        }
    }

    /** A printer of status messages. On a terminal a message replaces the progress line, which then reappears below. */
    public static Consumer<String> notices(boolean quiet, PrintWriter err) {
        return notice -> {
            if (!quiet) {
                err.println(onTerminal() ? CLEAR + notice : notice);
                err.flush();
            }
        };
    }
}
