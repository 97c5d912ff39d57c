package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.socket.Threads;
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
        Dialer dialer = Access.of(invitation).dialer(address);
        try (Connection connection = dialer.dial(address)) {
            connection.greet(dialer.call(purpose));
            run(request, connection);
        } catch (Connection.Refused e) {
            throw new IOException("it has another secret, another --run, or another release", e);
        } catch (EOFException e) {
            throw new IOException("it has closed the connection", e);
        }
    }

    /** Answers each request on a thread of its own. */
    static Port listen(SharedInvitation invitation, int port, KeeperCall answer) throws ClusterException {
        Listener listener = Access.of(invitation).listener(port, (connection, hello) -> {
            try (connection) {
                if (hello.purpose() == Hello.Purpose.KEEPER) {
                    serve(connection, invitation.token(), answer);
                }
            }
        });
        Threads threads = new Threads("keeper");
        listener.start(threads);
        return new Port(listener.port(), () -> threads.end("the keeper has ended"));
    }

    /** Answers a caller that has shown the invitation's key, and closes the connection. */
    static void serve(Connection connection, Token token, KeeperCall answer) throws IOException {
        try (connection) {
            if (Arrays.equals(connection.peerFingerprint(), token.fingerprint())) {
                connection.welcome(new Connection.Welcome("", ""));
                run(answer, connection);
            }
        }
    }

    private static void run(KeeperCall call, Connection connection) throws IOException {
        int silenceMillis =
                4 * Timeouts.millis(Timeouts.current().reply()); // The other end may be flushing a large file.
        connection.expectHeartbeats(silenceMillis);
        DataOutputStream out = new DataOutputStream(new FilterOutputStream(connection.out()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                CompletableFuture<Boolean> isLate = new CompletableFuture<>();
                isLate.completeOnTimeout(true, silenceMillis, TimeUnit.MILLISECONDS)
                        .thenRun(connection::close);
                connection.out().write(bytes, offset, length);
                connection.out().flush();
                isLate.cancel(false);
            }
        });
        call.exchange(connection.in(), out);
        out.flush();
    }
}
