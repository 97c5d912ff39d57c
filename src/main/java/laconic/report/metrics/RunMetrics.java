package laconic.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Gpus;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;

/** Updates Prometheus meters from the reports of runs. Thread-safe. */
public final class RunMetrics implements Consumer<Report> {

    private static final Row NOTHING = new Row();
    private static final int BITS = 8;
    private static final double RATE_MEMORY = 0.98;

    /** Why a process lost its replicas, as a tag of {@link Metric#RESYNCS}; a process that reports no cause was restarted. */
    private static final Map<Report.Incident.Kind, String> CAUSES = new EnumMap<>(Map.of(
            Report.Incident.Kind.GAP, "gap",
            Report.Incident.Kind.DIGEST_MISMATCH, "digest_mismatch",
            Report.Incident.Kind.UNDECODABLE, "undecodable"));

    /** Turns a total that each run reports from zero into a counter that continues across runs. */
    private static final class Total {

        private final AtomicLong sum = new AtomicLong();
        private long ofRun;

        void now(long count) {
            sum.addAndGet(count - ofRun);
            ofRun = count;
        }

        void atLeast(long count) {
            now(Math.max(ofRun, count));
        }

        void runEnds() {
            ofRun = 0;
        }
    }

    /** What is known of one node of the newest run. */
    private static final class NodeState {

        private final AtomicLong responses = new AtomicLong();
        private volatile double answered = Double.NaN;
        private boolean hasWorked;
        private long joins;
        private String cause = "restarted";
    }

    private final MeterRegistry registry;
    private final LongSupplier nanos;
    private final int nodesMax;
    private final List<Total> totals = new ArrayList<>();
    private final Total up;
    private final Total down;
    private final Total gossip;
    private final Total resync;
    private final Total theory;
    private final Total wire;
    private final Total rounds = new Total();
    private final Total repeated = new Total();
    private final Timer round;
    private final Map<Report.Outcome, Counter> runs;
    private final Counter cancelled;
    private final Map<Report.Incident.Kind, Counter> incidents;
    private final Map<String, Counter> rejoins = new HashMap<>();
    private final List<NodeState> nodes = new ArrayList<>();
    /** Nodes that have gauges of {@link Metric#NODE_TIME}. */
    private final BitSet timed = new BitSet();

    private final MultiGauge names;
    private final MultiGauge gpuUsed;
    private final MultiGauge gpuSize;
    /** The nodes that the hub has given up. It may notice a loss before the cluster does. */
    private final BitSet givenUp = new BitSet();

    private volatile RunOutline outline = RunOutline.unknown(0, false);
    private volatile Row row = NOTHING;
    private volatile LoopProgress recent = LoopProgress.NONE;
    /** The loops' progress, computed from {@link #recent}. */
    private volatile LoopProgress loops = LoopProgress.NONE;

    private volatile long newestRound;
    private volatile int participants;
    private volatile int responders;
    private volatile int withoutMember;
    private volatile int givenUpCount;
    private volatile double responseRate = Double.NaN;
    private volatile double compressionRatio = Double.NaN;
    private volatile long incarnation;
    private volatile boolean active;
    private volatile boolean hasLossAlarm;
    private long followed;
    private double denseBits;
    private long joins;
    private long closedAt;
    /** The rounds that the hub has reported. The training loops may know of more. */
    private long reportedRounds;

