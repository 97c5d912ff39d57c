package laconic.node.event;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Progress statistics of the workers' training loops (steps, losses, throughput, waiting times), with detection of slow workers and links.
 * {@code progress.csv} stores it.
 *
 * @param lines oldest first; a worker may have several
 */
public record LoopProgress(List<Line> lines) implements RunEvent {

    public static final LoopProgress NONE = new LoopProgress(List.of());

    public static final String HEADER =
            Arrays.stream(Field.values()).map(Field::key).collect(Collectors.joining(",", "", "\n"));

    private static final Pattern CELL = Pattern.compile("(-?[0-9]+(\\.[0-9]+)?)?");

    /** The lengths of lines. Those of earlier releases lack the last columns. */
    private static final List<Integer> COLUMNS = List.of(
            Field.WINDOW_S.ordinal() + 1,
            Field.ROUND_TRIP_S.ordinal() + 1,
            Field.STEP_SHARE.ordinal() + 1,
            Field.TURN_STEPS.ordinal() + 1,
            Field.values().length);

    /** The number of lines retained for each worker. */
    private static final int RECENT = 6;

    /** A worker's loss is the mean of at least so many steps. A run's last line may have only one. */
    private static final int LOSS_STEPS = 10;

    /** A worker is slow if its steps take this many times as long as the others'. */
    private static final double SLOW_STEP = 1.5;

    /** A link is slow if it is busy this many times as long as the others', and for at least {@link #BUSY} of the time. */
    private static final double SLOW_LINK = 3;

    private static final double BUSY = 0.15;

    /** How long a worker is measured before it or its link is called slow. The first steps of a process load libraries. */
    private static final double WARM_UP_SECONDS = 20;

    /** Loops stand still if they have made no step for so long, and for the time of so many steps. */
    private static final double STILL_SECONDS = 10;

    private static final double STILL_STEPS = 3;

    /** The columns in file order. Those up to {@link #VALIDATION_LOSS} are current values; the others cover the preceding window. */
    public enum Field {
        TIME_S,
        WORKER,
        STEP,
        EPOCH,
        DONE,
        VALIDATION_LOSS,
        TRAIN_LOSS,
        SAMPLES_PER_S,
        TOKENS_PER_S,
        STEP_S,
        TRAIN_SHARE,
        LINK_WAIT_SHARE,
        PEER_WAIT_SHARE,
        LINK_BUSY_SHARE,
        /** The length of the window; 0 in a line that repeats an earlier one. */
        WINDOW_S,
        /** The payloads that the worker has sent to other nodes. */
        SENT_MBIT_PER_S,
        /** The shortest of the hub's recent small calls to the worker. */
        ROUND_TRIP_S,
        /** The worker's share of all workers' steps. Only a run whose workers train at their own pace has it. */
        STEP_SHARE,
        /** The steps in which the worker has sent every parameter once, from the rounds that really happened. */
        TURN_STEPS,
        /** The part of {@link #SENT_MBIT_PER_S} that is the worker's own uplinks. */
        UPLINK_MBIT_PER_S,
        RECEIVED_MBIT_PER_S,
        /** The round of the worker's newest message. This and the following are current values. */
        ROUND,
        /** The bits for each entry of a fragment, as the automatic settings have chosen them. */
        ENTRY_BITS,
        /** The resident memory of the worker's JVM and its scripts. */
        MEMORY_BYTES,
        /** In gossip, the peers' distance from their mean, as a share of the distance that the mean has moved. */
        PEER_DISTANCE_SHARE;

        /** The name in the header, and in JSON. */
        public String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One worker's statistics; an unknown value is NaN. */
    public record Line(Map<Field, Double> values) {

        public Line() {
            this(new EnumMap<>(Field.class));
        }

        public double get(Field field) {
            return values.getOrDefault(field, Double.NaN);
        }

        public Line set(Field field, double value) {
            values.put(field, Double.isFinite(value) ? value : Double.NaN);
            return this;
        }

        public int worker() {
            return (int) get(Field.WORKER);
        }

        /** The steps that the worker has taken in the window. */
        public double steps() {
            double steps = get(Field.WINDOW_S) * get(Field.TRAIN_SHARE) / get(Field.STEP_S);
            return Double.isFinite(steps) ? steps : 0;
        }

