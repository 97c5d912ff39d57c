package laconic.network.connection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.socket.Threads;
import laconic.network.tls.LoggingTrust;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An endpoint's open port. Anyone may connect, so a connection has a short time to show the secret. If too many connections wait, the oldest one
 * of the address with the most is closed. So silent connections cannot keep a worker out. The failure of a connection closes only that connection.
 */
public final class Listener {

    /** Takes over a connection that has shown the secret. An exception closes the connection. */
    @FunctionalInterface
    public interface Admitted {
        void accept(Connection connection, Hello hello) throws IOException, InterruptedException;
    }

    public static final int UNVERIFIED_MAX = 256;

    /** A wrong secret is answered after this time. With the limit above, that bounds the guesses in a second. */
    private static final long REFUSAL_MILLIS = 1000;

    private static final long PAUSE_MILLIS = 1000;
    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private final ServerSocket port = new ServerSocket();
    private final SSLContext context;
    private final Token token;
    private final Admitted admitted;
    /** The connections that have not shown the secret yet, the oldest first. */
    private final List<Socket> unverified = new ArrayList<>();

    /** Binds the port. Connections are accepted from {@link #start} on. */
    Listener(InetSocketAddress at, TlsIdentity identity, Token token, Admitted admitted) throws IOException {
        this.token = token;
        this.admitted = admitted;
        context = identity.context(fingerprint -> false);
        try {
            port.setReuseAddress(true);
            port.bind(at, UNVERIFIED_MAX);
        } catch (IOException e) {
            port.close();
            throw e;
        }
    }

    public int port() {
        return port.getLocalPort();
    }

    public void start(Threads threads) {
        threads.onEnd(() -> Threads.close(port));
        threads.start(() -> {
            while (!port.isClosed()) {
                try {
                    take(port.accept(), threads);
                } catch (IOException e) { // A shortage of file descriptors persists, so pause before the retry.
                    LOG.debug("a connection was not accepted", e);
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        });
    }

    private void take(Socket socket, Threads threads) {
        try {
            add(socket);
            threads.start(() -> verify(socket));
        } catch (RuntimeException | OutOfMemoryError e) {
            closeFailed(socket, e);
        }
    }

    private void closeFailed(Socket socket, Throwable cause) {
        Threads.warn("the connection from " + socket.getInetAddress().getHostAddress() + " has failed", cause);
        drop(socket);
        Threads.close(socket);
    }

    private synchronized void add(Socket socket) {
        if (unverified.size() == UNVERIFIED_MAX) {
            Map<Object, Long> counts =
                    unverified.stream().collect(Collectors.groupingBy(Socket::getInetAddress, Collectors.counting()));
            drop(unverified.stream()
                    .max(Comparator.comparing(each -> counts.get(each.getInetAddress())))
                    .orElseThrow());
        }
        unverified.add(socket);
        CompletableFuture.delayedExecutor(Connection.HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> drop(socket));
    }

    private synchronized void drop(Socket socket) {
        if (unverified.remove(socket)) {
            LoggingTrust.REFUSED.increment();
            Threads.close(socket);
        }
    }

    private synchronized boolean trust(Socket socket) {
        return unverified.remove(socket);
    }

    /** Scanners reach every open port, so only a wrong secret is logged. */
    private void verify(Socket socket) {
        try {
            Connection connection = new Connection(socket, context, false);
            Hello hello = connection.readHello().orElse(null);
            if (hello != null && !(token.hasSecret(hello.secret()) && hello.fits(token))) {
                Thread.sleep(REFUSAL_MILLIS);
                connection.refuseSecret();
                trust(socket);
                LoggingTrust.refused("from " + connection.host(), "its token is not this run's");
            } else if (hello != null && trust(socket)) {
                admitted.accept(connection, hello);
                return;
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("a connection has ended in its handshake", e);
        } catch (RuntimeException | Error e) {
            closeFailed(socket, e);
        }
        drop(socket);
        Threads.close(socket);
    }
}