    /**
     * @param nanos a clock
     * @param nodesMax nodes that get meters of their own
     */
    RunMetrics(MeterRegistry registry, LongSupplier nanos, int nodesMax) {
        this.registry = registry;
        this.nanos = nanos;
        this.nodesMax = nodesMax;
        up = bytes(Metric.PAYLOAD, "up");
        down = bytes(Metric.PAYLOAD, "down");
        gossip = bytes(Metric.PAYLOAD, "gossip");
        resync = bytes(Metric.RESYNC_PAYLOAD);
        theory = bytes(Metric.THEORY_PAYLOAD);
        wire = bytes(Metric.RUN_WIRE);
        totals.add(rounds);
        totals.add(repeated);
        Metric.ROUNDS.counter(registry, rounds, it -> it.sum.get());
        Metric.RESYNCS.counter(registry, repeated, it -> it.sum.get(), "repeated");
        rejoins.put("restarted", Metric.RESYNCS.counter(registry, "restarted"));
        CAUSES.values().forEach(cause -> rejoins.put(cause, Metric.RESYNCS.counter(registry, cause)));
        round = Metric.ROUND.timer(registry);
        runs = Metric.RUNS.counters(registry, Report.Outcome.values());
        cancelled = Metric.RUNS.counter(registry, "cancelled");
        incidents = Metric.INCIDENTS.counters(registry, Report.Incident.Kind.values());
        names = Metric.NODE_INFO.rows(registry);
        gpuUsed = Metric.NODE_GPU_USED.rows(registry);
        gpuSize = Metric.NODE_GPU_SIZE.rows(registry);
        Metric.RUN_ACTIVE.gauge(registry, () -> active ? 1 : 0);
        Metric.LOSS.gauge(registry, () -> row.loss());
        Metric.GAP.gauge(registry, () -> row.gap());
        Metric.GRADIENT_NORM.gauge(registry, () -> row.gradNormSq());
        Metric.ACCURACY.gauge(registry, () -> row.get(Column.ACCURACY));
        Metric.CONSENSUS_DISTANCE.gauge(registry, () -> row.consensusDistance());
        Metric.SPECTRAL_GAP.gauge(registry, () -> outline.spectralGap());
        Metric.COMPRESSION_RATIO.gauge(registry, () -> compressionRatio);
        Metric.PARTICIPANTS.gauge(registry, () -> participants);
        Metric.RESPONDERS.gauge(registry, () -> responders);
        Metric.WORKERS_LOST.gauge(registry, () -> active ? Math.max(withoutMember, givenUpCount) : 0);
        Metric.RESPONSE_RATE.gauge(registry, () -> active ? responseRate : Double.NaN);
        Metric.STALENESS.gauge(registry, () -> row.stalenessMax());
        Metric.EPOCH.gauge(registry, () -> Math.max(0, row.count(Column.EPOCH)));
        Metric.INCARNATION.gauge(registry, () -> incarnation);
        Metric.SCRIPT_STEP.gauge(registry, () -> loops.position(Field.STEP));
        Metric.SCRIPT_TURN.gauge(registry, () -> loops.turn());
        Metric.SCRIPT_BITS.gauge(registry, () -> loops.max(Field.ENTRY_BITS));
        Metric.SCRIPT_DISTANCE.gauge(registry, () -> loops.max(Field.PEER_DISTANCE_SHARE));
        Metric.SCRIPT_DONE.gauge(registry, () -> loops.position(Field.DONE));
        Metric.SCRIPT_EPOCH.gauge(registry, () -> loops.position(Field.EPOCH));
        Metric.SCRIPT_LOSS.gauge(registry, () -> loops.trainLoss());
        Metric.SCRIPT_LOSS_ALARM.gauge(registry, () -> hasLossAlarm ? 1 : 0);
        Metric.SCRIPT_LEFT.gauge(registry, () -> active ? recent.secondsLeft() : Double.NaN);
        Metric.SCRIPT_SAMPLES.gauge(registry, () -> loops.sum(Field.SAMPLES_PER_S));
        Metric.SCRIPT_TOKENS.gauge(registry, () -> loops.sum(Field.TOKENS_PER_S));
    }

    private Total bytes(Metric metric, String... tags) {
        Total total = new Total();
        totals.add(total);
        metric.counter(registry, total, it -> it.sum.get() / BITS, tags);
        return total;
    }

    /**
     * Switches the meters to a run that is about to begin.
     *
     * @return the consumer of that run's reports
     */
    public synchronized Consumer<Report> follow(RunOutline of) {
        totals.forEach(Total::runEnds);
        begins(of);
        long number = ++followed;
        boolean[] over = {false};
        return report -> accept(number, over, report);
    }

    /** Takes a run's report. Of older runs only the ends are counted. Reports after a run's end, as after a cancel, are ignored. */
    private synchronized void accept(long number, boolean[] over, Report report) {
        if (over[0]) {
            return;
        }
        over[0] = report instanceof Report.Finished;
        if (number == followed) {
            accept(report);
        } else if (report instanceof Report.Finished finished) {
            count(finished);
        }
    }

    private void count(Report.Finished finished) {
        (finished.cancelled() ? cancelled : runs.get(finished.outcome())).increment();
    }

    /** This many workers or peers of a run are on no member now. */
    public synchronized void lost(RunOutline of, int count) {
        withoutMember = of == outline ? count : withoutMember;
    }