        /** Whether a merged line is long enough to call its worker or its link slow. */
        public boolean isWarm() {
            return get(Field.WINDOW_S) >= WARM_UP_SECONDS;
        }

        /** Whether so many seconds without a step are a standstill. */
        public boolean isStillAfter(double seconds) {
            return seconds >= STILL_SECONDS && !(seconds < STILL_STEPS * get(Field.STEP_S));
        }

        public String text() {
            return Arrays.stream(Field.values()).map(this::cell).collect(Collectors.joining(",", "", "\n"));
        }

        private String cell(Field field) {
            double value = get(field);
            MathContext digits =
                    field.compareTo(Field.DONE) <= 0 || field == Field.ROUND ? new MathContext(9) : new MathContext(5);
            return Double.isNaN(value)
                    ? ""
                    : new BigDecimal(value, digits).stripTrailingZeros().toPlainString();
        }
    }

    /** Reads the file or a part of it. Skips the header, and a line that a crash has cut short. */
    public static LoopProgress parse(String text) {
        List<Line> lines = new ArrayList<>();
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        for (String[] cells : whole.lines().map(line -> line.split(",", -1)).toList()) {
            if (COLUMNS.contains(cells.length) && Arrays.stream(cells).allMatch(CELL.asMatchPredicate())) {
                Line line = new Line();
                for (Field field : Field.values()) {
                    String cell = field.ordinal() < cells.length ? cells[field.ordinal()] : "";
                    line.set(field, cell.isEmpty() ? Double.NaN : Double.parseDouble(cell));
                }
                lines.add(line);
            }
        }
        return new LoopProgress(lines);
    }

    @Override
    public String text() {
        return lines.stream().map(Line::text).collect(Collectors.joining());
    }

    /** Adds newer progress, and retains the recent lines of the workers in it. Null changes nothing. */
    public LoopProgress after(LoopProgress news) {
        if (news == null) {
            return this;
        }
        Map<Integer, List<Line>> before = byWorker();
        List<Line> recent = new ArrayList<>();
        for (Line line : news.lines) {
            List<Line> own = new ArrayList<>(before.getOrDefault(line.worker(), List.of()));
            if (own.isEmpty() || line.get(Field.WINDOW_S) > 0) {
                own.add(line);
            }
            recent.addAll(own.subList(Math.max(0, own.size() - RECENT), own.size()));
        }
        return new LoopProgress(recent);
    }

    public Map<Integer, List<Line>> byWorker() {
        return lines.stream().collect(Collectors.groupingBy(Line::worker, TreeMap::new, Collectors.toList()));
    }

    /** A figure of each report's lines, by the report's time; without unknown values. */
    public NavigableMap<Double, Double> overTime(ToDoubleFunction<LoopProgress> figure) {
        NavigableMap<Double, Double> values = new TreeMap<>();
        lines.stream()
                .collect(Collectors.groupingBy(line -> line.get(Field.TIME_S)))
                .forEach((time, report) -> values.put(time, figure.applyAsDouble(new LoopProgress(report))));
        values.values().removeIf(value -> value.isNaN());
        return values;
    }

    /** One line for each worker: its latest position and round trip, and its means over time. */
    public LoopProgress merged() {
        return new LoopProgress(
                byWorker().values().stream().map(LoopProgress::merged).toList());
    }

    /** As {@link #merged}, but a worker that stands still while others train has no loss, no speed and no steps. */
    public LoopProgress current() {
        LoopProgress now = merged();
        Map<Integer, Double> stepped = new TreeMap<>();
        lines.stream()
                .filter(line -> line.steps() > 0)
                .forEach(line -> stepped.put(line.worker(), line.get(Field.TIME_S)));
        double newest = stepped.values().stream().reduce(0.0, Math::max);
        for (Line line : now.lines) {
            if (isDealt() && line.isStillAfter(newest - stepped.getOrDefault(line.worker(), 0.0))) {
                line.values
                        .keySet()
                        .retainAll(List.of(Field.WORKER, Field.STEP, Field.ROUND_TRIP_S, Field.MEMORY_BYTES));
            }
        }
        return now;
    }

