package laconic.cluster.wire;

import akka.Done;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.tls.TlsEngines;
import laconic.frame.CompositeBufferReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a member takes the frames of runs, and whence it sends them: over connections beside Akka's. Akka copies every byte half a dozen
 * times more, and passes every message through several threads and much code that has to be compiled.
 *
 * <p>A member that has got a frame in pieces says in its credit which port and key it has. From then on the sender has a {@link DirectConnection}
 * to it, or goes on by way of Akka where that port cannot be reached.
 */
public final class DirectPort implements Extension {

    /** Each has a connection of its own, so that small messages do not wait behind large ones. */
    public enum Size {
        LARGE(2),
        SMALL(3);

        /** The last byte of the greeting. */
        private final int mark;

        Size(int mark) {
            this.mark = mark;
        }
    }

    /** The way to one actor of another member. */
    public final class Route {

        private final Address member;
        private final String name;

        private Route(ActorRef<?> to) {
            member = to.path().address();
            name = names.toSerializationFormat(to);
        }

        /**
         * Sends a frame or a credit.
         *
         * @return the link that it goes over; null where none is open: then it does not go
         */
        public DirectConnection send(TransportMessage message) {
            DirectConnection link = links.get(message instanceof TransportMessage.Whole ? Size.LARGE : Size.SMALL)
                    .get(member);
            return link != null && link.send(name, message) ? link : null;
        }

        /**
         * The actor's member takes messages at a port of its own, from whoever knows the key.
         *
         * @return the link to it
         */
        public DirectConnection offered(Size size, int port, long key) {
            return link(member, size, port, key);
        }
    }

    /** Key in Akka's settings of the port; 0 for any. */
    public static final String PORT = "laconic.bulk-port";

    private static final int GREETING = 'L' << 24 | 'b' << 16 | 'l' << 8;

    /** The answer to a key that fits, and a heartbeat. */
    static final int WELCOME = 1;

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
    private static final int GREETING_MILLIS = 10_000;
    private static final int GREETED_MAX = 256;
    private static final long PAUSE_NANOS = 5_000_000_000L;

    private final long key = new SecureRandom().nextLong() >>> 1;
    private final ActorRefResolver names;
    /** Null without TLS. */
    private final TlsEngines tls;

    private final ServerSocket listening;
    /** Room for connections that have not shown the key yet. */
    private final Semaphore greeted = new Semaphore(GREETED_MAX);

    private final Set<Socket> taken = ConcurrentHashMap.newKeySet();
    private final Map<Size, Map<Address, DirectConnection>> links =
            Map.of(Size.LARGE, new ConcurrentHashMap<>(), Size.SMALL, new ConcurrentHashMap<>());

