package laconic.simulator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import laconic.experiment.FaultsConfig;
import laconic.experiment.NetworkConfig;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.node.Odds;

/**
 * The simulated network links: they decide whether a message arrives, when, how often, and whether it is corrupted. A link carries one
 * message after another; what happens to a message is decided by the seed, the link and its number there.
 */
final class Links {

    static final double HEADER_BITS = 8 * 28;

    /** A reordered message is late by up to ten latencies, or by up to this time if that is longer. */
    private static final long LEAST_LATENESS = 10_000_000L;

    /** The longest that a transport waits before it sends a packet again (RFC 6298, 2.5). */
    private static final long TIMEOUT_MAX = 60_000_000_000L;

    /** The first index for packet losses in a message's draw, beyond the indices that {@link Odds} uses. */
    private static final int PACKETS = 100;

    /** The state of the link from one node to another. */
    static final class Link {
        private final long number;
        private long sent;
        private int underWay;
        private long last;

        Link(long number) {
            this.number = number;
        }

        void arrived() {
            underWay--;
        }
    }

    /**
     * One arrival of a message.
     *
     * @param changed whether its bytes have changed, which their checksum shows
     */
    record Arrival(Link link, long at, boolean changed) {}

    private final int n;
    private final NetworkConfig network;
    private final FaultsConfig config;
    private final SeededRandomness randomness;
    private final Map<Long, Link> links = new HashMap<>();
    private final long[] slow;
    /** For each node, when its link is free to send and to receive. The hub's entries are those of its own link. */
    private final long[] upFree;

    private final long[] downFree;
    private long faults;

    Links(int n, NetworkConfig network, FaultsConfig config, SeededRandomness randomness) {
        this.n = n;
        this.network = network;
        this.config = config;
        this.randomness = randomness;
        slow = LongStream.rangeClosed(0, n).map(i -> config.slowNanos((int) i)).toArray();
        upFree = new long[n + 1];
        downFree = new long[n + 1];
    }

    /** How often a message was lost, repeated or delayed, beyond what its link asks for. */
    long faults() {
        return faults;
    }

    /** Whether a partition has separated a node from the hub for at least {@code timeout}. */
    boolean parted(int i, long now, long timeout) {
        return config.partitions().stream()
                .anyMatch(each ->
                        each.workers().contains(i) && now - timeout >= each.atNanos() && now < each.backNanos());
    }

    /** Resets a node's link, because a new process has no messages in flight. */
    void renew(int node) {
        upFree[node] = 0;
        downFree[node] = 0;
    }

    /** Whether a message shares the hub's own link with those of other nodes. */
    boolean shares(int from, int to) {
        return hubRate(from, to) < Double.POSITIVE_INFINITY;
    }

    private double hubRate(int from, int to) {
        return from == n ? network.server().up() : to == n ? network.server().down() : Double.POSITIVE_INFINITY;
    }

    /**
     * Registers a message on the hub's own link. Register all that begin at one moment before the first is {@linkplain #carry carried}:
     * they share the link, and finish together.
     */
    void share(int from, int to, long bits, long now) {
        long[] free = from == n ? upFree : downFree;
        free[n] = Math.max(now, free[n]) + nanos(bits + HEADER_BITS, hubRate(from, to));
    }

    /**
     * Puts a message on its link.
     *
     * @param start when it may leave, ≥ now
     */
    List<Arrival> carry(int from, int to, long bits, long now, long start) {
        boolean calm = now >= config.untilNanos();
        Link link = links.computeIfAbsent((long) from * (n + 1) + to, Link::new);
        long number = link.sent++;
        boolean full = !calm && config.queue() > 0 && link.underWay >= config.queue();
        if (full || isCut(from, to, now)) {
            faults++;
            return List.of();
        }
        Odds.Fate fate = calm || config.odds().none()
                ? Odds.Fate.FAIR
                : config.odds()
                        .fate(
                                randomness.draw(Purpose.NETWORK, (int) link.number, number),
                                Math.max(LEAST_LATENESS, 10 * network.latencyNanos()));
        long late = fate.lateNanos() + (calm ? 0 : slow[from]);
        faults += fate.count() + (late > fate.lateNanos() ? 1 : 0);
        if (fate.lost()) {
            return List.of();
        }
        long at = resent(link, number, arrivalNanos(from, to, bits + HEADER_BITS, start)) + late;
        link.underWay++;
        Arrival first = new Arrival(link, at, fate.corrupted());
        if (fate.repeatNanos() < 0) {
            return List.of(first);
        }
        link.underWay++;
        return List.of(first, new Arrival(link, at + fate.repeatNanos(), false));
    }

    /**
     * The arrival time of a message that may lose a packet. The sender notices the loss after a round trip, and doubles its wait each
     * further time (RFC 6298, 5.5). Later messages on the link wait for this one, as TCP preserves order.
     */
    private long resent(Link link, long number, long arrivalNanos) {
        if (network.loss() == 0) {
            return arrivalNanos;
        }
        double luck =
                randomness.draw(Purpose.NETWORK, (int) link.number, number).uniform(PACKETS);
        long timeout = 2 * network.latencyNanos();
        long at = arrivalNanos;
        for (double random = network.loss(); luck < random; random *= network.loss()) {
            faults++;
            at += timeout;
            timeout = Math.min(2 * timeout, TIMEOUT_MAX);
        }
        link.last = Math.max(link.last, at);
        return link.last;
    }

    /** The arrival time of the last bit. */
    private long arrivalNanos(int from, int to, double bits, long start) {
        long shared = shares(from, to) ? (from == n ? upFree : downFree)[n] : 0;
        return Math.max(shared, through(from, to, bits, start)) + network.latencyNanos();
    }

    /** The moment at which the worker's own link has carried a message. */
    private long through(int from, int to, double bits, long start) {
        boolean down = from == n;
        double rate = down ? network.down() : network.up();
        if (rate == Double.POSITIVE_INFINITY && config.limits().isEmpty()) {
            return start;
        }
        int worker = down ? to : from;
        long[] free = down ? downFree : upFree;
        free[worker] = sent(
                Math.max(start, free[worker]), bits, rate, worker, down ? FaultsConfig.Way.IN : FaultsConfig.Way.OUT);
        return free[worker];
    }

    private static long nanos(double bits, double rate) {
        return rate == Double.POSITIVE_INFINITY ? 0 : (long) Math.ceil(bits / rate * 1e9);
    }

    /** The moment at which a link has carried so many bits, at the rates that it has meanwhile. */
    private long sent(long begin, double bits, double usual, int worker, FaultsConfig.Way direction) {
        long at = begin;
        double left = bits;
        while (true) {
            double rate = Math.min(usual, config.rate(worker, direction, at));
            long until = config.nextChangeOfLimits(at);
            faults += rate < usual ? 1 : 0;
            long nanos = nanos(left, rate);
            if (nanos <= until - at) {
                return at + nanos;
            }
            left -= rate * (until - at) / 1e9;
            at = until;
        }
    }

    private boolean isCut(int from, int to, long now) {
        for (var partition : config.partitions()) {
            if (partition.cuts(from, to, now)) {
                return true;
            }
        }
        return false;
    }
}
