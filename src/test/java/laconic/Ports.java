package laconic;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Allocates loopback ports for test servers whose address must be known before they start. Other servers use port 0. */
public final class Ports {

    /** Below the ephemeral range, so that the system assigns none of these between the check and its use. */
    private static final int FROM = 10_000;

    private static final int TO = 20_000;
    private static final SplittableRandom RANDOM = new SplittableRandom();
    /** Datagrams have ports of their own; holding the same number there keeps it from other tests until this JVM ends. */
    private static final List<DatagramSocket> HELD = new ArrayList<>();

    private Ports() {}

    /** One that no other test gets, in this JVM or another, and that is free now. */
    public static synchronized int reserve() {
        for (int tries = 0; tries < TO - FROM; tries++) {
            int port = RANDOM.nextInt(FROM, TO);
            try {
                HELD.add(hold(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
                return port;
            } catch (IOException taken) {
                // The next one, then.
            }
        }
        throw new IllegalStateException("no port of " + FROM + " … " + (TO - 1) + " is free");
    }

    /** Leaves a reserved port to a process that holds the same number among datagrams, too. */
    public static synchronized int handOver(int port) {
        HELD.stream().filter(held -> held.getLocalPort() == port).forEach(DatagramSocket::close);
        return port;
    }

    private static DatagramSocket hold(InetSocketAddress address) throws IOException {
        DatagramSocket held = new DatagramSocket(address);
        try (ServerSocket free = new ServerSocket()) {
            free.bind(address);
            return held;
        } catch (IOException e) {
            held.close();
            throw e;
        }
    }
}
