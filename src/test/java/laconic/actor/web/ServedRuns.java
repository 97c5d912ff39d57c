package laconic.actor.web;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.actor.protocol.Run;
import laconic.compress.coding.Chunks;
import laconic.network.ClusterException;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.metrics.LiveRun;
import laconic.report.metrics.RunOutline;

/** Starts a server's HTTP routes without a cluster, with one made-up finished run. */
public final class ServedRuns implements AutoCloseable {

    private static final Run ENDED = new Run(0x1234, "small", false, "stopped: rounds", 10);

    private final WebServer runs;
    private final WebServer metrics;
    private final Map<String, MemberPages.Content> contents;

    public ServedRuns() throws IOException, ClusterException {
        InetSocketAddress any = new InetSocketAddress("127.0.0.1", 0);
        runs = new WebServer(any, null, new RunsPages("127.0.0.1", new RunsPages.Runs() {
            @Override
            public List<Run> all() {
                return List.of(ENDED);
            }

            @Override
            public long submit(String experiment, int members) {
                return ENDED.session();
            }

            @Override
            public void cancel(long session) {}

            @Override
            public Chunks directory(long session) {
                return Chunks.of(List.of(new byte[] {'P'}, new byte[] {'K'}));
            }
        }));
        LiveRun live = new LiveRun();
        live.begins(RunOutline.unknown(2, false));
        live.accept(new Report.Evaluated(new Row()));
        LivePage page = new LivePage("server", "test");
        page.show(live);
        contents = page.contents(Optional.empty());
        metrics = new WebServer(any, null, new MemberPages(() -> "", () -> true, contents));
    }

    /** The number of the run. */
    public String ended() {
        return ENDED.number();
    }

    /** Where runs are served. */
    public URI runs() {
        return URI.create("http://127.0.0.1:" + runs.port());
    }

    /** Where metrics, health and the page are served. */
    public URI metrics() {
        return URI.create("http://127.0.0.1:" + metrics.port());
    }

    public List<String> pages() {
        List<String> all = new ArrayList<>(contents.keySet());
        all.addAll(List.of("/metrics", "/alive", "/ready"));
        return all;
    }

    @Override
    public void close() {
        runs.close();
        metrics.close();
    }
}
