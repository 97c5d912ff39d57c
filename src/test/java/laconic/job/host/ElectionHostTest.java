package laconic.job.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import laconic.job.election.Promise;
import laconic.job.election.Rules;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.call.OwnerCall;
import laconic.network.connection.Access;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.socket.ProxySettings;
import org.junit.jupiter.api.Test;

/** Tests elections over real connections on the loopback. */
class ElectionHostTest {

    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<String> notices = new CopyOnWriteArrayList<>();

    private ElectionHost machine(String id, Token token, SharedInvitation invitation) throws ClusterException {
        Rules rules = new Rules(1, 2, 2, TIMEOUT.toNanos(), 0);
        var machine = new ElectionHost.Machine(id, true, rules, Promise.NONE, promise -> {});
        return new ElectionHost(token, Optional.ofNullable(invitation), null, machine, notices::add);
    }

    @Test
    void aCopyAndAStrangerAreRefusedAndATokenStopsNothing() throws Exception {
        String address;
        try (ServerSocket free = new ServerSocket(0)) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        SharedInvitation invitation = new SharedInvitation(List.of(address), SECRET, "");
        Token token = invitation.token();
        try (ElectionHost leader = machine("north", token, invitation);
                ElectionHost worker = machine("south", token, null)) {
            await().atMost(TIMEOUT).until(() -> leader.standing().leadsIn(1));
            leader.network().openServer(invitation, "", (call, out) -> out.writeUTF("stopped"));
            assertThat(refusalOf("south", token)).startsWith("the machine south is in the run already, at 127.0.0.1");
            try (ElectionHost stranger =
                    machine("east", new SharedInvitation(List.of(address), SECRET + "x", "").token(), null)) {
                await().atMost(TIMEOUT).until(() -> notices.toString().contains("has another secret"));
                assertThat(stranger.standing().term()).isZero();
            }

            Dialer holder = new Access(TlsIdentity.create(), token, new ProxySettings(Map.of())).dialer(address);
            assertThatThrownBy(() -> holder.dial(address).greet(holder.call(Hello.Purpose.STOP)))
                    .isInstanceOf(IOException.class);
            OwnerCall.STOP.make(
                    invitation, address, TIMEOUT, in -> assertThat(in.readUTF()).isEqualTo("stopped"));

            leader.commit(1, new byte[] {7}, true);
            await().atMost(TIMEOUT)
                    .until(() -> Arrays.equals(worker.standing().entry().content(), new byte[] {7}));
        }
    }

    private String refusalOf(String id, Token token) throws Exception {
        try (ElectionHost refused = machine(id, token, null)) {
            return refused.dismissal()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .reason();
        }
    }
}
