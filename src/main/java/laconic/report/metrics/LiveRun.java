package laconic.report.metrics;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Count;
import laconic.node.event.Gpus;
import laconic.node.event.Limit;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;

/**
 * Collects the newest run's state for the live web page: downsampled curves, latest values, participants and recent events. Its size is
 * bounded, however long the run. Thread-safe.
 */
public final class LiveRun implements Consumer<Report> {

    private static final int POINTS_MAX = 400;
    private static final int EVENTS_MAX = 40;
    private static final int EVENTS_MERGED = 5;
    private static final int DETAIL_MAX = 200;
    /** The shortest interval over which the current pace is measured. */
    private static final double PACE_SECONDS = 5;

    private static final double NANOS = 1e9;
    private static final List<Column> CURVES =
            List.of(Column.ROUND, Column.TIME_S, Column.LOSS, Column.GAP, Column.CONSENSUS_DISTANCE, Column.ACCURACY);

    private final LongSupplier nanos;
    private final List<Row> points = new ArrayList<>();
    private final ArrayDeque<Map<String, Object>> events = new ArrayDeque<>();
    private final BitSet lost = new BitSet();
    /** The newest ones. The Helm chart's supervisor repeats them in its log. */
    private final Set<String> warnings = new LinkedHashSet<>();

    private WorkerNames workerNames = WorkerNames.NONE;
    private Gpus gpus = Gpus.NONE;
    private RunOutline outline;
    private StopProgress approach;
    private Map<String, int[]> hosts = Map.of();
    private boolean active;
    private String end = "";
    private String waiting = "begins";
    private String name = "";
    /** The newest automatic settings, in words. */
    private String choice = "";
    /** A text on the answers that the open round has; null unless the round has waited for long. */
    private String wanted;
    /** The latest note about the cluster since the newest round; null for none. */
    private String clusterNote;

    private long began;
    private long newestRound = -1;
    private int participants;
    private BitSet responders = new BitSet();
    private BitSet reachable;
    private boolean lacksNodes;

    /** The nodes that have had a member. With a range of members, the others are only places for later machines. */
    private final BitSet come = new BitSet();

    private double validationLoss = Double.NaN;
    private final LiveLoops loops = new LiveLoops();
    private final LiveNumbers numbers = new LiveNumbers();
    private Optional<String> limit = Optional.empty();
    private Row newest;
    private long newestCame;
    private int stride = 1;
    private int skipped;

    /**
     * The run's present state.
     *
     * @param loops one line for each worker
     * @param hosts the first and the last node of each member, by host:port
     * @param paused the workers that take no step, as in an evaluation
     * @param lost the nodes that have come, and are gone
     * @param lacksNodes whether too few nodes are left for the run to go on
     * @param wanted a text on the answers that the open round has, if that round has waited for long
     */
    public record Snapshot(
            LoopProgress loops,
            double secondsLeft,
            boolean hasRounds,
            Map<String, int[]> hosts,
            WorkerNames names,
            Gpus gpus,
            List<Integer> paused,
            List<Integer> lost,
            boolean lacksNodes,
            Optional<String> wanted,
            Optional<String> limit,
            List<String> warnings) {}

    public LiveRun() {
        this(System::nanoTime);
    }