    /**
     * As {@link #current}, with the steps of the newest report. A script at its own pace trains on between two rounds, and {@link #after}
     * keeps only the lines of whole rounds. All that show a live run's step take it from here.
     */
    public LoopProgress at(LoopProgress newest) {
        LoopProgress now = current();
        Map<Integer, List<Line>> told = newest.byWorker();
        for (Line line : now.lines) {
            for (Line later : told.getOrDefault(line.worker(), List.of())) {
                List.of(Field.TIME_S, Field.STEP, Field.EPOCH).forEach(field -> line.set(field, later.get(field)));
            }
        }
        return now;
    }

    /** As {@link #current}, of the workers in the last report. The terminal and the report take a run's last loss from these lines. */
    public LoopProgress atEnd() {
        double end = max(Field.TIME_S);
        Set<Integer> present =
                where(line -> line.get(Field.TIME_S) == end).byWorker().keySet();
        return current().where(line -> present.contains(line.worker()));
    }

    /** Without the lines of absent workers, whose last step is not the run's. If no other worker has a line, all lines stay. */
    public LoopProgress without(List<Integer> absent) {
        LoopProgress present = where(line -> !absent.contains(line.worker()));
        return present.lines.isEmpty() ? this : present;
    }

    private LoopProgress where(Predicate<Line> kept) {
        return new LoopProgress(lines.stream().filter(kept).toList());
    }

    private static Line merged(List<Line> own) {
        Line all = new Line();
        for (Field field : Field.values()) {
            double sum = 0;
            double weights = 0;
            for (Line line :
                    own.stream().filter(each -> !Double.isNaN(each.get(field))).toList()) {
                double weight = Math.max(line.get(Field.WINDOW_S), Double.MIN_NORMAL);
                if (field == Field.STEP_S) { // weighted by the number of steps
                    weight *= line.get(Field.TRAIN_SHARE) / line.get(field);
                }
                if (field == Field.TURN_STEPS) { // weighted by the number of turns
                    weight = Math.max(line.steps() / line.get(field), Double.MIN_NORMAL);
                }
                sum += weight * line.get(field);
                weights += weight;
                boolean latest = field.compareTo(Field.TRAIN_LOSS) <= 0
                        || field == Field.ROUND_TRIP_S
                        || field.compareTo(Field.ROUND) >= 0;
                all.set(field, latest ? line.get(field) : sum / weights);
            }
        }
        double loss = recentLoss(own);
        return all.set(Field.WINDOW_S, new LoopProgress(own).sum(Field.WINDOW_S))
                .set(Field.TRAIN_LOSS, Double.isNaN(loss) ? all.get(Field.TRAIN_LOSS) : loss);
    }

    /** NaN if no line has both a loss and its steps. */
    private static double recentLoss(List<Line> own) {
        double sum = 0;
        long steps = 0;
        for (int k = own.size() - 1; k >= 0 && steps < LOSS_STEPS; k--) {
            Line line = own.get(k);
            if (!Double.isNaN(line.get(Field.TRAIN_LOSS))) {
                sum += Math.round(line.steps()) * line.get(Field.TRAIN_LOSS);
                steps += Math.round(line.steps());
            }
        }
        return sum / steps;
    }

    private DoubleStream known(Field field) {
        return lines.stream().mapToDouble(line -> line.get(field)).filter(value -> !Double.isNaN(value));
    }

    /** The mean of the known values; NaN if there is none. {@link #min}, {@link #max} and {@link #sum} also skip unknown values. */
    public double mean(Field field) {
        return known(field).average().orElse(Double.NaN);
    }

    /** The workers' mean training loss. Workers at their own pace, and so sites, weigh by their shares of the steps. */
    public double trainLoss() {
        LoopProgress weighed =
                where(line -> line.get(Field.STEP_SHARE) > 0 && !Double.isNaN(line.get(Field.TRAIN_LOSS)));
        double sum = weighed.lines.stream()
                .mapToDouble(line -> line.get(Field.STEP_SHARE) * line.get(Field.TRAIN_LOSS))
                .sum();
        return weighed.lines.isEmpty() ? mean(Field.TRAIN_LOSS) : sum / weighed.sum(Field.STEP_SHARE);
    }

    public double min(Field field) {
        return known(field).min().orElse(Double.NaN);
    }

    public double max(Field field) {
        return known(field).max().orElse(Double.NaN);
    }

