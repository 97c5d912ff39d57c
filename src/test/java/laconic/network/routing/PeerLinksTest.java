package laconic.network.routing;

import static laconic.network.routing.Inbox.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import laconic.network.ClusterException;
import laconic.network.auth.Invitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.link.Link;
import laconic.network.socket.Failures;
import laconic.network.socket.ProxySettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests on the loopback who gets a link to a worker's port, and what a removal does to the links. */
class PeerLinksTest {
    private final Invitation invitation = Invitation.create();
    private final ServerEndpoint first = new ServerEndpoint(invitation, 0, "");
    private final Token common = invitation.token("127.0.0.1:" + first.port());
    private final Token lima = common.forName("lima", invitation.identity());
    private final Token oslo = common.forName("oslo", invitation.identity());
    private final List<WorkerEndpoint> workers = new ArrayList<>();

    /** What the workers' ports have got. */
    private final List<Hello> greetings = new CopyOnWriteArrayList<>();

    PeerLinksTest() throws ClusterException {}

    @AfterEach
    void close() {
        workers.forEach(WorkerEndpoint::close);
        first.cutOff();
    }

    private static Access access(Token token) {
        return new Access(TlsIdentity.create(), token, new ProxySettings(Map.of()));
    }

    private WorkerEndpoint join(Token token) throws Exception {
        Access access = access(token);
        WorkerEndpoint endpoint = new WorkerEndpoint(access, notice -> {});
        workers.add(endpoint);
        Listener listener = access.listener(0, (connection, hello) -> {
            endpoint.accept(connection, hello);
            greetings.add(hello);
        });
        listener.start(endpoint.lifetime());
        endpoint.follow(token.address(), listener.port());
        endpoint.awaitAdmission(Optional.of(TIMEOUT));
        return endpoint;
    }

    private WorkerEndpoint joinWithoutPort(Token token) throws Exception {
        WorkerEndpoint endpoint = new WorkerEndpoint(access(token), notice -> {});
        workers.add(endpoint);
        endpoint.follow(token.address(), 0);
        endpoint.awaitAdmission(Optional.of(TIMEOUT));
        return endpoint;
    }

    private void awaitAllLinks() {
        await().atMost(TIMEOUT).until(() -> workers.stream().allMatch(each -> each.linkCount() == workers.size()));
    }

    @Test
    void aWorkersPortSeesNoTokensSecret() throws Exception {
        for (Token token : List.of(common, lima, oslo)) {
            join(token);
        }
        awaitAllLinks();

        assertThat(greetings).extracting(Hello::purpose).contains(Hello.Purpose.PROBE, Hello.Purpose.CONTROL);
        assertThat(greetings)
                .allSatisfy(hello -> assertThat(hello.pass().secret())
                        .isNotEqualTo(common.pass().secret())
                        .isNotEqualTo(lima.pass().secret())
                        .isNotEqualTo(oslo.pass().secret()));
    }

    @Test
    void aWorkersPortTakesALinkOnlyWhenTheDirectoryHasThatEndpoint() throws Exception {
        WorkerEndpoint cloud = join(common);
        await().atMost(TIMEOUT).until(() -> cloud.directory().listens(cloud.name()));
        Access late = access(lima);
        String name = TlsIdentity.name("late", late.identity().fingerprint());
        Dialer toCloud = late.dialer(cloud.name());
        Hello.Link hello = toCloud.hello(name, Hello.Purpose.CONTROL, 1, 0);

        var welcome = toCloud.ask(cloud.directory().endpoints().get(cloud.name()), hello);
        await().atMost(TIMEOUT).until(() -> greetings.stream().anyMatch(each -> each.purpose() == hello.purpose()));
        assertThat(cloud.admission(hello)).isNotDone();
        assertThat(cloud.links()).doesNotContainKey(name);

        Dialer toFirst = late.dialer(first.name());
        Hello.Link greeting = toFirst.hello(name, Hello.Purpose.CONTROL, 2, 0);
        Failures.await(toFirst.open(common.address(), () -> greeting, (connection, answer) -> connection));

        assertThat(welcome).succeedsWithin(TIMEOUT).isEqualTo(new Connection.Welcome(name, ""));
    }

    @Test
    void thePeersPassDoesNotOpenTheServerEndpoint() {
        Dialer dialer = access(lima).dialer(first.name());
        Hello hello = new Hello.Link(lima.peerPass(), Hello.Purpose.CONTROL, "", 1, 0, null);

        assertThatThrownBy(() -> Failures.await(dialer.ask(common.address(), hello)))
                .isInstanceOf(IOException.class);
        assertThat(first.endpoints()).isEmpty();
        assertThat(dialer.probe(common.address(), "")).succeedsWithin(TIMEOUT);
    }

    @Test
    void aRemovalEndsOnlyTheLinksOfThatName() throws Exception {
        WorkerEndpoint removed = join(lima);
        WorkerEndpoint named = join(oslo);
        // Between two ports a link may be replaced once, when the later port has been probed and the other end dials.
        WorkerEndpoint unnamed = joinWithoutPort(common);
        awaitAllLinks();
        Link toRemoved = named.links().get(removed.name());
        Link toUnnamed = named.links().get(unnamed.name());

        first.removals().add(List.of("lima"));
        first.onRemoval();

        assertThat(toRemoved.lifetime().ended()).succeedsWithin(TIMEOUT);
        assertThat(removed.exclusion()).succeedsWithin(TIMEOUT).asString().contains("owner has removed");
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(first.endpoints()).containsOnly(named.name(), unnamed.name());
            assertThat(named.links()).containsOnlyKeys(first.name(), unnamed.name());
            assertThat(unnamed.links()).containsOnlyKeys(first.name(), named.name());
            assertThat(named.directory().endpoints()).doesNotContainKey(removed.name());
        });
        assertThat(toUnnamed.lifetime().hasEnded()).isFalse();
        assertThatThrownBy(
                        () -> Failures.await(access(lima).dialer(first.name()).probe(common.address(), "")))
                .isInstanceOf(Connection.Removed.class);
    }

    @Test
    void aRemovalByASuccessorFindsTheEndpointsOfAnEarlierDirectory() {
        PeerGate gate = new PeerGate();
        var earlier = new EndpointDirectory(
                Map.of("at-a", "", "at-b", ""), Set.of(), Map.of("at-a", "lima", "at-b", "oslo"), Set.of());
        var later = new EndpointDirectory(Map.of(), Set.of("hash"), Map.of(), Set.of("lima"));

        assertThat(gate.onDirectory(EndpointDirectory.of(earlier.bytes()))).isEmpty();
        assertThat(gate.onDirectory(EndpointDirectory.of(later.bytes()))).containsExactly("at-a");
    }
}
