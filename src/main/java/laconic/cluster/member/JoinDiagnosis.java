package laconic.cluster.member;

import akka.cluster.ClusterEvent;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.cluster.protocol.Addresses;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.tls.PortProbe;

/** Explains, in sentences for the user, why a member has not been able to join its cluster. */
final class JoinDiagnosis {

    /** Load average per processor at which a machine counts as busy. */
    private static final int BUSY = 4;

    private JoinDiagnosis() {}

    /** Names the unreachable members that delay the admission of a member that the cluster already knows. */
    static String unreachable(ClusterEvent.CurrentClusterState state) {
        String silent = state.getUnreachable().stream().map(Addresses::hostPort).collect(Collectors.joining(", "));
        return "the cluster knows this member, and lets it in when all others have heard of it; unreachable: "
                + (silent.isEmpty() ? "none" : silent);
    }

    /** Probes the seeds and returns one finding for each. {@code tls} is the certificate directory; null without TLS. */
    static Stream<String> at(List<String> seeds, Path tls) {
        return seeds.stream().map(seed -> probeSeed(seed, tls));
    }

    private static String probeSeed(String seed, Path tls) {
        InetSocketAddress at = PortProbe.at(seed);
        if (at.isUnresolved()) {
            return "there is no host " + at.getHostString();
        }
        if (!PortProbe.isListening(at)) {
            return "cannot connect to " + seed;
        }
        try {
            String mistake = PortProbe.misconfiguration(at, tls);
            return mistake == null ? seed + " listens, and has not let this member in yet" : mistake;
        } catch (ClusterException e) {
            return e.getMessage();
        }
    }

    /** The finding for a server whose own name differs from the name in the seeds. */
    static String otherName(String name) {
        return "the server there goes by " + name + ", "
                + (PortProbe.isListening(PortProbe.at(name))
                        ? "which seeds should say"
                        : "where it cannot be reached from here");
    }

    /** Reports a very high system load, which may explain a time-out; otherwise empty. */
    static Stream<String> load() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        int processors = Runtime.getRuntime().availableProcessors();
        return load < BUSY * processors
                ? Stream.empty()
                : Stream.of(String.format(
                        Locale.ROOT,
                        "this machine is very busy: %.0f tasks want to run on %d processors, so a longer join-timeout may help",
                        load,
                        processors));
    }
}
