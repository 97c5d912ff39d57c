package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.time.Duration;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.socket.Lifetime;
import laconic.process.Timeouts;

/** One end of a request to a run's keeper, or for another machine's files. Both ends must show the invitation's key. Neither waits for ever, not even to write. */
@FunctionalInterface
public interface KeeperCall {
    void exchange(DataInputStream in, DataOutputStream out) throws IOException;

    /** An open port. */
    record Port(int number, Runnable closer) implements AutoCloseable {
        @Override
        public void close() {
            closer.run();
        }
    }

    static void make(SharedInvitation invitation, String address, KeeperCall request) throws IOException {
        make(invitation, address, Hello.Purpose.KEEPER, request);
    }

    /** For {@link laconic.network.election.ElectionNetwork#serveFiles} at one of the invitation's addresses. */
    static void makeToMachine(SharedInvitation invitation, String address, KeeperCall request) throws IOException {
        make(invitation, address, Hello.Purpose.FILES, request);
    }

    private static void make(SharedInvitation invitation, String address, Hello.Purpose purpose, KeeperCall request)
            throws IOException {
        try (CallStreams streams = CallStreams.dial(Access.of(invitation), address, purpose, silence())) {
            run(request, streams);
        } catch (EOFException e) {
            throw new IOException("it has closed the connection", e);
        } catch (Connection.Refused e) {
            throw new IOException("it has another secret, another --run, or another release", e);
        }
    }

    /** Answers each request on a thread of its own. */
    static Port listen(SharedInvitation invitation, int port, KeeperCall answer) throws ClusterException {
        Listener listener = Access.of(invitation).listener(port, (connection, hello) -> {
            if (hello.purpose() != Hello.Purpose.KEEPER) {
                throw new IOException("a keeper does not serve " + hello.purpose());
            }
            serve(connection, invitation.token(), answer);
        });
        Lifetime lifetime = new Lifetime("the keeper's port");
        listener.start(lifetime);
        return new Port(listener.port(), () -> lifetime.end("the keeper has ended"));
    }

    /** See {@link CallStreams#serve}. */
    static void serve(Connection connection, Token token, KeeperCall answer) throws IOException {
        CallStreams.requireOwner(connection, token);
        CallStreams.serve(connection, silence(), streams -> run(answer, streams));
    }

    /** The other end may be flushing a large file. */
    private static Duration silence() {
        return Timeouts.current().reply().multipliedBy(4);
    }

    private static void run(KeeperCall call, CallStreams streams) throws IOException {
        DataOutputStream out = new DataOutputStream(new FilterOutputStream(streams.out()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                streams.out().write(bytes, offset, length);
                streams.out().flush();
            }
        });
        call.exchange(streams.in(), out);
        out.flush();
    }
}
