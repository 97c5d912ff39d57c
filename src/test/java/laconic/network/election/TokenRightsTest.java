package laconic.network.election;

import static laconic.job.Jobs.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import laconic.job.status.LeaderSearch;
import laconic.network.ClusterException;
import laconic.network.auth.Pass;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.routing.Relay;
import laconic.network.routing.ServerEndpoint;
import laconic.network.socket.Failures;
import laconic.network.socket.ProxySettings;
import laconic.process.ExitCodes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests on the loopback what each pass may do at the port of a machine that may lead. */
class TokenRightsTest {
    private final Relay relay = new Relay();
    private final String address = relay.address();
    private final SharedInvitation invitation =
            new SharedInvitation(List.of(address), "0123456789abcdef".repeat(2), "");
    private final Token lima = invitation.token().forName("lima", invitation.identity());
    private final Dialer dialer =
            new Access(TlsIdentity.create(), lima, new ProxySettings(Map.of())).dialer(lima.serverName());
    private final List<ElectionNetwork> networks = new ArrayList<>();
    private final CompletableFuture<String> exclusion = new CompletableFuture<>();
    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final List<RunCall> answered = new CopyOnWriteArrayList<>();
    private final ElectionNetwork standby = start(invitation.token(), Optional.of(invitation.identity()), "north/1");

    TokenRightsTest() throws Exception {
        relay.leadTo(standby.port());
        standby.serveCalls((call, in, out) -> {
            answered.add(call);
            out.writeBoolean(true);
        });
    }

    @AfterEach
    void close() throws IOException {
        networks.forEach(ElectionNetwork::close);
        relay.close();
    }

    private ElectionNetwork start(Token token, Optional<TlsIdentity> key, String id) throws ClusterException {
        Integer port = key.isPresent() ? 0 : null;
        ElectionNetwork network = new ElectionNetwork(token, key, port, id, new ExclusionReceiver(), notices::add);
        networks.add(network);
        network.start();
        return network;
    }

    private void call(Caller caller, RunCall call) throws IOException {
        caller.call(call, address, PATIENCE, (in, out) -> in.readBoolean());
    }

    private Hello election(Pass pass, String id) {
        return new Hello.Election(pass, id, 0, address, 0);
    }

    private static void assertRefused(CompletableFuture<?> welcome, Class<? extends IOException> refusal) {
        assertThatThrownBy(() -> Failures.await(welcome)).isExactlyInstanceOf(refusal);
    }

    @Test
    void aTokenSeesTheRunAndOnlyTheOwnerSteersIt() throws IOException {
        List<RunCall> ofOwner = List.of(RunCall.MIRROR, RunCall.STOP, RunCall.REMOVE, RunCall.OUTPUT);
        List<RunCall> ofAll =
                List.of(RunCall.LOG, RunCall.STATUS, RunCall.PAGE, RunCall.CODE, RunCall.REFUSAL, RunCall.MODEL);
        assertThat(Stream.concat(ofOwner.stream(), ofAll.stream())).containsOnly(RunCall.values());

        for (Token token : List.of(lima, invitation.token())) {
            Caller holder = Caller.of(token, Optional.empty());
            for (RunCall call : ofOwner) {
                assertThatThrownBy(() -> call(holder, call)).isInstanceOf(IOException.class);
            }
            for (RunCall call : ofAll) {
                call(holder, call);
            }
            assertThat(answered).isEqualTo(ofAll);
            answered.clear();
        }
        for (RunCall call : ofOwner) {
            call(Caller.of(invitation), call);
        }
        assertThat(answered).isEqualTo(ofOwner);
    }

    @Test
    void aTokenForANameVotesOnlyUnderThatName() {
        for (String other : List.of("oslo/1", "lima2/1", "north/1")) {
            assertRefused(dialer.ask(address, election(lima.pass(), other)), Connection.Refused.class);
        }
        assertThat(dialer.ask(address, election(lima.pass(), "lima/1"))).succeedsWithin(PATIENCE);
    }

    @Test
    void twoMachinesWithOneNamesTokenGetAWarning() throws ClusterException {
        start(lima, Optional.empty(), "lima/1");
        start(invitation.token(), Optional.empty(), "oslo/1");
        start(invitation.token(), Optional.empty(), "oslo/2");
        start(lima, Optional.empty(), "lima/2");

        await().atMost(PATIENCE).until(() -> !notices.isEmpty());
        assertThat(notices).singleElement().asString().startsWith("warning: two machines use the token of lima, at ");
    }

    @Test
    void neitherThePeersPassNorAChangedNameOpensACallOrTheElection() {
        Pass renamed = new Pass(Pass.Kind.OWN, "oslo", lima.pass().secret());
        Hello.Route route = dialer.call(Hello.Purpose.STATUS).route();

        var welcomes = Stream.of(lima.peerPass(), renamed)
                .flatMap(pass -> Stream.of(new Hello.Call(pass, Hello.Purpose.STATUS, route), election(pass, "oslo/1")))
                .map(hello -> dialer.ask(address, hello))
                .toList();

        welcomes.forEach(each -> assertRefused(each, Connection.Refused.class));
        assertThat(answered).isEmpty();
    }

    @Test
    void aStandbyExcludesARemovedNameAndStillRefusesItAsTheSuccessor() throws Exception {
        start(lima, Optional.empty(), "lima/1");
        start(invitation.token().forName("oslo", invitation.identity()), Optional.empty(), "oslo/1");
        await().atMost(PATIENCE).until(() -> standby.liveMachines().equals(Set.of("lima/1", "oslo/1")));

        standby.remove(List.of("lima"));

        assertThat(exclusion).succeedsWithin(PATIENCE).asString().contains("owner has removed");
        await().atMost(PATIENCE).until(() -> standby.liveMachines().equals(Set.of("oslo/1")));
        assertThatThrownBy(() -> new LeaderSearch(Caller.of(lima, Optional.empty())).status())
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCodes.BAD_INPUT))
                .hasMessageContaining("owner has removed");
        try (ServerEndpoint successor = standby.openServer("")) {
            assertRefused(dialer.probe(address, ""), Connection.Removed.class);
            assertThat(Access.of(invitation).dialer(successor.name()).probe(address, ""))
                    .succeedsWithin(PATIENCE);
        }
    }

    private final class ExclusionReceiver implements ElectionLinks.Receiver {
        @Override
        public void onExcluded(String sentence) {
            exclusion.complete(sentence);
        }

        @Override
        public void onRequest(String from, byte[] request) {}

        @Override
        public void onAnswer(String from, byte[] answer) {}

        @Override
        public void onPlace(int place) {}

        @Override
        public void onPlaceLost() {}

        @Override
        public void onDisconnected(int place) {}

        @Override
        public void onRefused(String sentence) {}

        @Override
        public void onFailure(String sentence) {}
    }
}
