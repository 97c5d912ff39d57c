package laconic.job.machine;

import static laconic.job.Jobs.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import laconic.job.Ending;
import laconic.job.HostedVoting;
import laconic.job.Jobs;
import laconic.job.Voting;
import laconic.job.VotingPort;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Promise;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.network.connection.Access;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.socket.Failures;
import laconic.network.socket.ProxySettings;
import laconic.process.ExitCodes;
import org.junit.jupiter.api.Test;

/** Tests elections over real connections on the loopback. */
class LinkNetworkTest {
    private static final String SECRET = "0123456789abcdef".repeat(2);

    private final List<String> notices = new CopyOnWriteArrayList<>();

    /** A machine that only votes, and has no disk. */
    private final class Voter implements VotingPort, AutoCloseable {
        final LinkNetwork network;
        final HostedVoting voting;

        Voter(String id, Token token, Optional<TlsIdentity> key) throws ClusterException {
            network = new LinkNetwork(
                    new LinkNetwork.Way(token, key, null, null, Optional.empty()), id, "", notices::add);
            voting = new HostedVoting(Jobs.elected(id, 2, token.addresses()), this);
        }

        @Override
        public Promise stored() {
            return Promise.NONE;
        }

        @Override
        public OptionalInt knownPlace() {
            return OptionalInt.empty();
        }

        @Override
        public void connect(Consumer<Voting.Event> receiver) {
            network.connect(receiver);
        }

        @Override
        public void broadcast(ElectionMessage.Request request) {
            network.broadcast(request);
        }

        @Override
        public void send(String machine, ElectionMessage message) {
            network.send(machine, message);
        }

        @Override
        public void disconnect() {
            network.disconnect();
        }

        @Override
        public CompletableFuture<Void> store(Promise promise) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {
            voting.close();
            network.close();
        }
    }

    @Test
    void aCopyAndAStrangerAreRefusedAndATokenStopsNothing() throws Exception {
        String address;
        try (ServerSocket free = new ServerSocket(0)) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        SharedInvitation invitation = new SharedInvitation(List.of(address), SECRET, "");
        Token token = invitation.token();
        try (Voter leader = new Voter("north", token, Optional.of(invitation.identity()));
                Voter worker = new Voter("south", token, Optional.empty())) {
            await().atMost(PATIENCE).until(() -> leader.voting.standing().leadsIn(1));
            leader.network.serveCalls((call, in, out) -> out.writeUTF("stopped"));
            try (Voter copy = new Voter("south", token, Optional.empty())) {
                Ending refusal = copy.voting.awaitExclusion();
                assertThat(refusal.reason()).startsWith("the machine south is in the run already, at 127.0.0.1");
                assertThat(refusal.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
            }
            Token other = new SharedInvitation(List.of(address), SECRET + "x", "").token();
            try (Voter stranger = new Voter("east", other, Optional.empty())) {
                await().atMost(PATIENCE).until(() -> notices.toString().contains("has another secret"));
                assertThat(stranger.voting.standing().term()).isZero();
            }

            Dialer holder = new Access(TlsIdentity.create(), token, new ProxySettings(Map.of())).dialer(address);
            assertThatThrownBy(() -> Failures.await(holder.ask(address, holder.call(Hello.Purpose.STOP))))
                    .isInstanceOf(IOException.class);
            Caller.of(invitation)
                    .call(
                            RunCall.STOP,
                            address,
                            PATIENCE,
                            (in, out) -> assertThat(in.readUTF()).isEqualTo("stopped"));

            assertThat(leader.voting.commit(1, new byte[] {7})).isTrue();
            await().atMost(PATIENCE)
                    .until(() -> Arrays.equals(worker.voting.standing().entry().content(), new byte[] {7}));
        }
    }
}
