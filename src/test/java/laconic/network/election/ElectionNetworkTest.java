package laconic.network.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import laconic.Ports;
import laconic.network.auth.SharedInvitation;
import laconic.network.routing.Relay;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the places and failures of machines on the loopback. A relay stands for a name, which may lead to the wrong machine. */
class ElectionNetworkTest {

    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Relay first = new Relay();
    private final Relay second = new Relay();
    private final SharedInvitation invitation =
            new SharedInvitation(List.of(first.address(), second.address()), SECRET, "");
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(first, second));

    ElectionNetworkTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void aMachineGivesUpAStaleAddressAndLearnsItsOwn() throws Exception {
        Machine north = new Machine("north");
        second.leadTo(north.port());
        north.awaitEvents("place 1");

        Machine south = new Machine("south");
        north.awaitCallers("south");
        first.leadTo(north.port());
        second.leadTo(south.port());

        north.awaitEvents("place 1", "place lost", "place 0");
        south.awaitEvents("place 1");
        north.awaitCallers("south");
        south.awaitCallers("north");
    }

    @Test
    void twoMachinesThatHaveEachOthersAddressesExchangeThem() throws Exception {
        Machine north = new Machine("north");
        Machine south = new Machine("south");
        first.leadTo(south.port());
        second.leadTo(north.port());
        north.awaitCallers("south");
        south.awaitCallers("north");

        first.leadTo(north.port());
        second.leadTo(south.port());

        north.awaitEvents("place 1", "place lost", "place 0");
        south.awaitEvents("place 0", "place lost", "place 1");
    }

    @Test
    void aMachineKeepsAnAddressAtWhichItHearsItselfOrNobody() throws Exception {
        Machine north = new Machine("north");
        Machine south = new Machine("south");
        first.leadTo(north.port());
        north.awaitCallers("south");
        awaitChecksAt(first);

        first.leadTo(Relay.NOWHERE);
        awaitChecksAt(first);

        assertThat(north.events).containsExactly("place 0");
        assertThat(north.network.liveMachines()).containsExactly("south");
        assertThat(south.events).isEmpty();
    }

    /** A check has ended when the next one begins. */
    private static void awaitChecksAt(Relay address) {
        int before = address.connections();
        await().atMost(TIMEOUT).until(() -> address.connections() >= before + 2);
    }

    @Test
    void theEndOfADiallerIsReportedAndAClosingIsNot() throws Exception {
        Machine north = new Machine("north");
        first.leadTo(north.port());
        var stranger = new SharedInvitation(invitation.token().addresses(), SECRET + "x", "");

        Machine failing = new Machine("south", stranger, 0, notice -> {
            throw new IllegalStateException("a bug");
        });

        failing.awaitEvents("this machine can no longer reach the election: java.lang.IllegalStateException: a bug");
        north.awaitEvents("place 0");
        north.network.close();
        assertThat(north.events).containsExactly("place 0");
    }

    /** A relay stands for a tunnel here. */
    @Test
    void onlyADirectConnectionsEndSpeaksForTheEndOfItsMachine() throws Exception {
        int port = Ports.handOver(Ports.reserve());
        var mixed = new SharedInvitation(List.of(first.address(), "127.0.0.1:" + port), SECRET, "");
        Machine behindTunnel = new Machine("north", mixed, 0, notice -> {});
        Machine direct = new Machine("east", mixed, port, notice -> {});
        first.leadTo(behindTunnel.port());
        Machine south = new Machine("south", mixed, 0, notice -> {});
        await().atMost(TIMEOUT).until(() -> {
            behindTunnel.network.links().broadcast(new byte[1]);
            direct.network.links().broadcast(new byte[1]);
            return south.heard.size() == 2;
        });

        int before = first.connections();
        behindTunnel.network.links().disconnect();
        await().atMost(TIMEOUT).until(() -> first.connections() > before + 1);
        direct.network.close();

        await().atMost(TIMEOUT).until(() -> south.disconnected.contains(1));
        assertThat(south.disconnected).doesNotContain(0);
    }

    private final class Machine implements ElectionLinks.Receiver {

        private final List<String> events = new CopyOnWriteArrayList<>();
        private final List<Integer> disconnected = new CopyOnWriteArrayList<>();
        private final Set<String> heard = ConcurrentHashMap.newKeySet();
        private final ElectionNetwork network;

        Machine(String id) throws Exception {
            this(id, invitation, 0, notice -> {});
        }

        Machine(String id, SharedInvitation own, int port, Consumer<String> notices) throws Exception {
            network = new ElectionNetwork(own.token(), Optional.of(own.identity()), port, id, this, notices);
            opened.add(network);
            network.start();
        }

        int port() {
            return network.port();
        }

        void awaitEvents(String... expected) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(events).containsExactly(expected));
        }

        void awaitCallers(String... expected) {
            await().atMost(TIMEOUT).until(() -> network.liveMachines().equals(Set.of(expected)));
        }

        @Override
        public void onRequest(String from, byte[] request) {
            heard.add(from);
        }

        @Override
        public void onAnswer(String from, byte[] answer) {}

        @Override
        public void onPlace(int place) {
            events.add("place " + place);
        }

        @Override
        public void onPlaceLost() {
            events.add("place lost");
        }

        @Override
        public void onDisconnected(int place) {
            disconnected.add(place);
        }

        @Override
        public void onRefused(String sentence) {
            events.add(sentence);
        }

        @Override
        public void onExcluded(String sentence) {
            events.add(sentence);
        }

        @Override
        public void onFailure(String sentence) {
            events.add(sentence);
        }
    }
}
