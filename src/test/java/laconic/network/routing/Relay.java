package laconic.network.routing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import laconic.network.socket.Threads;

/** A mapped port on the loopback: it forwards connections to another port, records their first bytes, and can reset them. */
public final class Relay implements AutoCloseable {

    /** In place of a port: each connection is closed at once. */
    public static final int NOWHERE = 0;

    /** The measurement of a link sends gigabytes, which would fill the heap. */
    private static final int RECORDED_MAX = 16 << 20;

    private final ServerSocket outer = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream seen = new ByteArrayOutputStream();
    private volatile int inner = NOWHERE;

    public Relay() throws IOException {
        start(() -> {
            while (true) {
                Socket from = outer.accept();
                sockets.add(from);
                start(() -> forward(from));
            }
        });
    }

    private static void start(Threads.Work work) {
        new Threads("relay").start(work);
    }

    private void forward(Socket from) throws IOException {
        int port = inner;
        if (port == NOWHERE) {
            from.close();
            return;
        }
        try (from;
                Socket to = new Socket(InetAddress.getLoopbackAddress(), port)) {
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
                to.getOutputStream().write(buffer, 0, count);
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

    public void reset() {
        sockets.forEach(Threads::close);
    }

    @Override
    public void close() throws IOException {
        outer.close();
        reset();
    }
}
