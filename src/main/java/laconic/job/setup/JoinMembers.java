package laconic.job.setup;

import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import laconic.actor.client.ClientSystem;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.LocalClient;
import laconic.actor.member.MemberConfig;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.DirectPort;
import laconic.experiment.BadInputException;
import laconic.job.Job;
import laconic.network.ClusterException;
import laconic.network.routing.Endpoint;
import laconic.network.socket.HostPort;
import laconic.network.tls.CertifiedHost;
import laconic.store.WorkerFolders;

/**
 * Builds the member configurations for one {@code laconic join} process. It reads the same environment variables as the files in
 * {@code cluster-config/}. On the first machine the server gets the configured ports, and the workers' member the next ones.
 */
public final class JoinMembers {

    private static final String VARIABLES = """
            host = ${?LACONIC_HOST}
            port = 0, port = ${?LACONIC_PORT}
            bulk-port = 0, bulk-port = ${?LACONIC_BULK_PORT}
            direct = ${?LACONIC_DIRECT}
            join-timeout = 10m, join-timeout = ${?LACONIC_JOIN_TIMEOUT}
            members-timeout = 10m, members-timeout = ${?LACONIC_MEMBERS_TIMEOUT}
            server-timeout = ${?LACONIC_SERVER_TIMEOUT}
            state = ${?LACONIC_STATE}
            http-port = ${?LACONIC_HTTP_PORT}
            process.python = ${?LACONIC_PYTHON}
            process.scripts = ${?LACONIC_SCRIPTS}
            metrics.enabled = ${?LACONIC_METRICS_ENABLED}
            metrics.host = ${?LACONIC_METRICS_HOST}
            metrics.port = ${?LACONIC_METRICS_PORT}
            metrics.nodes-max = ${?LACONIC_METRICS_NODES_MAX}
            metrics.link = ${?LACONIC_METRICS_LINK}
            tls.directory = ${?LACONIC_TLS}
            plaintext = ${?LACONIC_PLAINTEXT}
            """;

    private static final Pattern VARIABLE = Pattern.compile("(\\S+) = \\$\\{\\?(\\w+)}");

    private final MemberConfig worker;
    private final InetSocketAddress address;
    /** The server's name in the cluster. */
    private final String serverHost;

    /** Configuration lines for the command-line options and the listening addresses. */
    private final String options;

    private final String binding;
    /** Null without a token. */
    private final Endpoint endpoint;

    /** As {@code --metrics} gives it; null if the environment decides. */
    private final HostPort metricsAddress;

    public JoinMembers(Endpoint endpoint, HostPort metricsAddress) {
        this.metricsAddress = metricsAddress;
        this.endpoint = endpoint;
        options = binding = "";
        serverHost = "127.0.0.1";
        address = new InetSocketAddress(serverHost, Endpoint.SERVER_PORT);
        MemberConfig given = read("worker", "127.0.0.1:1", "akka.cluster.seed-node-timeout = 500ms");
        worker = endpoint == null ? given : given.in(endpoint);
    }

    /** The settings of the environment, before this process has its endpoint. */
    public static MemberConfig ofEnvironment() {
        return new JoinMembers(null, null).worker;
    }

    public static Job.Waits waits() {
        MemberConfig environment = ofEnvironment();
        return new Job.Waits(
                environment.joinTimeout(),
                environment.membersTimeout(),
                environment.recovery().serverTimeout());
    }

    /** Empty if {@code LACONIC_STATE} is empty. */
    public static Optional<Path> stateFolder() {
        return Optional.ofNullable(ofEnvironment().recovery().workers().root()).map(Path::getParent);
    }

    public ClusterSubmission.Client client(LocalClient local) {
        return new ClusterSubmission.Client(worker.certificates(), null, endpoint, local);
    }

    /**
     * @param server as the user has named it
     * @param tls null if the option is not given
     */
    public JoinMembers(String server, Path tls, boolean plaintext, HostPort metricsAddress, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        endpoint = null;
        this.metricsAddress = metricsAddress;
        options = (tls == null ? "" : "tls.directory = " + ConfigUtil.quoteString(tls.toString()) + "\n")
                + (plaintext ? "plaintext = on\n" : "");
        MemberConfig given = read("worker", "127.0.0.1:1", "");
        address = address(server, given.joinTimeout());
        boolean loopback = address.getAddress().isLoopbackAddress();
        boolean trusts = given.akka().hasPath(AkkaSettings.PLAINTEXT);
        if (given.certificates() == null && !trusts && !loopback) {
            throw new BadInputException(
                    "--server " + server + " is reached over a network: --tls DIR has all machines show"
                            + " certificates, --plaintext trusts whoever reaches them");
        }
        if (!System.getenv().getOrDefault("LACONIC_SEEDS", server).equals(server)) {
            notices.accept("LACONIC_SEEDS is not used: --server says where the cluster is");
        }
        String own = System.getenv("LACONIC_HOST");
        // Debian and Ubuntu resolve their own host name to 127.0.1.1. Other machines get the real address.
        boolean ownName = loopback && !address.getHostString().matches("localhost|[0-9.]+");
        boolean everywhere = ownName && own == null && trusts && given.certificates() == null;
        if (ownName && own == null && !everywhere) {
            notices.accept(
                    address.getHostString() + " leads to "
                            + address.getAddress().getHostAddress()
                            + " here, which other machines do not reach; for them set LACONIC_HOST to this machine's address, or give --plaintext");
        }
        String local = ClientSystem.localHost(address);
        String certified = CertifiedHost.of(local, given.certificates());
        // If this machine's certificate has only names, so has the server's.
        serverHost = everywhere || !certified.equals(local)
                ? address.getHostString()
                : ownName && own != null ? own : address.getAddress().getHostAddress();
        String host = own != null ? own : everywhere ? serverHost : certified;
        binding = everywhere ? "akka.remote.artery.bind.hostname = \"0.0.0.0\"\n" : "";
        // By default a member that starts before its server retries only after 5 s.
        worker = read(
                        "worker",
                        seed(),
                        binding + "host = " + ConfigUtil.quoteString(host) + "\nakka.cluster.seed-node-timeout = 500ms")
                .forOneRun();
    }