    private DirectPort(ActorSystem<?> system) throws IOException, ClusterException {
        Config settings = system.settings().config();
        names = ActorRefResolver.get(system);
        tls = settings.hasPath(TlsEngines.DIRECTORY)
                ? new TlsEngines(Path.of(settings.getString(TlsEngines.DIRECTORY)))
                : null;
        listening = new ServerSocket();
        listening.bind(new InetSocketAddress(AkkaSettings.bindHost(settings), settings.getInt(PORT)));
        DirectConnection.thread("bulk-port", this::listen);
        CoordinatedShutdown.get(Adapter.toClassic(system))
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "end-bulk", () -> {
                    close();
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    /**
     * That of a member, which listens from the first call on; null where there is no network.
     *
     * @throws UncheckedIOException if it cannot
     */
    public static DirectPort of(ActorSystem<?> system) {
        return system.settings().config().hasPath(PORT) ? system.registerExtension(ID) : null;
    }

    public int port() {
        return listening.getLocalPort();
    }

    /** What a connection has to say before it is listened to. */
    public long key() {
        return key;
    }

    /** The way to an actor of another member. */
    public Route to(ActorRef<?> actor) {
        return new Route(actor);
    }

    private synchronized DirectConnection link(Address member, Size size, int port, long key) {
        DirectConnection known = links.get(size).get(member);
        boolean same = known != null && known.leadsTo(port, key);
        if (same && !known.isOver()) {
            return known;
        }
        if (known != null) {
            known.close();
        }
        DirectConnection link = new DirectConnection(member.getHost().orElseThrow(), port, key, size, tls, same);
        links.get(size).put(member, link);
        DirectConnection.thread((size == Size.LARGE ? "bulk-to-" : "small-to-") + member.hostPort(), link::keep);
        return link;
    }

    private void listen() {
        while (!listening.isClosed()) {
            try {
                Socket socket = listening.accept();
                if (greeted.tryAcquire()) {
                    taken.add(socket);
                    DirectConnection.thread(
                            "bulk-from-" + socket.getInetAddress().getHostAddress(), () -> serve(socket));
                } else {
                    socket.close();
                }
            } catch (IOException e) {
                if (!listening.isClosed()) { // as where no file can be opened any more: that does not end at once
                    LOG.warn("a connection for large messages was not accepted: {}", e.toString());
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private void serve(Socket socket) {
        try (Socket plain = socket) {
            Greeted known = greets(plain);
            if (known != null) {
                try (Socket talking = known.talking) {
                    talking.setSoTimeout(0);
                    DataInputStream in = new DataInputStream(new BufferedInputStream(talking.getInputStream()));
                    if (known.size == Size.LARGE) {
                        takeLarge(in);
                    } else {
                        takeSmall(in, talking.getOutputStream());
                    }
                }
            }
        } catch (IOException e) {
            LOG.debug("a connection from a member has ended", e);
        } finally {
            taken.remove(socket);
        }
    }

    /** @param talking the connection, encrypted if it is to be */
    private record Greeted(Socket talking, Size size) {}

    /** The connection of somebody who knows the key; null where he does not. */
    private Greeted greets(Socket plain) throws IOException {
        try {
            plain.setSoTimeout(GREETING_MILLIS);
            plain.setKeepAlive(true);
            Socket talking = tls == null ? plain : tls.secure(plain, null, 0);
            byte[] greeting = talking.getInputStream().readNBytes(Integer.BYTES + Long.BYTES);
            for (Size size : Size.values()) {
                if (Arrays.equals(greeting, greeting(size, key))) {
                    talking.getOutputStream().write(WELCOME);
                    return new Greeted(talking, size);
                }
            }
            return null;
        } finally {
            greeted.release();
        }
    }

    /** What a connection begins with. */
    static byte[] greeting(Size size, long key) {
        return ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(GREETING | size.mark)
                .putLong(key)
                .array();
    }

    /** Takes frames as {@link DirectConnection} writes them, and hands each to the actor that it is for. */
    private void takeLarge(DataInputStream in) throws IOException {
        CompositeBufferReader frames = new CompositeBufferReader(in, FrameSender.FRAME_BYTES_MAX);
        while (true) {
            String to = in.readUTF();
            int from = in.readInt();
            long number = in.readLong();
            names.<TransportMessage>resolveActorRef(to).tell(new TransportMessage.Whole(from, number, frames.read()));
        }
    }

    /** The same for small messages, with the heartbeats that {@link LivenessDetector} waits for. */
    private void takeSmall(DataInputStream in, OutputStream heartbeats) throws IOException {
        SmallMessages.Reader messages =
                new SmallMessages.Reader(in, to -> names.<TransportMessage>resolveActorRef(to)::tell);
        long answeredAt = System.nanoTime();
        while (true) {
            messages.deliver();
            if (System.nanoTime() - answeredAt > LivenessDetector.HEARTBEAT_NANOS) {
                answeredAt = System.nanoTime();
                heartbeats.write(WELCOME);
            }
        }
    }

    private void close() {
        try {
            listening.close();
            for (Socket socket : taken) {
                socket.close();
            }
        } catch (IOException e) {
            LOG.warn("the port for large messages did not close: {}", e.toString());
        }
        links.values().forEach(ofSize -> ofSize.values().forEach(DirectConnection::close));
    }
}
