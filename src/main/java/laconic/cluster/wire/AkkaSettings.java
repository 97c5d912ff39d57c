package laconic.cluster.wire;

import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import laconic.cluster.protocol.Addresses;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.tls.TlsEngines;
import laconic.frame.FrameVersions;

/** Akka's settings, laid over its defaults; system properties (-Dakka…) come before them. */
public final class AkkaSettings {

    /** For nodes that compute gradients. */
    public static final DispatcherSelector WORKER_DISPATCHER =
            DispatcherSelector.fromConfig("laconic.dispatchers.worker");

    /** For the server or coordinator of a run. */
    public static final DispatcherSelector HUB_DISPATCHER = DispatcherSelector.fromConfig("laconic.dispatchers.hub");

    /** Whether connections without TLS are allowed beyond the loopback. */
    public static final String PLAINTEXT = "laconic.plaintext";

    /** Whether a member calls itself ready only while it takes part in a run. */
    public static final String READY_WHEN_TRAINING = "laconic.ready-when-training";

    /** Whether a server sends the page of its run to the members that host nodes. */
    public static final String SHARE_PAGE = "laconic.share-page";

    /** Set if the cluster is for one run, and so does not wait for its members for ever. */
    public static final String ONE_RUN = "laconic.one-run";

    /** An object with the oldest and the newest of {@link FrameVersions}, which narrows {@link FrameVersions#OURS}. */
    static final String WIRE = "laconic.wire";

    private AkkaSettings() {}

    /** For one JVM without a network. */
    public static Config embedded() {
        return ConfigFactory.load(ConfigFactory.parseResources("laconic-akka.conf"));
    }

    /**
     * For a member of a cluster.
     *
     * @param own settings of this member under {@code akka}, before ours
     * @param seeds as host:port; empty where members find each other
     */
    public static Config member(Config own, String role, String host, int port, List<String> seeds) {
        Config given = ConfigFactory.parseMap(Map.of(
                "akka.remote.artery.canonical.hostname",
                host,
                "akka.remote.artery.canonical.port",
                port,
                "akka.cluster.roles",
                List.of(role)));
        List<String> addresses = seeds.stream().map(Addresses::address).toList();
        return ConfigFactory.load(own.withFallback(given)
                .withValue("akka.cluster.seed-nodes", ConfigValueFactory.fromIterable(addresses))
                .withFallback(ConfigFactory.parseResources("laconic-cluster.conf"))
                .withFallback(ConfigFactory.parseResources("laconic-akka.conf")));
    }

    /**
     * For a client, which speaks to members and is none.
     *
     * @param own settings of this client under {@code akka}, before ours
     */
    public static Config client(Config own, String host) {
        return member(
                own.withFallback(ConfigFactory.parseResources("laconic-client.conf")), "client", host, 0, List.of());
    }

    /**
     * For connections with TLS, on top of the other settings.
     *
     * @param directory of tls.key, tls.crt and ca.crt
     */
    public static Config tls(Path directory) {
        return ConfigFactory.parseMap(Map.of(
                "akka.remote.artery.transport",
                "tls-tcp",
                "akka.remote.artery.ssl.ssl-engine-provider",
                TlsEngines.class.getName(),
                TlsEngines.DIRECTORY,
                directory.toString()));
    }

    /**
     * For members that find each other, on top of the other settings.
     *
     * @param method of Akka's discovery: kubernetes-api, config, akka-dns …
     * @param points how many must have been found before a cluster is begun
     * @param port where each tells the others what it knows
     */
    public static Config discovery(String method, String service, int points, String host, int port) {
        String bootstrap = "akka.management.cluster.bootstrap.";
        return ConfigFactory.parseMap(Map.of(
                "akka.discovery.method",
                method,
                bootstrap + "contact-point-discovery.service-name",
                service,
                bootstrap + "contact-point-discovery.required-contact-point-nr",
                points,
                // Several members may share a host.
                bootstrap + "contact-point.filter-on-fallback-port",
                false,
                bootstrap + "contact-point.fallback-port",
                port,
                "akka.management.http.hostname",
                host,
                "akka.management.http.port",
                port));
    }

    /** For a network that is trusted, on top of the other settings: connections without TLS beyond the loopback. */
    public static Config plaintext() {
        return ConfigFactory.parseMap(Map.of(PLAINTEXT, true));
    }

    /** The name of a machine in a domain that names each by its address, as Kubernetes does for pods. */
    public static String inDomain(String address, String domain) {
        return address.replaceAll("[.:]", "-") + "." + domain;
    }

    /** @throws ClusterException if the settings name versions that this program does not speak */
    public static FrameVersions versions(Config settings) throws ClusterException {
        FrameVersions ours = FrameVersions.OURS;
        FrameVersions said = new FrameVersions(settings.getInt(WIRE + ".oldest"), settings.getInt(WIRE + ".newest"));
        if (said.oldest() < ours.oldest() || said.newest() > ours.newest() || said.none()) {
            throw new ClusterException(
                    ClusterException.BAD_INPUT,
                    "wire versions " + said + " were asked for; this program speaks " + ours);
        }
        return said;
    }

    /** Where a member listens, which need not be the name under which others reach it. */
    public static String bindHost(Config settings) {
        String bound = settings.getString("akka.remote.artery.bind.hostname");
        return bound.isEmpty() ? settings.getString("akka.remote.artery.canonical.hostname") : bound;
    }
}
