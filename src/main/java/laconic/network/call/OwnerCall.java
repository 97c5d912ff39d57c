package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.connection.Connection;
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
        try (CallStreams streams = CallStreams.dial(invitation, address, purpose, silence)) {
            reader.read(streams.in());
        } catch (EOFException e) {
            throw new IOException("it does not lead", e);
        }
    }

    /** See {@link CallStreams#serve}. */
    public void serve(Connection connection, Token token, Service service) throws IOException {
        CallStreams.serve(
                connection, token, Timeouts.current().checkpoint(), streams -> service.answer(this, streams.out()));
    }
}
