package laconic.actor.wire;

import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import com.typesafe.config.Config;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import laconic.network.ClusterException;
import laconic.network.socket.Port;
import laconic.network.socket.TcpConnection;
import laconic.network.tls.LoggingTrust;
import laconic.network.tls.TlsEngines;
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
    private static final int GREETING_BYTES_MAX = 1 << 12;

    /** @param sender empty in an unknown greeting, or with another key */
    private record Greeting(boolean hasKey, String sender) {}

    private final long key = new SecureRandom().nextLong() >>> 1;
    private final ActorSystem<?> system;
    private final ActorRefResolver names;
    /** Null without TLS. */
    private final TlsEngines tls;

    private final Port listening;

    /** The accepted connections, each with its sender's address. */
    private final Map<TcpConnection, String> incoming = new ConcurrentHashMap<>();

    private final Map<Address, DirectConnection> outgoing = new HashMap<>();

    private DirectPort(ActorSystem<?> system) throws IOException, ClusterException {
        this.system = system;
        Config settings = system.settings().config();
        names = ActorRefResolver.get(system);
        tls = settings.hasPath(TlsEngines.DIRECTORY)
                ? new TlsEngines(Path.of(settings.getString(TlsEngines.DIRECTORY)))
                : null;
        listening =
                new Port(new InetSocketAddress(AkkaSettings.bindHost(settings), settings.getInt(PORT)), this::verify);
        listening.start();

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
        return listening.number();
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
        connection.open(tls, system.address());
        return connection;
    }

    /** Closes the connections to and from a member that the cluster has removed. */
    public synchronized void disconnect(Address member) {
        DirectConnection connection = outgoing.remove(member);
        if (connection != null) {
            connection.close("the member was removed");
        }
        incoming.forEach((accepted, sender) -> {
            if (sender.equals(member.toString())) {
                accepted.close();
            }
        });
    }

    static void greet(DataOutputStream out, long key, Address sender) throws IOException {
        out.writeInt(GREETING);
        out.writeLong(key);
        out.writeUTF(sender.toString());
    }

    private Greeting readGreeting(DataInputStream in) throws IOException {
        boolean isOfThisRelease = in.readInt() == GREETING;
        boolean hasKey = in.readLong() == key;
        return new Greeting(hasKey, hasKey && isOfThisRelease ? in.readUTF() : "");
    }

    /** Checks the certificate and the key. */
    private void verify(TcpConnection connection) {
        if (tls != null) {
            connection.secure(tls.createServerSSLEngine(connection.host(), 0));
        }
        connection.readOne(GREETING_BYTES_MAX, this::readGreeting).whenComplete((greeting, failure) -> {
            if (failure instanceof SSLException) {
                refuse(
                        connection,
                        failure instanceof NotSslRecordException ? "it does not speak TLS" : failure.getMessage());
            } else if (failure == null && !greeting.hasKey) {
                refuse(connection, "it has not the key of this port");
            } else if (failure == null && listening.release(connection) && !greeting.sender.isEmpty()) {
                serve(connection, greeting.sender);
            } else {
                connection.close();
            }
        });
    }

    private void serve(TcpConnection connection, String sender) {
        incoming.put(connection, sender);
        connection.closed().thenRun(() -> incoming.remove(connection));
        DirectReceiver.start(
                connection, new DirectStream.Reader(to -> names.<TransportMessage>resolveActorRef(to)::tell));
    }

    private void refuse(TcpConnection connection, String reason) {
        if (listening.release(connection)) {
            LoggingTrust.refused("from " + connection.host() + " to the direct port", reason);
        }
        connection.close();
    }

    private synchronized void closeAll() {
        listening.close();
        incoming.keySet().forEach(TcpConnection::close);
        outgoing.values().forEach(connection -> connection.close("this member ends"));
    }
}
