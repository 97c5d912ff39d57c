package laconic.actor.member;

import akka.cluster.ClusterEvent;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.actor.protocol.Addresses;
import laconic.network.ClusterException;
import laconic.network.tls.PortProbe;

/** Explains, in sentences for the user, why a member has not been able to join its cluster. */
final class JoinDiagnosis {

    /** @param isFault false if a healthy start has this finding, too */
    record Finding(String text, boolean isFault) {

        static Finding waiting(String text) {
            return new Finding(text, false);
        }

        static Finding fault(String text) {
            return new Finding(text, true);
        }
    }

    /** A server that has just opened its port answers within this time, even on a busy machine. */
    static final Duration ANSWER_TIME = Duration.ofSeconds(30);

    /** Load average per processor at which a machine counts as busy. */
    private static final int BUSY = 4;

    private final Path tls;
    private final Predicate<InetAddress> isRemoteServer;
    /** For each seed, the time in nanoseconds since which it has listened with matching settings. */
    private final Map<String, Long> listening = new HashMap<>();

    /**
     * @param tls the certificate directory; null without TLS
     * @param isRemoteServer whether a seed's address is that of {@code laconic join --server}, and none of this machine's
     */
    JoinDiagnosis(Path tls, Predicate<InetAddress> isRemoteServer) {
        this.tls = tls;
        this.isRemoteServer = isRemoteServer;
    }

    /** Names the unreachable members that delay the admission of a member that the cluster already knows. */
    static Finding unreachable(ClusterEvent.CurrentClusterState state) {
        String silent = state.getUnreachable().stream().map(Addresses::hostPort).collect(Collectors.joining(", "));
        return new Finding(
                "the other machines have not all accepted this one yet"
                        + (silent.isEmpty() ? "" : "; no answer comes from " + silent),
                !silent.isEmpty());
    }

    /**
     * Probes a seed that has not answered.
     *
     * @param own this member, as host:port
     * @param isLast whether the member gives up now
     */
    Finding probe(String seed, String own, long nanos, boolean isLast) {
        InetSocketAddress at = PortProbe.at(seed);
        if (at.isUnresolved()) {
            return Finding.fault("there is no host " + at.getHostString());
        }
        boolean remote = isRemoteServer.test(at.getAddress());
        if (!PortProbe.isListening(at)) {
            listening.remove(seed);
            return Finding.waiting("cannot connect to " + seed + (isLast ? "" : " yet") + (remote ? notOwn(at) : ""));
        }
        String mistake = listening.containsKey(seed) ? null : misconfiguration(at);
        if (mistake != null) {
            return Finding.fault(mistake);
        }
        long silence = nanos - listening.computeIfAbsent(seed, first -> nanos);
        return remote && (isLast || silence >= ANSWER_TIME.toNanos())
                ? Finding.fault(seed + " listens, but no answer arrives: the server probably cannot connect back to "
                        + own + ", as behind a router (NAT) or a firewall. With --invite in place of --server, only the"
                        + " first machine needs an open port")
                : Finding.waiting(seed + " listens, and has not let this machine in yet");
    }

    private static String notOwn(InetSocketAddress server) {
        return ". " + server.getHostString()
                + " is none of this machine's addresses, so this machine is a worker. If it"
                + " is meant to be the server, behind NAT as in a cloud, use --invite in place of --server";
    }

    private String misconfiguration(InetSocketAddress at) {
        try {
            return PortProbe.misconfiguration(at, tls);
        } catch (ClusterException e) {
            return e.getMessage();
        }
    }

    /** The finding for a server whose own name differs from the name in the seeds. */
    static Finding otherName(String name) {
        String start = "the server there goes by " + name + ", ";
        return PortProbe.isListening(PortProbe.at(name))
                ? Finding.waiting(start + "which seeds should say")
                : Finding.fault(start + "where it cannot be reached from here");
    }

    /** Reports a very high system load, which may explain a time-out; otherwise empty. */
    static Stream<Finding> load() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        int processors = Runtime.getRuntime().availableProcessors();
        return load < BUSY * processors
                ? Stream.empty()
                : Stream.of(Finding.waiting(String.format(
                        Locale.ROOT,
                        "this machine is very busy: %.0f tasks want to run on %d processors, so a longer join-timeout may help",
                        load,
                        processors)));
    }
}
