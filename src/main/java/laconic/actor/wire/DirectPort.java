package laconic.actor.wire;

import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import com.typesafe.config.Config;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import laconic.network.ClusterException;
import laconic.network.socket.Threads;
import laconic.network.tls.LoggingTrust;
import laconic.network.tls.TlsEngines;
import laconic.process.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's port for direct TCP connections beside Akka, and the owner of its outgoing ones. They are faster: Akka copies every byte about
 * six times, and passes every message through several threads.
 *
 * <p>A node that receives frames through Akka offers this port and its random key in a {@link TransportMessage.Credit}. The sender's member
 * then opens one {@link DirectConnection} for all its nodes.
 */
public final class DirectPort implements Extension {

    /** The key of the port in Akka's settings; 0 for any. */
    public static final String PORT = "laconic.bulk-port";

    /** The key in Akka's settings that turns direct connections on. */
    public static final String ENABLED = "laconic.direct";

    /** The heartbeat byte that a receiver sends. The first heartbeat accepts the connection. */
    static final int HEARTBEAT = 1;

    /** The last byte is the version. Earlier releases have 2 and 3, and use Akka with this one. */
    private static final int GREETING = 'L' << 24 | 'b' << 16 | 'l' << 8 | 4;

    private static final ExtensionId<DirectPort> ID = new ExtensionId<>() {
        @Override
        public DirectPort createExtension(ActorSystem<?> system) {
            try {
                return new DirectPort(system);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (ClusterException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final int UNVERIFIED_MAX = 256;
    private static final long PAUSE_NANOS = 5_000_000_000L;

    private final long key = new SecureRandom().nextLong() >>> 1;
    private final ActorSystem<?> system;
    private final ActorRefResolver names;
    /** Null without TLS. */
    private final TlsEngines tls;

    private final ServerSocket listening;
    /** Limits the connections that have not shown the key yet. */
    private final Semaphore unverified = new Semaphore(UNVERIFIED_MAX);

    /** The accepted connections, each with its sender's address; that address is empty before the greeting. */
    private final Map<Socket, String> incoming = new ConcurrentHashMap<>();

    private final Map<Address, DirectConnection> outgoing = new HashMap<>();

    private DirectPort(ActorSystem<?> system) throws IOException, ClusterException {
        this.system = system;
        Config settings = system.settings().config();
        names = ActorRefResolver.get(system);
        tls = settings.hasPath(TlsEngines.DIRECTORY)
                ? new TlsEngines(Path.of(settings.getString(TlsEngines.DIRECTORY)))
                : null;
        listening = new ServerSocket();
        listening.bind(new InetSocketAddress(AkkaSettings.bindHost(settings), settings.getInt(PORT)));
        Threads.daemon("direct-port", this::listen);
        ActorSystems.onShutdown(
                system, CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "end-direct", this::closeAll);
    }

    /**
     * A member's port, which listens from the first call on; null without a network, or if direct connections are off.
     *
     * @throws UncheckedIOException if it cannot listen
     */
    public static DirectPort of(ActorSystem<?> system) {
        Config settings = system.settings().config();
        return settings.hasPath(ENABLED) && settings.getBoolean(ENABLED) ? system.registerExtension(ID) : null;
    }

    int port() {
        return listening.getLocalPort();
    }

    long key() {
        return key;
    }

    /** The name by which the actor's own member finds it. */
    String nameOf(ActorRef<?> actor) {
        return names.toSerializationFormat(actor);
    }

    /** The connection to a member that has offered this port and key. It may still be opening, or have failed. */
    synchronized DirectConnection connect(Address member, int port, long key) {
        DirectConnection known = outgoing.get(member);
        boolean same = known != null && known.leadsTo(port, key);
        if (same && !known.needsReplacing()) {
            return known;
        }
        if (known != null) {
            known.close("the member has started again");
        }
        DirectConnection connection = new DirectConnection(member, port, key, same);
        outgoing.put(member, connection);
        Threads.daemon("direct-to-" + member.hostPort(), () -> connection.run(tls, system.address()));
        return connection;
    }

    /** Closes the connections to and from a member that the cluster has removed. */
    public synchronized void disconnect(Address member) {
        DirectConnection connection = outgoing.remove(member);
        if (connection != null) {
            connection.close("the member was removed");
        }
        incoming.forEach((socket, sender) -> {
            if (sender.equals(member.toString())) {
                Threads.close(socket);
            }
        });
    }

    private void listen() {
        while (!listening.isClosed()) {
            try {
                Socket socket = listening.accept();
                if (unverified.tryAcquire()) {
                    incoming.put(socket, "");
                    Threads.daemon("direct-from-" + socket.getInetAddress().getHostAddress(), () -> serve(socket));
                } else {
                    refuse(socket, "too many connections have not shown the key yet");
                    socket.close();
                }
            } catch (IOException e) {
                if (!listening.isClosed()) { // A shortage of file descriptors persists, so pause before the retry.
                    LOG.warn("a direct connection was not accepted: {}", e.toString());
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private void serve(Socket socket) {
        try (Socket plain = socket;
                Socket secured = verify(plain)) {
            if (secured != null) {
                secured.setSoTimeout(0);
                DirectStream.Reader frames = new DirectStream.Reader(
                        new DataInputStream(new BufferedInputStream(withHeartbeats(secured))),
                        to -> names.<TransportMessage>resolveActorRef(to)::tell);
                while (true) {
                    frames.deliver(secured.getOutputStream());
                }
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("a direct connection has ended", e);
        } finally {
            incoming.remove(socket);
        }
    }

    static void greet(DataOutputStream out, long key, Address sender) throws IOException {
        out.writeInt(GREETING);
        out.writeLong(key);
        out.writeUTF(sender.toString());
        out.flush();
    }

    /** Checks the certificate and the key. Returns the connection, encrypted if TLS is on; null if it is refused. */
    private Socket verify(Socket plain) throws IOException {
        try {
            plain.setSoTimeout(Timeouts.millis(Timeouts.current().handshake()));
            plain.setKeepAlive(true);
            Socket secured = tls == null ? plain : tls.secure(plain, null, 0);
            DataInputStream in = new DataInputStream(secured.getInputStream());
            int greeting = in.readInt();
            if (in.readLong() != key) {
                refuse(plain, "it has not the key of this port");
                return null;
            }
            if (greeting != GREETING) {
                return null;
            }
            incoming.put(plain, in.readUTF());
            secured.getOutputStream().write(HEARTBEAT);
            return secured;
        } catch (SSLException e) {
            refuse(plain, e.getMessage());
            return null;
        } finally {
            unverified.release();
        }
    }

    private static void refuse(Socket socket, String reason) {
        LoggingTrust.refused("from " + socket.getInetAddress().getHostAddress() + " to the direct port", reason);
    }

    /** The socket's input, which answers arriving bytes with heartbeats for the sender's {@link LivenessDetector}. */
    private static InputStream withHeartbeats(Socket socket) throws IOException {
        return new FilterInputStream(socket.getInputStream()) {
            private long heartbeatAt = System.nanoTime();

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = in.read(bytes, offset, length);
                if (System.nanoTime() - heartbeatAt > LivenessDetector.HEARTBEAT_NANOS) {
                    heartbeatAt = System.nanoTime();
                    socket.getOutputStream().write(HEARTBEAT);
                }
                return count;
            }
        };
    }

    private synchronized void closeAll() {
        Threads.close(listening);
        incoming.keySet().forEach(Threads::close);
        outgoing.values().forEach(connection -> connection.close("this member ends"));
    }
}
