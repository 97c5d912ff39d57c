package laconic.report.metrics;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** The Prometheus meters of an election. They belong to the machine, which may have a server, a worker, both or neither. */
public final class LeadMetrics {

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    public LeadMetrics(BooleanSupplier leads, LongSupplier term, IntSupplier standbys) {
        Metric.LEADER.gauge(registry, () -> leads.getAsBoolean() ? 1 : 0);
        Metric.LEADER_TERM.gauge(registry, term::getAsLong);
        Metric.STANDBYS.gauge(registry, () -> leads.getAsBoolean() ? standbys.getAsInt() : Double.NaN);
    }

    public String scrape() {
        return NodeMetrics.scrape(registry);
    }
}
