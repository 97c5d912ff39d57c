package laconic.network.routing;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import laconic.network.link.LinkMeter;
import laconic.network.link.LinkMeter.Rate;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.MeasuredLinks.Capacity;

/** The server endpoint's table of the rates that the endpoints have {@linkplain RateReporter reported}, in bits a second. */
final class LinkRates {

    private record Direction(String from, String to) {}

    /** The links of one endpoint together. */
    private record Sum(double all, double ofFull, double usual) {

        static final Sum NONE = new Sum(0, 0, 0);

        Sum plus(Sum other) {
            return new Sum(all + other.all, ofFull + other.ofFull, usual + other.usual);
        }

        /** An idle link stays a lower bound for ever, so most of the rate decides. */
        Rate rate() {
            return new Rate(all, 2 * ofFull > all, usual);
        }
    }

    /** What is equal for all endpoints. */
    private record Common(Set<String> joined, Rate slowest, double downlink) {}

    private static final Rate UNKNOWN = new Rate(Double.NaN, false);
    private static final Comparator<Rate> BY_RATE = Comparator.comparingDouble(Rate::bitsPerSecond);

    /** The log gets a line when a rate has changed by this factor. */
    private static final double LOGGED = 1.5;

    private final Map<Direction, Rate> reported = new HashMap<>();
    private final Map<Direction, Rate> logged = new HashMap<>();
    private final Map<String, Sum> uplinks = new HashMap<>();
    private final Map<String, Sum> downlinks = new HashMap<>();
    private boolean areSumsValid;

    /** Null after a report. It takes a pass over all pairs, and the first machine asks in every round. */
    private Common common;

    /** A lower bound never lowers a rate. An elected leader has two links to each machine, and one of them may be idle. */
    synchronized void onReport(String from, String to, Rate rate) {
        Direction direction = new Direction(from, to);
        Rate earlier = reported.getOrDefault(direction, UNKNOWN);
        double bits = rate.bitsPerSecond();
        if (bits > 0 && Double.isFinite(bits) && (rate.isFull() || !(bits < earlier.bitsPerSecond()))) {
            reported.put(direction, rate);
            onChange();
            log(direction, rate);
        }
    }

    private void log(Direction direction, Rate rate) {
        Rate last = logged.getOrDefault(direction, new Rate(0, false));
        double factor = rate.bitsPerSecond() / last.bitsPerSecond();
        if (Math.max(factor, 1 / factor) > LOGGED || rate.isFull() && !last.isFull()) {
            logged.put(direction, rate);
            LinkMeter.LOG.debug("the link from {} to {} {}", direction.from, direction.to, described(rate));
        }
    }

    static String described(Rate rate) {
        String verb = rate.isFull() ? "carries " : "carries at least ";
        return (rate.equals(RateReporter.LOCAL) ? "is on the loopback and not measured; it counts as " : verb)
                + Math.round(rate.bitsPerSecond() / 1e3) + " kbit/s";
    }

    /** For an endpoint that has left, or may have come back on another line. */
    synchronized void forget(String endpoint) {
        Predicate<Direction> touches = each -> each.from.equals(endpoint) || each.to.equals(endpoint);
        reported.keySet().removeIf(touches);
        logged.keySet().removeIf(touches);
        onChange();
    }

    private void onChange() {
        areSumsValid = false;
        common = null;
    }

    private Rate sum(Map<String, Sum> sums, String endpoint) {
        if (!areSumsValid) {
            uplinks.clear();
            downlinks.clear();
            reported.forEach((direction, rate) -> {
                Sum one = new Sum(rate.bitsPerSecond(), rate.isFull() ? rate.bitsPerSecond() : 0, rate.usual());
                uplinks.merge(direction.from, one, Sum::plus);
                downlinks.merge(direction.to, one, Sum::plus);
            });
            areSumsValid = true;
        }
        return sums.getOrDefault(endpoint, Sum.NONE).rate();
    }

    /** The slower direction of an endpoint's link; 0 if nothing was measured. */
    synchronized double rate(String endpoint) {
        return Math.min(uplink(endpoint).bitsPerSecond(), downlink(endpoint).bitsPerSecond());
    }

    /** As {@link #rate}, but a direction that was never full counts as fast as the fastest link. A busy processor must not cost a machine its slice. */
    synchronized double hopedRate(String endpoint) {
        if (rate(endpoint) == 0) {
            return 0;
        }
        double fastest = uplinks.keySet().stream().mapToDouble(this::rate).max().orElseThrow();
        return Stream.of(uplink(endpoint), downlink(endpoint))
                .filter(Rate::isFull)
                .mapToDouble(Rate::bitsPerSecond)
                .reduce(fastest, Math::min);
    }

