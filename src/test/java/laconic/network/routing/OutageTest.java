package laconic.network.routing;

import static laconic.network.routing.Inbox.TIMEOUT;
import static laconic.network.routing.Inbox.random;
import static laconic.network.routing.Inbox.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import laconic.network.auth.Invitation;
import laconic.network.link.Link;
import laconic.network.socket.Bandwidth;
import laconic.node.event.MeasuredLinks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests links through outages and under injected limits. The first endpoint is behind a {@link Relay}. */
class OutageTest {

    private final Invitation invitation = Invitation.create();
    private final Relay relay = new Relay();
    private final ServerEndpoint first = new ServerEndpoint(invitation, 0, "");
    private final List<WorkerEndpoint> workers = new ArrayList<>();

    OutageTest() throws Exception {
        relay.leadTo(first.port());
    }

    @AfterEach
    void close() throws IOException {
        workers.forEach(WorkerEndpoint::close);
        first.close();
        relay.close();
    }

    private WorkerEndpoint join(String address, Integer port) throws Exception {
        WorkerEndpoint endpoint = WorkerEndpoint.open(invitation.token(address), port, TIMEOUT, notice -> {});
        workers.add(endpoint);
        return endpoint;
    }

    /** Small and large frames may overtake each other, so each kind has its own order. */
    private static void assertArrive(List<Integer> lengths, Inbox inbox) throws InterruptedException {
        List<Integer> arrived = new ArrayList<>();
        while (arrived.size() < lengths.size()) {
            Inbox.Arrived next = inbox.next();
            next.taken().run();
            assertThat(Arrays.equals(next.bytes(), random(next.bytes().length))).isTrue();
            arrived.add(next.bytes().length);
        }
        Collector<Integer, ?, ?> bySize = Collectors.partitioningBy(length -> length > Link.SMALL);
        assertThat(arrived.stream().collect(bySize)).isEqualTo(lengths.stream().collect(bySize));
    }

    @Test
    void resetsAmidTheFramesLoseAndRepeatNone() throws Exception {
        WorkerEndpoint worker = join(relay.address(), null);
        Link link = first.links().get(worker.name());
        Inbox atFirst = Inbox.of(first);
        Inbox atWorker = Inbox.of(worker);
        Random draws = new Random(1);
        for (int reset = 0; reset < 4; reset++) {
            List<Integer> lengths = draws.ints(60, 1, 4 * Link.SMALL)
                    .distinct()
                    .mapToObj(length -> length % 7 == 0 ? 20 * length : length)
                    .toList();
            int before = relay.connections();
            relay.resetAfter(
                    draws.nextInt(lengths.stream().mapToInt(length -> length).sum()));
            for (int length : lengths) {
                send(worker, first, random(length));
                send(first, worker, random(length));
            }

            assertArrive(lengths, atFirst);
            assertArrive(lengths, atWorker);
            assertThat(relay.connections()).isGreaterThan(before);
        }
        assertThat(first.links().get(worker.name())).isSameAs(link);
    }

    @Test
    void aSilentLinkResumesFromANewAddressWhereTheOthersThenDial() throws Exception {
        WorkerEndpoint worker = join(relay.address(), 0);
        String member = worker.name() + ":7";
        Inbox inbox = Inbox.of(first);
        await().atMost(TIMEOUT).until(() -> first.directory().listens(worker.name()));
        long before = System.nanoTime();

        relay.moveTo(InetAddress.getByName("127.0.0.2"));
        List.of(10, 1_000_000).forEach(length -> send(worker, first, random(length)));

        assertArrive(List.of(10, 1_000_000), inbox);
        assertThat(first.isConnectedSince(member, before)).isTrue();
        await().atMost(TIMEOUT).until(() -> first.addressOf(member).startsWith("127.0.0.2:"));
    }

    /** The tests' time-out of two minutes would outlast these waits. */
    @Test
    void aGoodbyeOrAClosedDirectConnectionNeedsNoTimeOut() throws Exception {
        WorkerEndpoint leaving = join(relay.address(), null);
        WorkerEndpoint dying = join("127.0.0.1:" + first.port(), null);
        Inbox inbox = Inbox.of(first);
        send(dying, first, random(1));
        assertThat(inbox.next()).isNotNull();

        leaving.close();
        dying.leaveServer();

        await().atMost(TIMEOUT).until(() -> first.endpoints().isEmpty());
    }

    @Test
    void aLimitedLinkIsMeasuredAndThenFollowedInEachDirection() throws Exception {
        WorkerEndpoint worker = join("127.0.0.1:" + first.port(), null);
        Inbox atFirst = Inbox.of(first);
        Inbox atWorker = Inbox.of(worker);
        first.limit(Map.of(worker.name(), new Bandwidth(1e6, 4e6)));
        first.measureLinks().join();
        assertThat(first.measuredLinks().slowest()).isPositive();

        for (Bandwidth limit : List.of(new Bandwidth(1e6, 4e6), new Bandwidth(4e6, 1e6))) {
            first.limit(Map.of(worker.name(), limit));
            await().atMost(TIMEOUT).untilAsserted(() -> {
                send(worker, first, random((int) (limit.out() / Byte.SIZE)));
                send(first, worker, random((int) (limit.in() / Byte.SIZE)));
                atFirst.next().taken().run();
                atWorker.next().taken().run();

                // The upper margin is for the packets that pass together.
                MeasuredLinks measured = worker.measuredLinks();
                assertThat(measured.uplink() / limit.out()).isBetween(0.8, 1.2);
                assertThat(measured.downlink() / limit.in()).isBetween(0.8, 1.2);
                assertThat(measured.hasSlowUplink()).isEqualTo(limit.out() < limit.in());
            });
        }
    }

    @Test
    void aNewcomerGetsTheLimitOfTheWorkersThatLackAMachine() throws Exception {
        first.limit(Map.of("a lost machine", new Bandwidth(Double.POSITIVE_INFINITY, 8e6)));
        WorkerEndpoint worker = join("127.0.0.1:" + first.port(), null);
        Inbox inbox = Inbox.of(worker);
        send(first, worker, random(1));
        assertThat(inbox.next()).isNotNull();
        long began = System.nanoTime();

        send(first, worker, random(500_000));

        assertThat(inbox.next().bytes()).isEqualTo(random(500_000));
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(490));
    }
}
