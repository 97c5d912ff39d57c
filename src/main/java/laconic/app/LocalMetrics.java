package laconic.app;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Consumer;
import laconic.cluster.link.HostPort;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.web.MemberPages;
import laconic.cluster.web.WebServer;
import laconic.metrics.NodeMetrics;
import laconic.metrics.RunMetrics;
import laconic.metrics.RunOutline;
import laconic.node.Report;
import laconic.report.Version;
import laconic.trial.Trial;

/** Serves the metrics of {@code laconic run}, which has no cluster member to do that. */
final class LocalMetrics implements AutoCloseable {

    private final NodeMetrics metrics = new NodeMetrics("server", Version.text(), NodeMetrics.Limits.DEFAULT);
    private final RunMetrics runs = metrics.runs();
    private final WebServer server;

    LocalMetrics(HostPort at) throws IOException, ClusterException {
        server = new WebServer(
                new InetSocketAddress(at.host(), at.port()),
                null,
                new MemberPages(metrics::scrape, () -> true, Map.of()));
    }

    /** Returns the consumer of the run's reports. */
    Consumer<Report> follow(Trial trial) {
        return runs.follow(RunOutline.of(trial));
    }

    @Override
    public void close() {
        server.close();
        metrics.close();
    }
}
