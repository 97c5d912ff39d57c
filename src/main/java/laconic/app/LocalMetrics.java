package laconic.app;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.BitSet;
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
        RunOutline outline = RunOutline.of(trial);
        BitSet lost = new BitSet();
        return runs.follow(outline).andThen(report -> {
            if (report instanceof Report.Incident incident && !incident.isEndOfLoop()) {
                switch (incident.kind()) {
                    case WORKER_LOST, PEER_LOST -> lost.set(incident.node());
                    case WORKER_RETURNED, PEER_RETURNED -> lost.clear(incident.node());
                    default -> {}
                }
                runs.lost(outline, lost.cardinality());
            }
        });
    }

    @Override
    public void close() {
        server.close();
        metrics.close();
    }
}
