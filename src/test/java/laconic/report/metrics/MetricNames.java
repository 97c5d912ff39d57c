package laconic.report.metrics;

import java.util.Set;

/** The names and types that Prometheus sees. {@link DashboardTest} compares the names with a real scrape. */
public final class MetricNames {

    static final Set<Metric> TIMERS = Set.of(Metric.STEP, Metric.ROUND);
    private static final Set<Metric> COUNTERS = Set.of(
            Metric.WIRE_SENT,
            Metric.TRANSPORT_SENT,
            Metric.WIRE_RECEIVED,
            Metric.FRAMES_SENT,
            Metric.FRAMES_DROPPED,
            Metric.CONNECTIONS_REFUSED,
            Metric.BOUNDS_REACHED,
            Metric.RUNS,
            Metric.ROUNDS,
            Metric.PAYLOAD,
            Metric.RESYNC_PAYLOAD,
            Metric.THEORY_PAYLOAD,
            Metric.RUN_WIRE,
            Metric.RESYNCS,
            Metric.INCIDENTS,
            Metric.NODE_STEPS,
            Metric.NODE_ACCIDENTS,
            Metric.NODE_TRAFFIC,
            Metric.NODE_RESPONSES);

    private MetricNames() {}

    /** The name of its family in Prometheus; a timer's has {@code _count}, {@code _sum} and {@code _max} behind it. */
    public static String prometheus(Metric metric) {
        String base = metric.id.replace('.', '_') + (metric.unit.isEmpty() ? "" : "_" + metric.unit);
        return COUNTERS.contains(metric) ? base + "_total" : base;
    }

    public static String type(Metric metric) {
        return COUNTERS.contains(metric) ? "counter" : TIMERS.contains(metric) ? "timer" : "gauge";
    }
}
