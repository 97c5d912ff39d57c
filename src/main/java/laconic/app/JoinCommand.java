package laconic.app;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.cluster.client.ClientSystem;
import laconic.cluster.member.ClusterMember;
import laconic.cluster.member.MemberConfig;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.wire.AkkaSettings;
import laconic.experiment.BadInputException;
import laconic.metrics.NodeMetrics;
import laconic.process.Scripts;
import laconic.report.Version;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code laconic join}: a cluster for one run, by the same line on each machine. Each process hosts workers. The one that gets the
 * server's address is the server, too, and submits the run; when that has ended it has all others leave.
 */
@Command(
        name = "join",
        description = "Trains on several machines. The same command on each machine starts the cluster and the run, "
                + "and ends both.",
        mixinStandardHelpOptions = true)
final class JoinCommand extends Subcommand {

    /** For machines that start later, and for a server that is gone. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @Mixin
    private ExperimentOptions experiment;

    @Parameters(index = "1..*", paramLabel = "ARGUMENT", description = "Arguments of the script.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--server",
            required = true,
            paramLabel = "HOST:PORT",
            description = "The machine that is also the server, and a free port there.")
    private String server;

    @Option(
            names = "--members",
            required = true,
            paramLabel = "N",
            description = "Number of processes, over all machines. The run starts when all have joined.")
    private int members;

    @Option(
            names = "--tls",
            paramLabel = "DIR",
            description = "Directory of tls.key, tls.crt and ca.crt. The certificate must name this machine's address.")
    private Path tls;

    @Option(
            names = "--plaintext",
            description = "Allows connections without TLS: everyone who can reach these machines is trusted.")
    private boolean plaintext;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "On the server: the run directory, new or empty; by default runs/NAME-TIMESTAMP.")
    private Path out;

    @Option(names = "--strict", description = ShowOptions.STRICT)
    private boolean strict;

    /** Of this process's workers. */
    private ClusterProgram workers;

    private volatile boolean isServer;

    @Override
    public Integer call() throws Exception {
        if (members < 1) {
            throw new BadInputException("--members " + members + " is not allowed; it must be at least 1");
        }
        experiment.readForCluster(); // Each machine finds its own mistakes.
        Scripts scripts = !isFile()
                ? null
                : Scripts.only(
                        String.join(" ", Scripts.beside(Path.of("")).python()),
                        Path.of(experiment.file()).getParent());
        workers = new ClusterProgram(true, false, scripts);
        InetSocketAddress door = door();
        String address = door.getAddress().getHostAddress();
        String seed = address + ":" + door.getPort();
        if (tls == null && !plaintext && !door.getAddress().isLoopbackAddress()) {
            throw new BadInputException(
                    "--server " + server + " is reached over a network: --tls DIR has all machines show"
                            + " certificates, --plaintext trusts whoever reaches them");
        }
        // On one machine several processes may have the server's address, and one of them gets this port of another
        // protocol.
        try (DatagramSocket elected = new DatagramSocket(null)) {
            try {
                elected.bind(door);
            } catch (BindException e) {
                return stay(member(MemberConfig.Role.WORKER, ClientSystem.localHost(door), 0, seed, scripts));
            }
            workers.besideServer();
            ClusterMember hub = member(MemberConfig.Role.SERVER, address, door.getPort(), seed, null);
            try {
                ClusterMember own = member(MemberConfig.Role.WORKER, address, 0, seed, scripts);
                CommandLine line = Main.commandLine();
                line.getSubcommands()
                        .get("submit")
                        .<SubmitCommand>getCommand()
                        .beside(address + ":" + own.port(), workers::newestModel);
                isServer = true;
                return Main.execute(line, out(), err(), submission(seed));
            } finally {
                isServer = false;
                hub.dismissAll();
                hub.await();
            }
        }
    }

    /** A machine that starts later may have no name yet, as pods. */
    private InetSocketAddress door() throws ClusterException, InterruptedException {
        long began = System.nanoTime();
        InetSocketAddress door = ClientSystem.contact("--server", server);
        while (door.isUnresolved()) {
            if (System.nanoTime() - began > PATIENCE.toNanos()) {
                throw new BadInputException("--server " + server + ": there is no host " + door.getHostString());
            }
            Thread.sleep(1000);
            door = ClientSystem.contact("--server", server);
        }
        return door;
    }

    private ClusterMember member(MemberConfig.Role role, String host, int port, String seed, Scripts scripts)
            throws ClusterException, InterruptedException {
        Config transport =
                tls != null ? AkkaSettings.tls(tls) : plaintext ? AkkaSettings.plaintext() : ConfigFactory.empty();
        MemberConfig config = new MemberConfig(
                role,
                host,
                port,
                List.of(seed),
                PATIENCE,
                PATIENCE,
                new MemberConfig.Metrics("127.0.0.1", 0, NodeMetrics.Limits.DEFAULT),
                new MemberConfig.Recovery(null, Duration.ZERO),
                scripts,
                transport.withValue(AkkaSettings.SHARE_PAGE, ConfigValueFactory.fromAnyRef(false)));
        ClusterMember member = ClusterMember.start(
                config,
                Version.text(),
                role == MemberConfig.Role.SERVER ? new ClusterProgram(false, false, null) : workers);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(member), "laconic-leave"));
        return member;
    }

    /** After a signal. The run directory gets the newest model, so the script must write that before it is ended. */
    private void leave(ClusterMember member) {
        if (isServer) {
            workers.newestModel();
        }
        member.leave();
    }

    /** Hosts workers until the server has this member leave, or is gone for too long. */
    private int stay(ClusterMember member) throws Exception {
        CompletableFuture<Integer> end = CompletableFuture.supplyAsync(member::await);
        long served = System.nanoTime();
        while (!end.isDone()) {
            if (member.isReady()) {
                served = System.nanoTime();
            } else if (System.nanoTime() - served > PATIENCE.toNanos()) {
                member.leave();
                end.join();
                throw new ClusterException(
                        ClusterException.NOT_FINISHED,
                        "there has been no server for " + PATIENCE.toMinutes() + " minutes");
            }
            Thread.sleep(200);
        }
        return end.join();
    }

    /** Whether a file was named, and no built-in experiment. */
    private boolean isFile() {
        return experiment.named() && Files.exists(Path.of(experiment.file()));
    }

    /** The command line that brings the run to this cluster. */
    private String[] submission(String cluster) {
        List<String> words = new ArrayList<>(List.of("submit", "--cluster", cluster, "--tied"));
        words.addAll(List.of("--members", Integer.toString(members)));
        if (experiment.named()) {
            words.add(experiment.file());
        }
        if (isFile() && ExperimentOptions.isScript(experiment.file())) {
            words.addAll(List.of("--set", "workers=" + members));
        }
        if (!arguments.isEmpty()) {
            words.addAll(List.of("--set", ExperimentOptions.scriptArguments(arguments)));
        }
        experiment.overrides().forEach(each -> words.addAll(List.of("--set", each)));
        if (tls != null) {
            words.addAll(List.of("--tls", tls.toString()));
        }
        if (strict) {
            words.add("--strict");
        }
        if (out != null) {
            words.addAll(List.of("--out", out.toString()));
        }
        return words.toArray(String[]::new);
    }
}
