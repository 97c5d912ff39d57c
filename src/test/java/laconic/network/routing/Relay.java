package laconic.network.routing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Lifetime;

/** A mapped port on the loopback: it forwards connections to another port, records their first bytes, and can reset or silence them. */
public final class Relay implements AutoCloseable {

    /** In place of a port: each connection is closed at once. */
    public static final int NOWHERE = 0;

    /** The measurement of a link sends gigabytes, which would fill the heap. */
    private static final int RECORDED_MAX = 16 << 20;

    private final ServerSocket outer = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();
    private final ByteArrayOutputStream seen = new ByteArrayOutputStream();
    private final AtomicLong bytesUntilReset = new AtomicLong(Long.MAX_VALUE);

    private volatile int inner = NOWHERE;
    private volatile InetAddress source = InetAddress.getLoopbackAddress();

    public Relay() throws IOException {
        start(() -> {
            while (true) {
                Socket from = outer.accept();
                sockets.add(from);
                start(() -> forward(from));
            }
        });
    }

    /** Runs the work on a thread of its own, until a socket closes. */
    static void start(Lifetime.Work work) {
        EventLoops.BLOCKING.execute(() -> new Lifetime("a test's socket").run(work));
    }

    private void forward(Socket from) throws IOException {
        int port = inner;
        if (port == NOWHERE) {
            from.close();
            return;
        }
        try (from;
                Socket to = new Socket(InetAddress.getLoopbackAddress(), port, source, 0)) {
            start(() -> copy(to, from));
            copy(from, to);
        }
    }

    private void copy(Socket from, Socket to) throws IOException {
        try (to) {
            byte[] buffer = new byte[1 << 16];
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                if (seen.size() < RECORDED_MAX) {
                    seen.write(buffer, 0, count);
                }
                if (bytesUntilReset.addAndGet(-count) < 0) {
                    bytesUntilReset.set(Long.MAX_VALUE);
                    reset();
                } else if (!silenced.contains(from) && !silenced.contains(to)) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        }
    }

    public void leadTo(int port) {
        inner = port;
    }

    public String address() {
        return "127.0.0.1:" + outer.getLocalPort();
    }

    /** How many connections have come so far. */
    public int connections() {
        return sockets.size();
    }

    byte[] seen() {
        return seen.toByteArray();
    }

    public void reset() throws IOException {
        for (Socket each : sockets) {
            each.close();
        }
    }

    /** Resets all connections once, amid their next bytes. */
    void resetAfter(long bytes) {
        bytesUntilReset.set(bytes);
    }

    /** As a laptop that changes its network: the present connections fall silent, and new ones come from this address. */
    void moveTo(InetAddress address) {
        source = address;
        silenced.addAll(sockets);
    }

    @Override
    public void close() throws IOException {
        outer.close();
        reset();
    }
}