    private MemberConfig read(String role, String seed, String more) {
        boolean hasMachinePages = endpoint != null && endpoint.hasElection();
        String metrics = hasMachinePages
                ? "metrics.enabled = off\n"
                : metricsAddress == null
                        ? ""
                        : "metrics { enabled = on, host = " + ConfigUtil.quoteString(metricsAddress.host())
                                + ", port = " + metricsAddress.port() + " }\n";
        String text = "role = " + role + ", seeds = [" + ConfigUtil.quoteString(seed) + "]\n" + VARIABLES + options
                + metrics + more;
        try {
            return MemberConfig.parse(text, "the environment");
        } catch (BadInputException e) {
            throw VARIABLE.matcher(VARIABLES)
                    .results()
                    .filter(variable -> e.place() != null && e.place().path().equals(variable.group(1)))
                    .map(variable -> new BadInputException(variable.group(2) + " " + e.rest(), e))
                    .findFirst()
                    .orElse(e);
        }
    }

    /**
     * Resolves the server's name with retries: a machine that starts later, such as a pod, may have no name yet. So a name that stays
     * unknown does not count as bad input, which would end a scheduler's job.
     */
    private static InetSocketAddress address(String server, Duration timeout)
            throws ClusterException, InterruptedException {
        long began = System.nanoTime();
        InetSocketAddress address = ClientSystem.contact("--server", server);
        while (address.isUnresolved()) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new ClusterException(
                        ClusterException.NOT_FINISHED,
                        "--server " + server + ": there is no host " + address.getHostString() + " after "
                                + timeout.toSeconds() + " s");
            }
            Thread.sleep(1000);
            address = ClientSystem.contact("--server", server);
        }
        return address;
    }

    public Optional<Endpoint> endpoint() {
        return Optional.ofNullable(endpoint);
    }

    /** The first machine, as a run's record names it. */
    public String first() {
        return endpoint == null ? "--server" : endpoint.server();
    }

    public InetSocketAddress address() {
        return address;
    }

    /** The server, as host:port. */
    public String seed() {
        return endpoint != null ? endpoint.server() : serverHost + ":" + address.getPort();
    }

    /** The workers' member on a machine without the server. */
    public MemberConfig worker() {
        return worker;
    }

    public MemberConfig workerBesideServer() {
        int direct = worker.akka().getInt(DirectPort.PORT);
        MemberConfig.Metrics metrics = worker.metrics();
        return new MemberConfig(
                worker.role(),
                endpoint != null ? endpoint.name() : System.getenv().getOrDefault("LACONIC_HOST", serverHost),
                worker.port() == address.getPort() ? worker.port() + 1 : worker.port(),
                worker.seeds(),
                worker.joinTimeout(),
                worker.membersTimeout(),
                new MemberConfig.Metrics(
                        metrics.host(), metricsAddress == null ? next(metrics.port()) : -1, metrics.limits()),
                worker.recovery(),
                worker.scripts(),
                worker.akka().withValue(DirectPort.PORT, ConfigValueFactory.fromAnyRef(next(direct))),
                endpoint);
    }

    private static int next(int port) {
        return port > 0 ? port + 1 : port;
    }

    /** Whether the run persists its state. An empty {@code LACONIC_STATE} turns that off. */
    public boolean isPersistent() {
        return worker.recovery().workers() != WorkerFolders.NONE;
    }

    /** @param states the server's state directory, if the run persists its state */
    public MemberConfig server(Path states) {
        MemberConfig given = read(
                "server",
                serverHost + ":" + address.getPort(),
                binding + "host = " + ConfigUtil.quoteString(serverHost) + ", port = " + address.getPort()
                        + ", state = " + ConfigUtil.quoteString(isPersistent() ? states.toString() : ""));
        MemberConfig server = endpoint == null ? given : given.in(endpoint);
        return server.forOneRun().withAkka(AkkaSettings.SHARE_PAGE, false);
    }
}
