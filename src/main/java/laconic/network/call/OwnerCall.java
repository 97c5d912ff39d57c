package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.process.Timeouts;

/** A request to the leader that needs the invitation's key. The token is not enough. */
public enum OwnerCall {
    /** The answer is the stream of a {@link laconic.store.FolderMirror}. */
    MIRROR(Hello.Purpose.MIRROR),
    /** The answer is a sentence, when the run has stopped, and whether a keeper lacks its checkpoint. */
    STOP(Hello.Purpose.STOP);

    @FunctionalInterface
    public interface Service {
        void answer(OwnerCall call, DataOutputStream out) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    public interface Reader {
        void read(DataInputStream in) throws IOException;
    }

    private final Hello.Purpose purpose;

    OwnerCall(Hello.Purpose purpose) {
        this.purpose = purpose;
    }

    /**
     * @param silence the longest wait for the answer's next bytes
     * @throws IOException if the machine does not answer, or does not lead
     */
    public void make(SharedInvitation invitation, String address, Duration silence, Reader reader) throws IOException {
        Dialer dialer = Access.of(invitation).dialer(address);
        try (Connection connection = dialer.dial(address)) {
            connection.greet(dialer.call(purpose));
            connection.expectHeartbeats(Timeouts.millis(silence));
            reader.read(connection.in());
        } catch (Connection.Refused e) {
            throw new IOException("it has another secret, another --run, or another release", e);
        } catch (EOFException e) {
            throw new IOException("it does not lead", e);
        }
    }

    public void serve(Connection connection, Token token, Service service) throws IOException, InterruptedException {
        try (connection) {
            if (!Arrays.equals(connection.peerFingerprint(), token.fingerprint())) {
                throw new IOException("the caller lacks the invitation's key");
            }
            connection.welcome(new Connection.Welcome("", ""));
            service.answer(this, connection.out());
            connection.out().flush();
        }
    }
}