    /** A run is about to begin. */
    public synchronized void begins(RunOutline of) {
        outline = of;
        row = NOTHING;
        recent = LoopProgress.NONE;
        loops = recent;
        newestRound = 0;
        participants = 0;
        responders = 0;
        withoutMember = 0;
        givenUp.clear();
        givenUpCount = 0;
        hasLossAlarm = false;
        responseRate = Double.NaN;
        compressionRatio = Double.NaN;
        incarnation = 0;
        reportedRounds = 0;
        denseBits = 0;
        joins = 0;
        for (NodeState node : nodes) {
            node.answered = Double.NaN;
            node.hasWorked = false;
            node.joins = 0;
            node.cause = "restarted";
        }
        while (nodes.size() < of.n()) {
            NodeState node = new NodeState();
            String number = Integer.toString(nodes.size());
            if (nodes.size() < nodesMax) {
                Metric.NODE_RESPONSES.counter(registry, node.responses, AtomicLong::get, number);
                Metric.NODE_BEHIND.gauge(registry, () -> newestRound - node.answered, number);
                accidents(nodes.size(), false); // Prometheus sees no increase in a counter's first value.
                accidents(nodes.size(), true);
            }
            nodes.add(node);
        }
        name(WorkerNames.NONE);
        measure(Gpus.NONE);
    }

