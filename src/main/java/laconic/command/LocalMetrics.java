package laconic.command;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Consumer;
import laconic.actor.web.MemberPages;
import laconic.actor.web.WebServer;
import laconic.experiment.trial.Trial;
import laconic.network.ClusterException;
import laconic.network.socket.HostPort;
import laconic.node.Report;
import laconic.report.Version;
import laconic.report.metrics.NodeMetrics;
import laconic.report.metrics.RunMetrics;
import laconic.report.metrics.RunOutline;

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
