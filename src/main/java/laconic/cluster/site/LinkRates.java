package laconic.cluster.site;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures the sites' links before a run. All links carry filler in both directions at once, as they will carry a round's messages. Each
 * receiver counts what arrives in the second half of that time, when TCP has found its rate.
 */
final class LinkRates {

    static final long NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final byte[] FILLER = new byte[StripedStream.CHUNK];

    private record Direction(String from, String to) {}

    private final Map<String, Long> received = new HashMap<>();
    private long began = System.nanoTime() - NANOS;
    /** The bits per second that the sites have reported. Only the first site fills this map. */
    private final Map<Direction, Double> reported = new ConcurrentHashMap<>();

    synchronized void begin() {
        began = System.nanoTime();
        received.clear();
    }

    /** Sends filler until the measurement ends. Each packet is queued when the previous one has been written. */
    void fill(Link link, String self) {
        if (elapsed() < NANOS) {
            link.send(new Packet(Packet.Kind.FILLER, self, link.peer(), FILLER), written -> {
                if (written) {
                    fill(link, self);
                }
            });
        }
    }

    private synchronized long elapsed() {
        return System.nanoTime() - began;
    }

    synchronized void onFiller(Packet packet) {
        if (elapsed() >= NANOS / 2 && elapsed() < NANOS) {
            received.merge(packet.from(), (long) packet.content().length(), Long::sum);
        }
    }

    /** Gives one report for each site that has sent filler. */
    synchronized void report(Consumer<byte[]> reports) {
        received.forEach((from, bytes) -> {
            byte[] name = from.getBytes(StandardCharsets.UTF_8);
            double rate = Byte.SIZE * bytes / (NANOS / 2 / 1e9);
            reports.accept(ByteBuffer.allocate(Double.BYTES + name.length)
                    .putDouble(rate)
                    .put(name)
                    .array());
        });
    }

    void onReport(String site, byte[] report) {
        ByteBuffer in = ByteBuffer.wrap(report);
        double rate = in.getDouble();
        if (rate > 0 && Double.isFinite(rate)) {
            reported.put(new Direction(StandardCharsets.UTF_8.decode(in).toString(), site), rate);
        }
    }

    /** The slower direction of a site's link, in bits a second; 0 if nothing was measured. */
    double rate(String site) {
        double up = sum(reported.keySet().stream().filter(each -> each.from.equals(site)));
        return Math.min(up, sum(reported.keySet().stream().filter(each -> each.to.equals(site))));
    }

    /** The bits a second of the slowest direction between two sites; NaN if nothing was measured. */
    double slowest() {
        return reported.values().stream().min(Double::compare).orElse(Double.NaN);
    }

    private double sum(Stream<Direction> directions) {
        return directions.mapToDouble(reported::get).sum();
    }
}
