package laconic.network.routing;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.network.link.Link;
import laconic.network.link.LinkMeter.Rate;
import laconic.network.socket.Lifetime;

/** Tells the server endpoint what one endpoint's links have learned of their rates, again and again. */
final class RateReporter {

    /** What is assumed between two processes of one computer. A measurement there would only show how busy the processor is. */
    static final Rate LOCAL = new Rate(1e9, false);

    private static final long INTERVAL_MILLIS = 2000;

    /** With open ports each pair of endpoints has a link. So an endpoint waits one more interval for each so many links. */
    private static final int LINKS = 8;

    private final Lifetime lifetime;
    private final Collection<Link> links;
    private final Consumer<RateReport> reports;
    private final Map<Link, Rate> told = new HashMap<>();
    private volatile boolean hasLimits;
    private boolean hasStarted;

    /** @param links a view that follows the endpoint's links */
    RateReporter(Lifetime lifetime, Collection<Link> links, Consumer<RateReport> reports) {
        this.lifetime = lifetime;
        this.links = links;
        this.reports = reports;
    }

    /** From now on links within one computer are measured, too, because any machine of the run may have an injected limit. */
    void expectLimits() {
        hasLimits = true;
    }

    /** Sends filler over these links, and reports on all links from now on. The result completes after the filler's report. */
    CompletableFuture<Void> measure(Stream<Link> filled) {
        CompletableFuture<?>[] fillers =
                filled.map(link -> link.fill(hasLimits)).toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(fillers).thenRunAsync(this::start, lifetime.loop());
    }

    /** For a new server endpoint, which knows nothing. */
    void repeatAll() {
        lifetime.execute(told::clear);
    }

    private void start() {
        if (hasStarted) {
            report();
        } else {
            hasStarted = true;
            reportForEver();
        }
    }

    private void reportForEver() {
        report();
        lifetime.after(INTERVAL_MILLIS * (1 + links.size() / LINKS), this::reportForEver);
    }

    private void report() {
        told.keySet().removeIf(link -> link.lifetime().hasEnded());
        Map<String, Rate> news = new TreeMap<>();
        for (Link link : links) {
            Rate rate = link.isWithinComputer() && !hasLimits ? LOCAL : link.rate();
            if (rate.bitsPerSecond() > 0 && RateReport.isNews(rate, told.get(link))) {
                told.put(link, rate);
                news.put(link.peer(), rate);
            }
        }
        if (!news.isEmpty()) {
            reports.accept(new RateReport(news));
        }
    }
}
