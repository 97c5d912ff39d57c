package laconic.actor.client;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.network.ClusterException;
import laconic.process.Timeouts;

/**
 * Measures bandwidth and latency between this machine and a cluster's members. It uses actor messages, with TLS if the cluster has it.
 *
 * @param up bits per second from the slowest member to this machine, &gt; 0
 * @param down bits per second from this machine to the slowest member, &gt; 0
 * @param latency one way to the farthest member: half of the median round trip
 * @param members how many were measured, &ge; 1
 */
public record LinkProbe(double up, double down, Duration latency, int members) {

    private static final Duration TIMEOUT = Timeouts.current().reply();
    private static final long EXCHANGE_NANOS_MAX = 5_000_000_000L;
    /** Large messages in flight at a time. */
    private static final int WINDOW = 8;

    /**
     * Measures one member after the other, for some seconds each. All of Akka has stopped when this returns or throws.
     *
     * @param hostPort any member, as host:port
     * @throws ClusterException if there is no cluster, or it has no member that hosts workers or peers
     */
    public static LinkProbe measure(String hostPort, ClusterSubmission.Client client)
            throws ClusterException, InterruptedException {
        try (BlockingClient connection = BlockingClient.open(hostPort, client, notice -> {})) {
            List<ActorRef<Commands.Member>> hosts =
                    connection.find(Control.Found::hosts, TIMEOUT, BlockingClient.NO_HOST);
            double up = Double.POSITIVE_INFINITY;
            double down = Double.POSITIVE_INFINITY;
            long latency = 0;
            for (ActorRef<Commands.Member> member : hosts) {
                // Warm-up: the first messages pay for connection setup and JIT compilation.
                exchange(connection, member, 32, 1, Control.ECHO_MAX, Control.ECHO_MAX);
                List<Long> trips = exchange(connection, member, 50, 1, 0, 0).trips;
                Collections.sort(trips);
                latency = Math.max(latency, trips.get(trips.size() / 2) / 2);
                Exchange sent = exchange(connection, member, 64, WINDOW, Control.ECHO_MAX, 0);
                Exchange received = exchange(connection, member, 64, WINDOW, 0, Control.ECHO_MAX);
                down = Math.min(down, sent.rate());
                up = Math.min(up, received.rate());
            }
            return new LinkProbe(up, down, Duration.ofNanos(latency), hosts.size());
        }
    }

    /** Each message's round-trip time, and the time from the first request to the last reply, in nanoseconds. */
    private record Exchange(List<Long> trips, long nanos) {

        /** Bits per second, for messages of the largest size. */
        double rate() {
            return 8.0 * Control.ECHO_MAX * trips.size() / (nanos / 1e9);
        }
    }

    /**
     * Exchanges echo messages with a member, and stops early at the time limit.
     *
     * @param window how many messages are in flight at a time
     * @param load bytes per request; {@code answer} is the bytes per reply
     */
    private static Exchange exchange(
            BlockingClient connection, ActorRef<Commands.Member> member, int messages, int window, int load, int answer)
            throws ClusterException, InterruptedException {
        Control.Echo question = new Control.Echo(new byte[load], answer, connection.self());
        Deque<Long> sent = new ArrayDeque<>();
        List<Long> trips = new ArrayList<>();
        long began = System.nanoTime();
        long now = began;
        while (true) {
            while (sent.size() < window && trips.size() + sent.size() < messages && now - began < EXCHANGE_NANOS_MAX) {
                sent.add(System.nanoTime());
                member.tell(question);
            }
            if (sent.isEmpty()) {
                return new Exchange(trips, now - began);
            }
            BlockingClient.Reply echoed = connection.next(TIMEOUT);
            if (echoed == null) {
                throw ClusterException.notFinished("member " + Addresses.name(member) + " does not answer");
            }
            now = echoed.nanos();
            trips.add(now - sent.remove());
        }
    }
}