    /** Of two middle values the larger. */
    public double median(Field field) {
        double[] values = known(field).sorted().toArray();
        return values.length == 0 ? Double.NaN : values[values.length / 2];
    }

    public double sum(Field field) {
        return known(field).reduce(Double::sum).orElse(Double.NaN);
    }

    /** Whether the workers train at their own pace. */
    public boolean isDealt() {
        return !Double.isNaN(sum(Field.STEP_SHARE));
    }

    /** By worker, its share of the steps of all lines; empty unless {@link #isDealt}. */
    public Map<Integer, Double> shares() {
        Map<Integer, Double> shares = new TreeMap<>();
        double all = lines.stream().mapToDouble(Line::steps).sum();
        if (isDealt() && all > 0) {
            lines.forEach(line -> shares.merge(line.worker(), line.steps() / all, Double::sum));
        }
        return shares;
    }

    /** The run's step or epoch: that of the worker that is furthest behind, or furthest ahead if nobody waits for the slowest. */
    public double position(Field field) {
        return isDealt() ? max(field) : min(field);
    }

    /** The run's turn in steps: that of the first worker with a known turn. A worker with a slow uplink has a longer one. */
    public double turn() {
        return known(Field.TURN_STEPS).findFirst().orElse(Double.NaN);
    }

    /** The estimated time until the run's {@link #position} is at its end; NaN if the script does not report its length. */
    public double secondsLeft() {
        int behind = isDealt() ? -1 : 1;
        // A worker that has just come, or has no position, has no pace. The next one in line then gives the time.
        return where(line -> line.get(Field.DONE) >= 0).byWorker().values().stream()
                .sorted(Comparator.comparingDouble(own -> behind * own.getLast().get(Field.DONE)))
                .map(LoopProgress::secondsLeft)
                .filter(Double::isFinite)
                .findFirst()
                .orElse(Double.NaN);
    }

    private static double secondsLeft(List<Line> own) {
        Line first = own.get(0);
        Line last = own.getLast();
        double pace =
                (last.get(Field.DONE) - first.get(Field.DONE)) / (last.get(Field.TIME_S) - first.get(Field.TIME_S));
        return pace > 0 ? Math.max(0, 1 - last.get(Field.DONE)) / pace : Double.NaN;
    }

    /** Whether the others wait for a worker, because its steps take much longer. This and the methods below need {@link #merged} lines. */
    public boolean isSlow(Line worker) {
        return !isDealt()
                && worker.isWarm()
                && worker.get(Field.STEP_S) > SLOW_STEP * medianOfOthers(worker, Field.STEP_S);
    }

    /** Whether a worker's link is busy much longer than the others'. */
    public boolean hasSlowLink(Line worker) {
        double busy = worker.get(Field.LINK_BUSY_SHARE);
        return worker.isWarm() && busy >= BUSY && busy > SLOW_LINK * medianOfOthers(worker, Field.LINK_BUSY_SHARE);
    }

    /** The other workers' median. Of two middle values the larger: a worker on the server's machine has next to no link time. */
    public double medianOfOthers(Line worker, Field field) {
        return where(line -> line != worker).median(field);
    }

    /** A slow worker, or its slow link. */
    public record Finding(int worker, boolean isOfLink) {}

    /** Each finding with its sentence. */
    public Map<Finding, String> findings() {
        Map<Finding, String> findings = new LinkedHashMap<>();
        for (Line line : lines) {
            if (isSlow(line)) {
                double times = line.get(Field.STEP_S) / medianOfOthers(line, Field.STEP_S);
                String words = "Worker %d is slow: its steps take %.1f times as long as the others'.";
                findings.put(
                        new Finding(line.worker(), false), String.format(Locale.ROOT, words, line.worker(), times));
            }
            if (hasSlowLink(line)) {
                long own = Math.round(100 * line.get(Field.LINK_BUSY_SHARE));
                long others = Math.round(100 * medianOfOthers(line, Field.LINK_BUSY_SHARE));
                String words =
                        "The link of worker %s is slow: it is busy for %s %% of the time, and the others for %s %%.";
                findings.put(new Finding(line.worker(), true), words.formatted(line.worker(), own, others));
            }
        }
        return findings;
    }
}