    private void name(WorkerNames now) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (int node = 0; node < Math.min(nodes.size(), nodesMax); node++) {
            rows.add(MultiGauge.Row.of(Tags.of("node", Integer.toString(node), "name", now.in("worker " + node)), 1));
        }
        names.register(rows);
    }

    private void measure(Gpus now) {
        List<MultiGauge.Row<?>> used = new ArrayList<>();
        List<MultiGauge.Row<?>> sizes = new ArrayList<>();
        for (int node = 0; node < Math.min(nodes.size(), nodesMax); node++) {
            List<Gpus.Gpu> own = now.of(node);
            for (int k = 0; k < own.size(); k++) {
                Gpus.Gpu gpu = own.get(k);
                Tags tags = Tags.of("node", Integer.toString(node), "gpu", Integer.toString(k), "device", gpu.name());
                used.add(MultiGauge.Row.of(tags, gpu.usedBytes()));
                sizes.add(MultiGauge.Row.of(tags, gpu.totalBytes()));
            }
        }
        gpuUsed.register(used, true);
        gpuSize.register(sizes, true);
    }

    @Override
    public synchronized void accept(Report report) {
        switch (report) {
            case Report.RoundClosed closed -> closed(closed);
            case Report.Evaluated evaluated -> evaluated(evaluated.row());
            case Report.Incident incident -> incident(incident);
            case Report.Finished finished -> finished(finished);
            case Report.Script script -> event(script);
            case Report.ModelFile _, Report.Checkpointed _ -> {}
        }
    }

    private void event(Report.Script report) {
        switch (report.event()) {
            case LoopProgress _ -> progress(report);
            case RunEvent.Accident(boolean isSetAside) -> {
                if (report.worker() < nodesMax) {
                    accidents(report.worker(), isSetAside).increment();
                }
            }
            case RunEvent.LossAlarm(boolean isOn) -> hasLossAlarm = isOn;
            case WorkerNames now -> name(now);
            case Gpus now -> measure(now);
            default -> {}
        }
    }

    private Counter accidents(int node, boolean isSetAside) {
        return Metric.NODE_ACCIDENTS.counter(registry, Integer.toString(node), isSetAside ? "set_aside" : "repaired");
    }

    private void progress(Report report) {
        active();
        recent = recent.after(Report.Script.progressIn(report));
        loops = recent.at(Report.Script.progressIn(report));
        for (int node : loops.byWorker().keySet()) {
            if (node < nodes.size()) {
                nodes.get(node).hasWorked = true;
            }
            if (node < nodesMax && !timed.get(node)) {
                timed.set(node);
                String number = Integer.toString(node);
                Metric.NODE_TIME.gauge(registry, ofLoop(node, Field.TRAIN_SHARE), number, "train");
                Metric.NODE_TIME.gauge(registry, ofLoop(node, Field.LINK_WAIT_SHARE), number, "link_wait");
                Metric.NODE_TIME.gauge(registry, ofLoop(node, Field.PEER_WAIT_SHARE), number, "peer_wait");
                Metric.NODE_STEP.gauge(registry, ofLoop(node, Field.STEP_S), number);
                Metric.NODE_SHARE.gauge(registry, ofLoop(node, Field.STEP_SHARE), number);
                Metric.NODE_LINK.gauge(registry, ofLoop(node, Field.LINK_BUSY_SHARE), number);
                Metric.NODE_MEMORY.gauge(registry, ofLoop(node, Field.MEMORY_BYTES), number);
            }
        }
        LoopProgress news = Report.Script.progressIn(report);
        news.lines().stream().filter(line -> line.worker() < nodesMax).forEach(this::countWork);
        // The hub of slices reports rounds only at an evaluation.
        if (news.max(Field.ROUND) > rounds.ofRun && !outline.gossip()) {
            countRounds((long) news.max(Field.ROUND));
            for (LoopProgress.Line line : news.lines()) {
                long uplinks = bits(line, Field.UPLINK_MBIT_PER_S);
                up.atLeast(up.ofRun + uplinks);
                down.atLeast(down.ofRun + bits(line, Field.SENT_MBIT_PER_S) - uplinks);
            }
        }
    }

    private void countWork(LoopProgress.Line line) {
        String number = Integer.toString(line.worker());
        Metric.NODE_STEPS.counter(registry, number).increment(Math.rint(line.steps()));
        Metric.NODE_TRAFFIC
                .counter(registry, number, "sent")
                .increment((double) bits(line, Field.SENT_MBIT_PER_S) / BITS);
        Metric.NODE_TRAFFIC
                .counter(registry, number, "received")
                .increment((double) bits(line, Field.RECEIVED_MBIT_PER_S) / BITS);
    }

    /** The bits of a line's window; 0 if the rate is unknown. */
    private static long bits(LoopProgress.Line line, Field rate) {
        return Math.round(1e6 * line.get(rate) * line.get(Field.WINDOW_S));
    }

    private Supplier<Number> ofLoop(int node, Field field) {
        return () -> loops.lines().stream()
                .filter(line -> line.worker() == node)
                .mapToDouble(line -> line.get(field))
                .findAny()
                .orElse(Double.NaN);
    }

    private void active() {
        if (!active) {
            active = true;
            closedAt = nanos.getAsLong();
        }
    }

    private void countRounds(long closed) {
        long now = nanos.getAsLong();
        long more = closed - rounds.ofRun;
        for (long k = 0; k < more; k++) {
            round.record((now - closedAt) / more, TimeUnit.NANOSECONDS);
        }
        closedAt = now;
        rounds.atLeast(closed);
    }

    /** A run of peers or of slices reports several rounds at once. */
    private void closed(Report.RoundClosed closed) {
        active();
        long closedRounds = closed.round() + 1 - reportedRounds;
        reportedRounds = closed.round() + 1;
        countRounds(reportedRounds);
        newestRound = closed.round();
        participants = closed.participants();
        responders = closed.responders().length;
        up.atLeast(closed.upBits());
        down.atLeast(closed.downBits());
        gossip.now(closed.gossipBits());
        if (participants > 0) {
            double share = Math.min(1, (double) responders / participants);
            responseRate = Double.isNaN(responseRate) ? share : RATE_MEMORY * responseRate + (1 - RATE_MEMORY) * share;
        }
        boolean several = outline.messagesPerTick() > 0;
        double vectors = several ? closedRounds * outline.messagesPerTick() : participants + responders;
        denseBits += vectors * outline.vectorBits();
        long payloadBits = closed.upBits() + closed.downBits() + closed.gossipBits();
        compressionRatio = payloadBits == 0 || denseBits == 0 ? Double.NaN : denseBits / payloadBits;
        for (int node : closed.responders()) {
            if (node < nodes.size()) {
                nodes.get(node).responses.addAndGet(Math.max(1, several ? closedRounds : 1));
                nodes.get(node).answered = closed.round();
                nodes.get(node).hasWorked = true;
            }
        }
    }

    private void evaluated(Row at) {
        active();
        row = at;
        resync.now(at.resyncBits());
        theory.atLeast((long) at.theoryBits());
        wire.atLeast(BITS * at.count(Column.WIRE_BYTES));
        repeated.atLeast(at.resyncs() - joins);
    }

    /** A worker reports why it drops its replicas before it joins again. */
    private void incident(Report.Incident incident) {
        incidents.get(incident.kind()).increment();
        NodeState node = incident.node() >= 0 && incident.node() < nodes.size() ? nodes.get(incident.node()) : null;
        // With a range of members, the hub also gives up the places that no machine has taken yet.
        if (node != null && node.hasWorked) {
            followLoss(incident);
        }
        if (incident.kind() == Report.Incident.Kind.JOINED) {
            joins++;
            rejoins.get(node == null ? "restarted" : node.cause).increment();
            if (node != null) {
                node.cause = "restarted";
                incarnation = Math.max(incarnation, ++node.joins);
            }
        } else if (node != null && CAUSES.containsKey(incident.kind())) {
            node.cause = CAUSES.get(incident.kind());
        }
    }

    private void followLoss(Report.Incident incident) {
        switch (incident.kind()) {
            case WORKER_LOST, PEER_LOST -> givenUp.set(incident.node(), !incident.isEndOfLoop());
            case WORKER_RETURNED, PEER_RETURNED -> givenUp.clear(incident.node());
            default -> {}
        }
        givenUpCount = givenUp.cardinality();
    }

    private void finished(Report.Finished finished) {
        active = false;
        reportedRounds = 0;
        count(finished);
        totals.forEach(Total::runEnds);
    }
}
