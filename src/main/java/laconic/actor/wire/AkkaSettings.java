package laconic.actor.wire;

import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import laconic.actor.protocol.Addresses;
import laconic.network.Release;
import laconic.network.tls.TlsEngines;
import laconic.process.Timeouts;

/** Builds the Akka configuration of members, clients and embedded runs. System properties (-Dakka…) override it. */
public final class AkkaSettings {

    /** For nodes that compute gradients. */
    public static final DispatcherSelector WORKER_DISPATCHER =
            DispatcherSelector.fromConfig("laconic.dispatchers.worker");

    /** For the server or coordinator of a run. */
    public static final DispatcherSelector HUB_DISPATCHER = DispatcherSelector.fromConfig("laconic.dispatchers.hub");

    /** Whether connections without TLS are allowed beyond the loopback. */
    public static final String PLAINTEXT = "laconic.plaintext";

    /** Whether a member reports ready only while it takes part in a run. */
    public static final String READY_WHEN_TRAINING = "laconic.ready-when-training";

    /** Whether a server sends its run's status to the live pages of the members that host nodes. */
    public static final String SHARE_PAGE = "laconic.share-page";

    /** Set if the cluster exists for one run, and so does not wait forever for its members. */
    public static final String ONE_RUN = "laconic.one-run";

    /** In {@code laconic join}: the first machine's address as the user knows it. */
    public static final String SERVER_NAME = "laconic.server-name";

    private AkkaSettings() {}

    /** For one JVM without a network. */
    public static Config embedded() {
        return ConfigFactory.load(ConfigFactory.parseResources("laconic-akka.conf"));
    }

    /**
     * For a member of a cluster.
     *
     * @param own this member's Akka settings, which override Laconic's defaults
     * @param seeds as host:port; empty with discovery
     */
    public static Config member(Config own, String role, String host, int port, List<String> seeds) {
        Config given = ConfigFactory.parseMap(Map.ofEntries(
                Map.entry("akka.remote.artery.canonical.hostname", host),
                Map.entry("akka.remote.artery.canonical.port", port),
                Map.entry(
                        "akka.cluster.failure-detector.acceptable-heartbeat-pause",
                        Timeouts.current().heartbeat()),
                Map.entry(ReleaseChecker.KEY, Integer.toString(Release.NUMBER)),
                Map.entry("akka.cluster.roles", List.of(role))));
        List<String> addresses = seeds.stream().map(Addresses::address).toList();
        return ConfigFactory.load(own.withFallback(given)
                .withValue("akka.cluster.seed-nodes", ConfigValueFactory.fromIterable(addresses))
                .withFallback(ConfigFactory.parseResources("laconic-cluster.conf"))
                .withFallback(ConfigFactory.parseResources("laconic-akka.conf")));
    }

    /** For a client, which connects to members without joining. The settings {@code own} override Laconic's defaults. */
    public static Config client(Config own, String host) {
        return member(
                own.withFallback(ConfigFactory.parseResources("laconic-client.conf")), "client", host, 0, List.of());
    }

    /** Additional settings for TLS. The directory contains tls.key, tls.crt and ca.crt. */
    public static Config tls(Path directory) {
        return ConfigFactory.parseMap(Map.ofEntries(
                Map.entry("akka.remote.artery.transport", "tls-tcp"),
                Map.entry("akka.remote.artery.ssl.ssl-engine-provider", TlsEngines.class.getName()),
                Map.entry(TlsEngines.DIRECTORY, directory.toString())));
    }

    /**
     * Additional settings for members that find each other through discovery.
     *
     * @param method of Akka's discovery: kubernetes-api, config, akka-dns …
     * @param points how many contact points must be found before a cluster starts
     * @param port on which members exchange the addresses that they know
     */
    public static Config discovery(String method, String service, int points, String host, int port) {
        String bootstrap = "akka.management.cluster.bootstrap.";
        return ConfigFactory.parseMap(Map.ofEntries(
                Map.entry("akka.discovery.method", method),
                Map.entry(bootstrap + "contact-point-discovery.service-name", service),
                Map.entry(bootstrap + "contact-point-discovery.required-contact-point-nr", points),
                // Several members may share a host.
                Map.entry(bootstrap + "contact-point.filter-on-fallback-port", false),
                Map.entry(bootstrap + "contact-point.fallback-port", port),
                Map.entry("akka.management.http.hostname", host),
                Map.entry("akka.management.http.port", port)));
    }

    /** Additional settings for a trusted network: they allow connections without TLS beyond the loopback. */
    public static Config plaintext() {
        return ConfigFactory.parseMap(Map.of(PLAINTEXT, true));
    }

    /** Additional settings for a system whose messages an endpoint carries. Akka still binds a port, which {@link EndpointTransport} closes. */
    public static Config inEndpoint() {
        return ConfigFactory.parseMap(Map.ofEntries(
                Map.entry("akka.remote.artery.transport", "tcp"),
                Map.entry("akka.remote.artery.bind.hostname", "127.0.0.1"),
                Map.entry("akka.remote.artery.bind.port", 0),
                Map.entry("akka.cluster.failure-detector.implementation-class", LinkFailureDetector.class.getName()),
                Map.entry(DirectPort.ENABLED, false)));
    }

    /** A machine's name in a domain that derives names from addresses, as Kubernetes does for pods. */
    public static String inDomain(String address, String domain) {
        return address.replaceAll("[.:]", "-") + "." + domain;
    }

    /** The address on which a member listens. It may differ from the name by which others reach it. */
    public static String bindHost(Config settings) {
        String bound = settings.getString("akka.remote.artery.bind.hostname");
        return bound.isEmpty() ? settings.getString("akka.remote.artery.canonical.hostname") : bound;
    }
}
