package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import laconic.compress.coding.DecodeException;
import laconic.job.election.Promise;
import laconic.job.election.Rules;
import laconic.network.ClusterException;
import org.junit.jupiter.api.Test;

/** Tests what follows from a shared secret, and what a machine without it cannot do. */
class SharedInvitationTest {

    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final List<String> LEADERS = List.of("a.example:2551", "[fd00::2]:2551");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<String> notices = new CopyOnWriteArrayList<>();

    /** The token's secret is from Python's hmac. Stored runs know the server by its name. */
    @Test
    void everyMachineAndEveryReleaseDerivesTheSameKeys() throws Exception {
        Token token =
                Token.parse(new SharedInvitation(LEADERS, SECRET, "").token().text());

        assertThat(HexFormat.of().formatHex(token.secret())).isEqualTo("cc299e4ee930c7521fa10147e69eaf42");
        assertThat(token.serverName()).isEqualTo("server-ba25be67b2b335a2");
        assertThat(token.addresses()).isEqualTo(LEADERS);
        assertThat(token.hasElection()).isTrue();
    }

    @Test
    void onlyItsRunOpensASealedState() throws Exception {
        byte[] sealed = new SharedInvitation(LEADERS, SECRET, "").seal(new byte[] {1, 2, 3});

        assertThat(new SharedInvitation(List.of("moved:1"), SECRET, "").unseal(sealed))
                .containsExactly(1, 2, 3);
        assertThatThrownBy(() -> new SharedInvitation(LEADERS, SECRET, "second").unseal(sealed))
                .isInstanceOf(DecodeException.class);
    }

    @Test
    void badInputIsRefusedWithoutTheSecret() {
        assertThatThrownBy(() -> new SharedInvitation(LEADERS, "password", ""))
                .hasMessageContaining("at least 32")
                .hasMessageNotContaining("password");
        assertThatThrownBy(() -> new SharedInvitation(List.of("a:1", "a:1"), SECRET, ""))
                .hasMessageContaining("given twice");
        assertThatThrownBy(() -> new SharedInvitation(List.of("0.0.0.0:1"), SECRET, ""))
                .hasMessageContaining("cannot be dialled");
    }

    private ElectionNetwork machine(String id, Token token, SharedInvitation invitation) throws ClusterException {
        Rules rules = new Rules(1, 2, 2, TIMEOUT.toNanos(), 0);
        var machine = new ElectionHost.Machine(id, true, rules, Promise.NONE, promise -> {});
        return new ElectionNetwork(token, Optional.ofNullable(invitation), null, machine, notices::add);
    }

    @Test
    void aCopyAndAStrangerAreRefusedAndATokenStopsNothing() throws Exception {
        String address;
        try (ServerSocket free = new ServerSocket(0)) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        SharedInvitation invitation = new SharedInvitation(List.of(address), SECRET, "");
        Token token = invitation.token();
        try (ElectionNetwork leader = machine("north", token, invitation);
                ElectionNetwork worker = machine("south", token, null)) {
            await().atMost(TIMEOUT).until(() -> leader.election().standing().leadsIn(1));
            leader.openServer(invitation, "", (call, out) -> out.writeUTF("stopped"));
            assertThat(refusalOf("south", token)).startsWith("the machine south is in the run already, at 127.0.0.1");
            try (ElectionNetwork stranger =
                    machine("east", new SharedInvitation(List.of(address), SECRET + "x", "").token(), null)) {
                await().atMost(TIMEOUT).until(() -> notices.toString().contains("has another secret"));
                assertThat(stranger.election().standing().term()).isZero();
            }

            Dialer holder = new Access(Identity.create(), token, new ProxySettings(Map.of())).dialer(address);
            assertThatThrownBy(() -> holder.dial(address).greet(holder.hello("", Connection.Purpose.STOP, 0, 0)))
                    .isInstanceOf(IOException.class);
            OwnerCall.STOP.make(
                    invitation, address, TIMEOUT, in -> assertThat(in.readUTF()).isEqualTo("stopped"));

            leader.election().commit(1, new byte[] {7}, true);
            await().atMost(TIMEOUT)
                    .until(() ->
                            Arrays.equals(worker.election().standing().entry().content(), new byte[] {7}));
        }
    }

    private String refusalOf(String id, Token token) throws Exception {
        try (ElectionNetwork refused = machine(id, token, null)) {
            return refused.election()
                    .dismissal()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .reason();
        }
    }
}
