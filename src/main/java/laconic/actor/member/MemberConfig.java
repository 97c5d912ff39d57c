package laconic.actor.member;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.DirectPort;
import laconic.experiment.BadInputException;
import laconic.experiment.Key;
import laconic.experiment.Kind;
import laconic.experiment.Settings;
import laconic.network.routing.Endpoint;
import laconic.network.tls.TlsEngines;
import laconic.process.Scripts;
import laconic.report.metrics.NodeMetrics;
import laconic.store.WorkerFolders;

/**
 * The settings of one cluster member, read from its configuration file (see {@code cluster-config/}).
 *
 * @param host the address at which other members reach it
 * @param port on which it listens; 0 for any
 * @param seeds members to join through, as host:port; the first may start a cluster. Empty with discovery
 * @param joinTimeout after which a member that was not admitted gives up
 * @param membersTimeout how long a run waits for the members that it needs (server only)
 * @param scripts the scripts that this member may run; null for none
 * @param akka Akka settings that override Laconic's defaults; includes {@code discovery}, {@code tls} and {@code plaintext}
 * @param endpoint carries all messages in a run with a token; else null
 */
public record MemberConfig(
        Role role,
        String host,
        int port,
        List<String> seeds,
        Duration joinTimeout,
        Duration membersTimeout,
        Metrics metrics,
        Recovery recovery,
        Scripts scripts,
        Config akka,
        Endpoint endpoint) {

    /** This member in a run with a token. It has the endpoint's name, and opens no port for the cluster or for runs. */
    public MemberConfig in(Endpoint of) {
        return new MemberConfig(
                role,
                of.name(),
                role == Role.SERVER ? Endpoint.SERVER_PORT : 0,
                List.of(of.server()),
                joinTimeout,
                membersTimeout,
                metrics,
                new Recovery(recovery.states, -1, recovery.serverTimeout, recovery.workers),
                scripts,
                AkkaSettings.inEndpoint().withFallback(akka.withoutPath(TlsEngines.DIRECTORY)),
                of);
    }

    public enum Role {
        /** Accepts experiments and runs their servers or coordinators. */
        SERVER,
        /** Hosts workers, and peers. */
        WORKER,
        /** Hosts peers. */
        PEER;

        String configName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Settings for surviving a server's restart.
     *
     * @param states the directory in which a server stores its runs; null for none
     * @param httpPort of the HTTP API for runs; 0 for any, -1 for none
     * @param serverTimeout how long a worker or peer member retains its nodes after losing the server
     * @param workers where workers store their state
     */
    public record Recovery(Path states, int httpPort, Duration serverTimeout, WorkerFolders workers) {}

    /** Where metrics and health are served. Port 0 is any port, and -1 disables them. */
    public record Metrics(String host, int port, NodeMetrics.Limits limits) {}

    /** The certificate directory; null without TLS. */
    public Path certificates() {
        return akka.hasPath(TlsEngines.DIRECTORY) ? Path.of(akka.getString(TlsEngines.DIRECTORY)) : null;
    }

    private enum Ready {
        JOINED,
        TRAINING
    }

    private static final Kind<String> HOSTS = Kind.text("a name or an address", "\\S+");
    private static final Kind<String> NAMES = Kind.text("a name", "\\S+");
    private static final Kind<Long> PORTS = Kind.whole(0, 65_535);
    private static final Kind<String> DIRECTORIES = Kind.text("a directory, or empty for none", ".*");

    private static final Key<Role> ROLE = Key.required(
            "role",
            Kind.choice(Role.class),
            "server: runs experiments; worker: hosts workers and peers; peer: hosts peers");
    private static final Key<String> HOST = Key.of("host", HOSTS, "127.0.0.1", "its address for the other members");
    private static final Key<String> HOST_DOMAIN =
            Key.optional("host-domain", NAMES, "makes a name of the address, as for pods: 10-1-2-3.DOMAIN");
    private static final Key<Long> PORT = Key.required("port", PORTS, "0: any free port");
    private static final Key<Long> BULK_PORT =
            Key.optional("bulk-port", PORTS, "for direct connections; any by default");
    private static final Key<Boolean> DIRECT =
            Key.of("direct", Kind.flag(), true, "false: all messages go through Akka's `port`, which is slower");
    private static final Key<List<String>> SEEDS = Key.of(
            "seeds",
            Kind.listOf(Kind.text("host:port", "[^:/@\\s]+:[0-9]{1,5}")),
            List.of(),
            "members through which it joins; in the environment separated by commas");

    private static final Key<String> METHOD =
            Key.required("method", NAMES, "Akka's discovery method, such as kubernetes-api or akka-dns");
    private static final Key<String> SERVICE = Key.required("service", NAMES, "the common name of the members");
    private static final Key<Long> CONTACT_POINTS = Key.required(
            "contact-points", Kind.whole(2, 1_000_000), "members that must be found before a new cluster begins");
    private static final Key<Long> CONTACT_PORT = Key.required("port", PORTS, "on which members exchange addresses");
    private static final Key<Settings> DISCOVERY = Key.optional(
            "discovery",
            Settings.kind(List.of(METHOD, SERVICE, CONTACT_POINTS, CONTACT_PORT), "discovery"),
            "finds members without seeds");

    private static final Key<Long> JOIN_TIMEOUT =
            Key.of("join-timeout", Kind.duration(), seconds(60), "how long `laconic node` tries to join");
    private static final Key<Long> MEMBERS_TIMEOUT =
            Key.of("members-timeout", Kind.duration(), seconds(60), "server: how long a run waits for missing members");
    private static final Key<String> STATE = Key.of(
            "state",
            DIRECTORIES,
            "laconic-state",
            "where a server stores runs, and workers their state; for workers by default ~/.local/state/laconic");
    private static final Key<Long> HTTP_PORT =
            Key.optional("http-port", PORTS, "server: for runs over HTTP; 0: any free port");
    private static final Key<Long> SERVER_TIMEOUT =
            Key.of("server-timeout", Kind.duration(), seconds(600), "how long it keeps its workers without a server");
    private static final Key<Ready> READY = Key.of(
            "ready",
            Kind.choice(Ready.class),
            Ready.JOINED,
            "when /ready answers 200: in a cluster with a server, or in a run");

    private static final Key<Boolean> ENABLED =
            Key.of("enabled", Kind.flag(), true, "serves the page, /metrics, /alive and /ready");
    private static final Key<String> METRICS_HOST = Key.of("host", HOSTS, "127.0.0.1", "address of these");
    private static final Key<Long> METRICS_PORT = Key.of("port", PORTS, 0L, "0: any free port");
    private static final Key<Long> NODES_MAX = Key.of(
            "nodes-max",
            Kind.whole(0, 4_000),
            (long) NodeMetrics.Limits.DEFAULT.nodesMax(),
            "workers and peers of a run with their own meters");
    private static final Key<Double> LINK = Key.of(
            "link",
            Kind.rate(),
            NodeMetrics.Limits.DEFAULT.linkBitsPerSecond(),
            "speed to other members, for laconic_payoff_ratio");
    private static final Key<Settings> METRICS = Settings.section(
            "metrics", List.of(ENABLED, METRICS_HOST, METRICS_PORT, NODES_MAX, LINK), "metrics and health");

    private static final Key<String> PYTHON =
            Key.of("python", Kind.text("a command", "\\S.*"), "python3", "runs scripts; it needs what they import");
    private static final Key<String> SCRIPTS = Key.of(
            "scripts",
            DIRECTORIES,
            "",
            "scripts that experiments may name; everybody who may submit can run them, with any arguments");
    private static final Key<Settings> PROCESS =
            Settings.section("process", List.of(PYTHON, SCRIPTS), "models in processes of their own");

    private static final Key<String> TLS_DIRECTORY =
            Key.of("directory", DIRECTORIES, "", "contains tls.key, tls.crt and ca.crt");
    private static final Key<Settings> TLS = Settings.section("tls", List.of(TLS_DIRECTORY), "encryption");
    private static final Key<Boolean> PLAINTEXT =
            Key.of("plaintext", Kind.flag(), false, "allows connections to other machines without TLS");
    private static final Key<Config> AKKA = Key.of(
            "akka",
            Kind.of(
                    "a section { … }",
                    value -> value instanceof ConfigObject object ? object.toConfig() : null,
                    akka -> akka.root().render(ConfigRenderOptions.concise())),
            ConfigFactory.empty(),
            "settings of Akka; they override laconic-cluster.conf");

    /** The keys of a member's file. */
    public static final List<Key<?>> KEYS = List.of(
            ROLE,
            HOST,
            HOST_DOMAIN,
            PORT,
            BULK_PORT,
            DIRECT,
            SEEDS,
            DISCOVERY,
            JOIN_TIMEOUT,
            MEMBERS_TIMEOUT,
            STATE,
            HTTP_PORT,
            SERVER_TIMEOUT,
            READY,
            PROCESS,
            METRICS,
            TLS,
            PLAINTEXT,
            AKKA);

    private static long seconds(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    /**
     * Reads a member's file.
     *
     * @throws BadInputException if it is missing, or if a key is unknown, missing or out of range
     */
    public static MemberConfig read(Path file) {
        if (!Files.isReadable(file)) {
            throw new BadInputException(file + " cannot be read: a member needs a file as in cluster-config/");
        }
        return of(Settings.read(file, KEYS, "a member"));
    }

    /** Like {@link #read}, for a file's text. {@code source} names it in error messages. */
    public static MemberConfig parse(String text, String source) {
        return of(Settings.parse(text, source, KEYS, "a member"));
    }

    private static MemberConfig of(Settings settings) {
        boolean discovers = settings.get(DISCOVERY) != null;
        if (settings.get(SEEDS).isEmpty() != discovers) {
            throw settings.place(SEEDS)
                    .refuse(
                            discovers
                                    ? "and discovery are both given; a member has one of them"
                                    : "is empty; a member joins through at least one, as [\"host:port\"], or has discovery");
        }
        String host = settings.get(HOST);
        if (List.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0").contains(host)) {
            throw settings.place(HOST)
                    .refuse("= " + host
                            + " is no address that others can dial; give this machine's own address or name");
        }
        String domain = settings.get(HOST_DOMAIN);
        boolean storesRuns =
                settings.get(ROLE) == Role.SERVER && !settings.get(STATE).isBlank();
        return new MemberConfig(
                settings.get(ROLE),
                domain == null ? host : AkkaSettings.inDomain(host, domain),
                settings.get(PORT).intValue(),
                settings.get(SEEDS),
                Duration.ofNanos(settings.get(JOIN_TIMEOUT)),
                Duration.ofNanos(settings.get(MEMBERS_TIMEOUT)),
                metrics(settings.get(METRICS)),
                new Recovery(
                        storesRuns ? Path.of(settings.get(STATE)) : null,
                        storesRuns && settings.get(HTTP_PORT) != null
                                ? settings.get(HTTP_PORT).intValue()
                                : -1,
                        Duration.ofNanos(settings.get(SERVER_TIMEOUT)),
                        workers(settings)),
                scripts(settings.get(PROCESS), workers(settings)),
                akka(settings),
                null);
    }

    private static WorkerFolders workers(Settings settings) {
        if (settings.get(ROLE) == Role.SERVER || settings.get(STATE).isBlank()) {
            return WorkerFolders.NONE;
        }
        return settings.given(STATE) ? WorkerFolders.in(Path.of(settings.get(STATE))) : WorkerFolders.ofUser();
    }

    private static Scripts scripts(Settings process, WorkerFolders folders) {
        String directory = process.get(SCRIPTS);
        if (directory.isBlank()) {
            return null;
        }
        if (!Files.isDirectory(Path.of(directory))) {
            throw process.place(SCRIPTS).refuse("= " + directory + " is no directory on this machine");
        }
        return Scripts.only(process.get(PYTHON), Path.of(directory)).keepingStartIn(folders.root());
    }

    private static Metrics metrics(Settings metrics) {
        return new Metrics(
                metrics.get(METRICS_HOST),
                metrics.get(ENABLED) ? metrics.get(METRICS_PORT).intValue() : -1,
                new NodeMetrics.Limits(metrics.get(NODES_MAX).intValue(), metrics.get(LINK)));
    }

    /** A copy for a member of {@code laconic join}. */
    public MemberConfig forOneRun() {
        return withAkka(AkkaSettings.ONE_RUN, true);
    }

    /** A copy whose messages give this address for the first machine of {@code laconic join}. */
    public MemberConfig namingServer(String address) {
        return withAkka(AkkaSettings.SERVER_NAME, address);
    }

    public MemberConfig withAkka(String key, Object value) {
        Config marked = akka.withFallback(ConfigFactory.parseMap(Map.of(key, value)));
        return new MemberConfig(
                role, host, port, seeds, joinTimeout, membersTimeout, metrics, recovery, scripts, marked, endpoint);
    }

    /** A copy that keeps its nodes for longer when the server is gone. */
    public MemberConfig holdingLonger(Duration more) {
        Recovery longer =
                new Recovery(recovery.states, recovery.httpPort, recovery.serverTimeout.plus(more), recovery.workers);
        return new MemberConfig(
                role, host, port, seeds, joinTimeout, membersTimeout, metrics, longer, scripts, akka, endpoint);
    }

    /** TLS and plaintext settings override the file's {@code akka} section, which overrides all other derived settings. */
    private static Config akka(Settings settings) {
        String host = settings.get(HOST);
        String certificates = settings.get(TLS).get(TLS_DIRECTORY);
        Config akka = !certificates.isBlank()
                ? AkkaSettings.tls(Path.of(certificates))
                : settings.get(PLAINTEXT) ? AkkaSettings.plaintext() : ConfigFactory.empty();
        akka = akka.withFallback(settings.get(AKKA).atKey("akka"));
        if (settings.get(BULK_PORT) != null) {
            akka = akka.withFallback(ConfigFactory.parseMap(Map.of(DirectPort.PORT, settings.get(BULK_PORT))));
        }
        if (!settings.get(DIRECT)) {
            akka = akka.withFallback(ConfigFactory.parseMap(Map.of(DirectPort.ENABLED, false)));
        }
        if (settings.get(READY) == Ready.TRAINING) {
            akka = akka.withFallback(ConfigFactory.parseMap(Map.of(AkkaSettings.READY_WHEN_TRAINING, true)));
        }
        if (settings.get(HOST_DOMAIN) != null) {
            akka = akka.withFallback(ConfigFactory.parseMap(Map.of("akka.remote.artery.bind.hostname", host)));
        }
        Settings discovery = settings.get(DISCOVERY);
        return discovery == null
                ? akka
                : akka.withFallback(AkkaSettings.discovery(
                        discovery.get(METHOD),
                        discovery.get(SERVICE),
                        discovery.get(CONTACT_POINTS).intValue(),
                        host,
                        discovery.get(CONTACT_PORT).intValue()));
    }
}
