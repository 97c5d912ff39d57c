package laconic.report.metrics;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** The Prometheus meters of a run's keeper, which outlasts the run's machines. */
public final class KeeperMetrics {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    public KeeperMetrics(List<String> states, Supplier<String> state, DoubleSupplier backupAge) {
        states.forEach(each -> Metric.KEEPER_RUN.gauge(registry, () -> each.equals(state.get()) ? 1 : 0, each));
        Metric.KEEPER_BACKUP_AGE.gauge(registry, backupAge::getAsDouble);
    }

    public String scrape() {
        return NodeMetrics.scrape(registry);
    }
}