    /** Links that share a line each reach its whole rate now and then. So only their usual rates add up to that line's. */
    synchronized Capacity capacity(String endpoint) {
        return rate(endpoint) > 0 ? new Capacity(most(uplink(endpoint)), most(downlink(endpoint))) : Capacity.UNKNOWN;
    }

    private static double most(Rate rate) {
        return rate.isFull() ? rate.usual() : Double.POSITIVE_INFINITY;
    }

    private Rate uplink(String endpoint) {
        return sum(uplinks, endpoint);
    }

    private Rate downlink(String endpoint) {
        return sum(downlinks, endpoint);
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
        Rate uplink = joined.contains(endpoint) && rate(endpoint) > 0 ? uplink(endpoint) : UNKNOWN;
        return links(common.slowest, common.downlink, uplink, roundTrip);
    }

    private static MeasuredLinks links(Rate slowest, double downlink, Rate uplink, double roundTrip) {
        return new MeasuredLinks(
                slowest.bitsPerSecond(),
                downlink,
                uplink.bitsPerSecond(),
                roundTrip,
                slowest.isFull(),
                uplink.isFull());
    }

    private Common common(String first, Set<String> joined) {
        double downlink = joined.stream()
                .filter(each -> rate(each) > 0)
                .mapToDouble(each -> downlink(each).bitsPerSecond())
                .min()
                .orElse(Double.NaN);
        Predicate<String> counts = each -> each.equals(first)
                || joined.contains(each) && !MeasuredLinks.isSlow(uplink(each).bitsPerSecond(), downlink);
        Rate slowest = reported.entrySet().stream()
                .filter(each -> counts.test(each.getKey().from))
                .filter(each -> each.getKey().to.equals(first) || joined.contains(each.getKey().to))
                .map(Map.Entry::getValue)
                .min(BY_RATE)
                .orElse(UNKNOWN);
        return new Common(joined, joined.stream().allMatch(each -> rate(each) > 0) ? slowest : UNKNOWN, downlink);
    }

    /**
     * As {@link #of}, if the server endpoint only relays. The worker endpoints' uplinks then carry the answers, and a message crosses two links. An
     * endpoint's link is shared by its messages to all other endpoints.
     */
    synchronized MeasuredLinks relayed(String endpoint, Set<String> joined, double roundTrip) {
        List<String> measured = joined.stream().filter(each -> rate(each) > 0).toList();
        Rate answers = slower(
                measured.stream().map(this::uplink).max(BY_RATE).orElse(UNKNOWN),
                measured.stream().map(this::downlink).min(BY_RATE).orElse(UNKNOWN));
        Rate slowest = measured.stream()
                .map(this::uplink)
                .filter(uplink -> !MeasuredLinks.isSlow(uplink.bitsPerSecond(), answers.bitsPerSecond()))
                .reduce(answers, LinkRates::slower);
        Rate share = new Rate(slowest.bitsPerSecond() / Math.max(1, joined.size() - 1), slowest.isFull());
        return links(
                measured.size() == joined.size() ? share : UNKNOWN,
                answers.bitsPerSecond(),
                measured.contains(endpoint) ? uplink(endpoint) : UNKNOWN,
                2 * roundTrip);
    }

    private static Rate slower(Rate one, Rate other) {
        return BY_RATE.compare(one, other) <= 0 ? one : other;
    }

    /** @param told null for nothing */
    static boolean isNews(MeasuredLinks links, MeasuredLinks told) {
        return told == null
                || links.isSlowestFull() != told.isSlowestFull()
                || links.isUplinkFull() != told.isUplinkFull()
                || RateReport.differ(links.slowest(), told.slowest())
                || RateReport.differ(links.downlink(), told.downlink())
                || RateReport.differ(links.uplink(), told.uplink())
                || RateReport.differ(links.own().up(), told.own().up())
                || RateReport.differ(links.own().down(), told.own().down())
                || RateReport.differ(links.roundTrip(), told.roundTrip());
    }

    static byte[] bytes(MeasuredLinks links) {
        return ByteBuffer.allocate(6 * Double.BYTES + 2)
                .putDouble(links.slowest())
                .putDouble(links.downlink())
                .putDouble(links.uplink())
                .putDouble(links.roundTrip())
                .put((byte) (links.isSlowestFull() ? 1 : 0))
                .put((byte) (links.isUplinkFull() ? 1 : 0))
                .putDouble(links.own().up())
                .putDouble(links.own().down())
                .array();
    }

    static MeasuredLinks read(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new MeasuredLinks(
                        in.getDouble(), in.getDouble(), in.getDouble(), in.getDouble(), in.get() != 0, in.get() != 0)
                .with(new Capacity(in.getDouble(), in.getDouble()));
    }
}