    LiveRun(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** A run is about to begin. */
    public synchronized void begins(RunOutline of) {
        outline = of;
        approach = new StopProgress(of.stop());
        active = true;
        began = nanos.getAsLong();
        events.clear();

        event(-1, "begins", -1, Count.of(of.n(), of.gossip() ? "peer" : "worker"));
    }

    /** Sets the name of a run, which may have to wait before it begins. */
    public synchronized void named(String run) {
        name = run;
    }

    public synchronized String name() {
        return name;
    }

    /** The run's state, in a few words. */
    public synchronized String state() {
        if (!end.isEmpty()) {
            return end;
        }
        if (newestRound < 0) {
            return waiting;
        }
        return "round " + (newestRound + 1)
                + (wanted == null ? "" : ", which waits: " + wanted)
                + (clusterNote == null ? "" : "; " + clusterNote);
    }

    /** Records that the run was refused, or cannot continue here. */
    public synchronized void refused(String reason) {
        active = false;
        end = reason;
        event(newestRound, "ends", -1, reason);
    }

    /** Records the nodes whose members the cluster has not removed. */
    public synchronized void reachable(BitSet nodes) {
        reachable = (BitSet) nodes.clone();
        come.or(nodes);
    }

    /** Records the hub's answer to {@link laconic.node.Node#lacksNodes}. */
    public synchronized void lacksNodes(boolean lacks) {
        lacksNodes = lacks;
    }

    /** Records the first and the last node of each member, by host:port. */
    public synchronized void hosted(Map<String, int[]> by) {
        hosts = by;
    }

    /** Records a cluster event for the user. */
    public synchronized void notice(String text) {
        waiting = text;
        clusterNote = text;
        event(newestRound, "cluster", -1, text);
    }

    @Override
    public synchronized void accept(Report report) {
        if (approach != null) {
            approach.accept(report);
        }
        switch (report) {
            case Report.RoundClosed closed -> {
                newestRound = closed.round();
                wanted = null;
                clusterNote = null;
                participants = closed.participants();
                responders = new BitSet();
                Arrays.stream(closed.responders()).forEach(responders::set);
            }
            case Report.Evaluated(Row row) -> evaluated(row);
            case Report.Incident incident -> incident(incident);
            case Report.Script script -> onEvent(script);
            case Report.Finished finished -> {
                active = false;
                end = finished.isDeserted()
                        ? finished.ending()
                        : finished.outcome().name().toLowerCase(Locale.ROOT) + ": " + finished.reason();
                event(newestRound, "ends", -1, end);
            }
            case Report.ModelFile _, Report.Checkpointed _ -> {}
        }
    }

    private void onEvent(Report.Script report) {
        switch (report.event()) {
            case LoopProgress _ -> wanted = loops.accept(report) ? null : wanted; // Slices report few of their rounds.
            case RunEvent.Chosen chosen -> choice = chosen.text();
            case WorkerNames names -> workerNames = names;
            case Gpus now -> gpus = now;
            case RunEvent.Warning _, RunEvent.LostState _ -> {
                warnings.add(workerNames.in(report.event()));
                if (warnings.size() > EVENTS_MAX) {
                    warnings.remove(warnings.iterator().next());
                }
            }
            case Validation validation -> validationLoss = validation.loss();
            case Logged.Lines lines -> numbers.accept(lines);
            case Limit now -> limit = Optional.of(workerNames.in(now));
            default -> {}
        }
    }

    /** Stores every row until there are too many, then every second row, and so on. */
    private void evaluated(Row row) {
        newest = row;
        newestCame = nanos.getAsLong();
        if (++skipped < stride && !points.isEmpty()) {
            return;
        }
        skipped = 0;
        points.add(row);
        if (points.size() > POINTS_MAX) {
            stride *= 2;
            for (int k = points.size() / 2; k > 0; k--) {
                points.remove(2 * k - 1);
            }
        }
    }

    private void incident(Report.Incident incident) {
        if (incident.isEndOfLoop()) {
            event(incident.round(), "script finished", incident.node(), "");
            return;
        }
        if (incident.isLoss() && isVacant(incident.node())) {
            return;
        }
        if (incident.isRemoval()) {
            come.clear(incident.node());
            event(incident.round(), "removed", incident.node(), "");
            return;
        }
        if (incident.kind() == Report.Incident.Kind.ASKED_AGAIN) {
            wanted = incident.detail();
        }
        if (incident.kind() == Report.Incident.Kind.PEER_LOST) {
            lost.set(Math.max(0, incident.node()));
        } else if (incident.kind() == Report.Incident.Kind.PEER_RETURNED) {
            lost.clear(Math.max(0, incident.node()));
        }
        String kind = incident.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        event(incident.round(), kind, incident.node(), workerNames.in(String.valueOf(incident.detail())));
    }

    /**
     * Adds an event. It is merged with a recent event of the same kind, so that a burst of one kind hides no other. In a run with few
     * workers, each worker's events stay separate.
     */
    private void event(long round, String kind, int node, String detail) {
        int count = 1;
        Map<String, Object> same = events.stream()
                .limit(EVENTS_MERGED)
                .filter(it -> node >= 0 && it.get("kind").equals(kind))
                .filter(it ->
                        it.get("node").equals(node) || !kind.startsWith("worker") || outline.n() > EVENTS_MERGED * 2)
                .findFirst()
                .orElse(null);
        if (same != null) {
            count += (Integer) same.get("count");
            events.removeIf(it -> it == same);
        }
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("count", count);
        event.put("time", (nanos.getAsLong() - began) / NANOS);
        event.put("round", round);
        event.put("kind", kind);
        event.put("node", node);
        event.put("name", nameOf(node));
        event.put("detail", detail.length() > DETAIL_MAX ? detail.substring(0, DETAIL_MAX) + "…" : detail);
        events.addFirst(event);
        if (events.size() > EVENTS_MAX) {
            events.removeLast();
        }
    }

    public synchronized Snapshot snapshot() {
        List<Integer> gone = IntStream.range(0, outline == null ? 0 : outline.n())
                .filter(node -> !isVacant(node) && state(node).equals("dead"))
                .boxed()
                .toList();
        return new Snapshot(
                loops.now(),
                loops.recent().secondsLeft(),
                newestRound >= 0,
                hosts,
                workerNames,
                gpus,
                loops.paused(),
                gone,
                lacksNodes,
                Optional.ofNullable(wanted),
                limit,
                List.copyOf(warnings));
    }

    /** The whole state as maps, lists, texts, numbers and null, for a JSON writer; empty before the first run. */
    public synchronized Map<String, Object> view() {
        Map<String, Object> view = new LinkedHashMap<>();
        if (outline == null) {
            return view;
        }
        if (newest != null) {
            Column.ALL.forEach(column -> view.put(column.key(), known(newest.get(column))));
            view.put("bits", known(newest.totalBits()));
        }
        view.put("name", outline.name());
        view.put("method", outline.method());
        view.put("n", outline.n());
        view.put("gossip", outline.gossip());
        view.put("active", active);
        view.put("end", end);
        view.put("waits", wanted == null ? null : workerNames.in(wanted));
        view.put("rounds_per_second", known(pace()));
        view.put("stop", stop());
        view.put("hosts", hosts);
        view.put("participants", participants);
        view.put("responders", responders.cardinality());
        view.put("spectral_gap", known(outline.spectralGap()));
        view.put("round", newestRound + 1);
        Map<String, Object> curves = new LinkedHashMap<>();
        CURVES.forEach(column -> curves.put(column.key(), curve(row -> row.get(column))));
        curves.put("bits", curve(Row::totalBits));
        if (newest != null) {
            newest.further().keySet().forEach(name -> curves.put(name, curve(row -> row.get(name))));
        }
        view.put("curves", curves);
        view.put("states", IntStream.range(0, outline.n()).mapToObj(this::state).toList());
        view.put(
                "vacant",
                IntStream.range(0, outline.n()).filter(this::isVacant).boxed().toList());
        view.put("names", IntStream.range(0, outline.n()).mapToObj(this::nameOf).toList());
        view.put("validation_loss", known(validationLoss));
        view.put("choice", choice);
        view.put("warnings", List.copyOf(warnings));
        view.put("loops", loops.view(newest, gpus, workerNames));
        view.put("logged", numbers.view());
        view.put("edges", outline.edges());
        view.put("events", new ArrayList<>(events));
        return view;
    }

    /** Rounds a second lately, by the run's own clock. */
    private double pace() {
        if (newest == null) {
            return Double.NaN;
        }
        double now = newest.get(Column.TIME_S);
        Row before = points.get(0);
        for (Row row : points) {
            before = row.get(Column.TIME_S) <= now - PACE_SECONDS ? row : before;
        }
        return (newest.round() - before.round()) / (now - before.get(Column.TIME_S));
    }

    private Map<String, Object> stop() {
        double seconds = newest == null ? 0 : newest.get(Column.TIME_S) + (nanos.getAsLong() - newestCame) / NANOS;
        StopProgress.Criterion nearest = approach.nearest(seconds);
        Map<String, Object> stop = new LinkedHashMap<>();
        stop.put("criterion", nearest.name());
        stop.put("at", known(nearest.at()));
        stop.put("share", nearest.share());
        stop.put("left", known(nearest.left(seconds)));
        return stop;
    }

    private List<Double> curve(ToDoubleFunction<Row> value) {
        return points.stream().map(row -> known(value.applyAsDouble(row))).toList();
    }

    /** A node is live; late, if it was asked with all others and missed the newest round; or dead, if it or its member is lost. */
    private String state(int node) {
        if (lost.get(node) || (reachable != null && !reachable.get(node))) {
            return "dead";
        }
        boolean askedAll = participants == outline.n();
        return active && askedAll && !responders.get(node) ? "late" : "live";
    }

    private boolean isVacant(int node) {
        return reachable != null && node >= 0 && !come.get(node);
    }

    /** The name of the node's site, or else of its machine; null if neither is known. */
    private String nameOf(int node) {
        return workerNames.known(node).orElse(null);
    }

    static Double known(double value) {
        return Double.isFinite(value) ? (Double) value : null;
    }
}
