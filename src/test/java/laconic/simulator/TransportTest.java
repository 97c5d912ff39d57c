package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import laconic.Laconic;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.NetworkConfig;
import laconic.math.SeededRandomness;
import laconic.node.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the simulator's realistic network: the transport retransmits lost packets, and all workers share the server's link. */
class TransportTest {

    private static final long MILLI = 1_000_000;
    private static final double HEADER_BITS = 8 * 28;

    private static Laconic.Result run(String... overrides) {
        return Laconic.simulate(Experiment.parse("""
                workers = 20
                problem { type = quadratic, dimension = 50, strong-convexity = 0.1 }
                method { type = gd, step = 0.1 }
                network { latency = 5ms, compute = 5ms }
                evaluate.every = 10
                stop.rounds = 200
                """, "the test", Path.of(""), List.of(overrides)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "method={ type = gd, step = 0.1 }",
                "method={ type = mcm, step = 0.05, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }",
                "method={ type = choco-sgd, step = 0.05, gossip { type = top-k, ratio = 0.25 } }"
            })
    void onePercentOfLossCostsLessThanTwiceTheTime(String method) {
        Laconic.Result whole = run(method);
        Laconic.Result lossy = run(method, "network.loss=0.01");

        assertThat(lossy.digest()).isEqualTo(whole.digest());
        assertThat(lossy.last().nanos() / (double) whole.last().nanos()).isBetween(1.05, 2.0);
    }

    /** A message is lost k times with probability p^k (1 − p), and late by 2^k − 1 round trips then. */
    @Test
    void lostPacketsComeRoundTripsLater() {
        double p = 0.2;
        Links links = links(new NetworkConfig(
                10 * MILLI,
                Double.POSITIVE_INFINITY,
                Double.POSITIVE_INFINITY,
                0,
                0,
                1,
                p,
                NetworkConfig.Server.UNLIMITED));
        int messages = 20_000;
        long[] roundTrips = IntStream.range(0, messages)
                .mapToLong(k -> {
                    long now = k * 3_600_000L * MILLI;
                    return (arrival(links, now) - now - 10 * MILLI) / (20 * MILLI);
                })
                .toArray();

        for (int times = 0; times < 4; times++) {
            long late = (1 << times) - 1;
            double share = IntStream.range(0, messages)
                            .filter(k -> roundTrips[k] == late)
                            .count()
                    / (double) messages;
            double expected = Math.pow(p, times) * (1 - p);
            assertThat(share)
                    .as("lost %s times", times)
                    .isCloseTo(expected, within(4 * Math.sqrt(expected * (1 - expected) / messages)));
        }
    }

    @Test
    void nothingOvertakesALostPacket() {
        Links links = links(new NetworkConfig(
                10 * MILLI,
                Double.POSITIVE_INFINITY,
                Double.POSITIVE_INFINITY,
                0,
                0,
                1,
                0.2,
                NetworkConfig.Server.UNLIMITED));

        long[] arrivals = IntStream.range(0, 1000)
                .mapToLong(k -> arrival(links, k * MILLI))
                .toArray();

        assertThat(arrivals).isSorted();
    }

    private static Links links(NetworkConfig network) {
        return new Links(1, network, FaultsConfig.NONE, new SeededRandomness(7, 1));
    }

    private static long arrival(Links links, long now) {
        return links.carry(0, 1, 100, now, now).get(0).at();
    }

    /** A round is two latencies, a gradient, and the time that the server's link takes for the bits of all messages. */
    @ParameterizedTest
    @ValueSource(ints = {20, 1000})
    void theServersLinkCarriesTheSumOfTheMessages(int workers) {
        List<Row> rows = run("workers=" + workers, "network.server={ up = 1 Gbit, down = 1 Gbit }", "stop.rounds=20")
                .rows();
        Row from = rows.get(1);
        Row to = rows.get(2);
        double rounds = to.round() - from.round();

        double bits =
                to.upBits() - from.upBits() + to.downBits() - from.downBits() + rounds * 2 * workers * HEADER_BITS;
        double seconds = rounds * (5e-3 + 2 * 5e-3) + bits / 1e9;

        assertThat(bits).isGreaterThan(rounds * workers * 2 * 50 * Float.SIZE - 1);
        assertThat((to.nanos() - from.nanos()) / 1e9).isCloseTo(seconds, within(1e-6));
    }
}
