package laconic.experiment;

import java.util.List;

/**
 * The experiment's section {@code network}: the latency, bandwidth, packet loss and compute time that the simulator models.
 *
 * @param latencyNanos one way, ≥ 0
 * @param up bits per second of a worker's or peer's own link towards others; infinite for no limit
 * @param down bits per second of the link towards a worker
 * @param computeNanos time of one gradient step
 * @param stragglerFraction share of workers, the last ones, that compute slower
 * @param stragglerSlowdown by this factor, ≥ 1
 * @param loss probability that a message loses a packet, which the transport sends again
 * @param server the server's own link, which all workers share
 */
public record NetworkConfig(
        long latencyNanos,
        double up,
        double down,
        long computeNanos,
        double stragglerFraction,
        double stragglerSlowdown,
        double loss,
        Server server) {

    /** The server's link in bits per second, shared by all workers: {@code up} to them, {@code down} from them; infinite for no limit. */
    public record Server(double up, double down) {

        public static final Server UNLIMITED = new Server(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);
    }

    private static final Key<Long> LATENCY = Key.of("latency", Kind.duration(), 0L, "latency in one direction");
    private static final Key<Double> UP =
            Key.of("up", Kind.rate(), Double.POSITIVE_INFINITY, "bandwidth from a worker or peer");
    private static final Key<Double> DOWN =
            Key.of("down", Kind.rate(), Double.POSITIVE_INFINITY, "bandwidth to a worker");
    private static final Key<Long> COMPUTE = Key.of("compute", Kind.duration(), 0L, "time of one gradient step");
    private static final Key<Double> FRACTION = Key.of(
            "fraction",
            Kind.number("a number in [0, 1]", x -> x >= 0 && x <= 1),
            0.0,
            "share of workers that compute slower: the last ones");
    private static final Key<Double> SLOWDOWN =
            Key.of("slowdown", Kind.atLeast(1), 1.0, "how many times slower they are");
    private static final Key<Settings> STRAGGLER =
            Settings.section("straggler", List.of(FRACTION, SLOWDOWN), "workers that compute slower");

    private static final Key<Double> LOSS = Key.optional(
            "loss",
            Kind.probability(),
            "share of messages that lose a packet, and so arrive a round trip later; absent: none");
    private static final Key<Double> SERVER_UP =
            Key.optional("up", Kind.rate(), "bandwidth from the server to all workers together; absent: unlimited");
    private static final Key<Double> SERVER_DOWN =
            Key.optional("down", Kind.rate(), "bandwidth from all workers together to the server; absent: unlimited");
    private static final Key<Settings> SERVER = Key.optional(
            "server",
            Settings.kind(List.of(SERVER_UP, SERVER_DOWN), "server"),
            "the server's own link, which all workers share: { up = 1 Gbit, down = 1 Gbit }; absent: unlimited");

    static final List<Key<?>> KEYS = List.of(LATENCY, UP, DOWN, COMPUTE, STRAGGLER, LOSS, SERVER);

    /** A network without loss, whose server's link has no limit. */
    public NetworkConfig(
            long latencyNanos,
            double up,
            double down,
            long computeNanos,
            double stragglerFraction,
            double stragglerSlowdown) {
        this(latencyNanos, up, down, computeNanos, stragglerFraction, stragglerSlowdown, 0, Server.UNLIMITED);
    }

    static NetworkConfig of(Settings s) {
        if (s.get(LOSS) != null && s.get(LOSS) > 0 && s.get(LATENCY) == 0) {
            throw s.place(LOSS).refuse("needs latency: a lost packet arrives a round trip later");
        }
        Settings straggler = s.get(STRAGGLER);
        Settings server = s.get(SERVER);
        double unlimited = Double.POSITIVE_INFINITY;
        return new NetworkConfig(
                s.get(LATENCY),
                s.get(UP),
                s.get(DOWN),
                s.get(COMPUTE),
                straggler.get(FRACTION),
                straggler.get(SLOWDOWN),
                s.getOr(LOSS, 0.0),
                server == null
                        ? Server.UNLIMITED
                        : new Server(server.getOr(SERVER_UP, unlimited), server.getOr(SERVER_DOWN, unlimited)));
    }

    /** A copy whose compute time is multiplied by {@code steps}. */
    public NetworkConfig withSteps(double steps) {
        long nanos = Math.round(computeNanos * steps);
        return new NetworkConfig(latencyNanos, up, down, nanos, stragglerFraction, stragglerSlowdown, loss, server);
    }

    /** Each worker's effective network when {@code workers} workers share the server's link. */
    public NetworkConfig shared(double workers) {
        return new NetworkConfig(
                latencyNanos,
                Math.min(up, server.down / workers),
                Math.min(down, server.up / workers),
                computeNanos,
                stragglerFraction,
                stragglerSlowdown,
                loss,
                Server.UNLIMITED);
    }

    /** The time of worker i's gradient step, of n workers. */
    public long computeNanos(int i, int n) {
        boolean straggles = i >= n - Math.round(stragglerFraction * n);
        return straggles ? Math.round(computeNanos * stragglerSlowdown) : computeNanos;
    }

    /** Whether nothing takes time, so that the virtual clock never advances. */
    public boolean instant() {
        return latencyNanos == 0
                && computeNanos == 0
                && up == Double.POSITIVE_INFINITY
                && down == up
                && server.equals(Server.UNLIMITED);
    }
}
