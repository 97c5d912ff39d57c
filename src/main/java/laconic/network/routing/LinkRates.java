package laconic.network.routing;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import laconic.network.link.Filler;
import laconic.node.event.MeasuredLinks;

/** The server endpoint's table of the rates that the endpoints have measured with {@link Filler}, in bits a second. */
final class LinkRates {

    /** What is equal for all endpoints. */
    private record Common(Set<String> joined, double slowest, double downlink) {}

    /** By the sender, and then by the receiver. */
    private final Map<String, Map<String, Double>> reported = new HashMap<>();

    private final Map<String, Double> uplinks = new HashMap<>();
    private final Map<String, Double> downlinks = new HashMap<>();

    /** Null after a report. It takes a pass over all pairs, and the first machine asks in every round. */
    private Common common;

    /** @param from the endpoint whose filler has arrived at this rate */
    static byte[] report(String from, double rate) {
        byte[] name = from.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Double.BYTES + name.length)
                .putDouble(rate)
                .put(name)
                .array();
    }

    /** @param least the rate that the link from an endpoint is known to have */
    static byte[] raised(byte[] report, ToDoubleFunction<String> least) {
        ByteBuffer in = ByteBuffer.wrap(report);
        double rate = in.getDouble();
        String from = StandardCharsets.UTF_8.decode(in).toString();
        return report(from, Math.max(rate, least.applyAsDouble(from)));
    }

    synchronized void onReport(String endpoint, byte[] report) {
        ByteBuffer in = ByteBuffer.wrap(report);
        double rate = in.getDouble();
        if (rate > 0 && Double.isFinite(rate)) {
            String from = StandardCharsets.UTF_8.decode(in).toString();
            Double earlier =
                    reported.computeIfAbsent(from, absent -> new HashMap<>()).put(endpoint, rate);
            double change = earlier == null ? rate : rate - earlier;
            uplinks.merge(from, change, Double::sum);
            downlinks.merge(endpoint, change, Double::sum);
            common = null;
            Filler.LOG.debug("the link from {} to {} {}", from, endpoint, described(rate));
        }
    }

    static String described(double rate) {
        return (rate == Filler.LOCAL_RATE ? "is on the loopback and not measured; it counts as " : "carries ")
                + Math.round(rate / 1e3) + " kbit/s";
    }

    /** The slower direction of an endpoint's link; 0 if nothing was measured. */
    synchronized double rate(String endpoint) {
        return Math.min(uplink(endpoint), downlink(endpoint));
    }

    private double uplink(String endpoint) {
        return uplinks.getOrDefault(endpoint, 0.0);
    }

    private double downlink(String endpoint) {
        return downlinks.getOrDefault(endpoint, 0.0);
    }

    /**
     * The rates as one endpoint needs them. The slowest is unknown until all worker endpoints have a rate. The server endpoint's uplink is never slow,
     * because it carries the answers.
     *
     * @param joined the endpoints that are connected to the first one
     */
    synchronized MeasuredLinks of(String endpoint, String first, Set<String> joined, double roundTrip) {
        if (common == null || !common.joined.equals(joined)) {
            common = common(first, Set.copyOf(joined));
        }
        double uplink = joined.contains(endpoint) && rate(endpoint) > 0 ? uplink(endpoint) : Double.NaN;
        return new MeasuredLinks(common.slowest, common.downlink, uplink, roundTrip);
    }

    private Common common(String first, Set<String> joined) {
        double downlink = joined.stream()
                .filter(each -> rate(each) > 0)
                .mapToDouble(this::downlink)
                .min()
                .orElse(Double.NaN);
        Predicate<String> counts =
                each -> each.equals(first) || joined.contains(each) && !MeasuredLinks.isSlow(uplink(each), downlink);
        double slowest = reported.entrySet().stream()
                .filter(each -> counts.test(each.getKey()))
                .flatMap(each -> each.getValue().entrySet().stream())
                .filter(each -> each.getKey().equals(first) || joined.contains(each.getKey()))
                .mapToDouble(Map.Entry::getValue)
                .min()
                .orElse(Double.NaN);
        return new Common(joined, joined.stream().allMatch(each -> rate(each) > 0) ? slowest : Double.NaN, downlink);
    }

    /**
     * As {@link #of}, if the server endpoint only relays. The worker endpoints' uplinks then carry the answers, and a message crosses two links. An
     * endpoint's link is shared by its messages to all other endpoints.
     */
    synchronized MeasuredLinks relayed(String endpoint, Set<String> joined, double roundTrip) {
        List<String> measured = joined.stream().filter(each -> rate(each) > 0).toList();
        double answers = Math.min(
                measured.stream().mapToDouble(this::uplink).max().orElse(Double.NaN),
                measured.stream().mapToDouble(this::downlink).min().orElse(Double.NaN));
        double slowest = measured.stream()
                .mapToDouble(this::uplink)
                .filter(uplink -> !MeasuredLinks.isSlow(uplink, answers))
                .reduce(answers, Math::min);
        return new MeasuredLinks(
                measured.size() == joined.size() ? slowest / Math.max(1, joined.size() - 1) : Double.NaN,
                answers,
                measured.contains(endpoint) ? uplink(endpoint) : Double.NaN,
                2 * roundTrip);
    }

    static byte[] bytes(MeasuredLinks links) {
        return ByteBuffer.allocate(4 * Double.BYTES)
                .putDouble(links.slowest())
                .putDouble(links.downlink())
                .putDouble(links.uplink())
                .putDouble(links.roundTrip())
                .array();
    }

    static MeasuredLinks read(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new MeasuredLinks(in.getDouble(), in.getDouble(), in.getDouble(), in.getDouble());
    }
}
