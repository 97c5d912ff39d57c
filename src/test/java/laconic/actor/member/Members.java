package laconic.actor.member;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import laconic.Ports;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.Program;
import laconic.network.ClusterException;
import laconic.node.Report;
import laconic.report.metrics.NodeMetrics;
import laconic.store.WorkerFolders;

/** Starts cluster members on loopback as actor systems of this JVM. They stay as those of {@code laconic node} do. */
public final class Members {

    /** Not waited for: members join and are found as soon as the machine lets them. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Nobody is lost because the machine is busy. A test in which a member dies without a word says otherwise. */
    public static final Config LONG_FAILURE_TIMEOUT =
            ConfigFactory.parseString("akka.cluster.failure-detector.acceptable-heartbeat-pause = 5m");

    /** Nothing outlives the server. */
    public static final MemberConfig.Recovery NO_RECOVERY =
            new MemberConfig.Recovery(null, -1, Duration.ZERO, WorkerFolders.NONE);

    /** A client without TLS. */
    public static final ClusterSubmission.Client PLAIN = new ClusterSubmission.Client(null, null, null);

    private final Program.Assembler assembler;
    private final List<String> seeds = new ArrayList<>();
    private final List<ClusterMember> running = new ArrayList<>();
    private Duration membersTimeout = TIMEOUT;

    /** @param assembler of members that bring no other */
    public Members(Program.Assembler assembler) {
        this(assembler, 1);
    }

    /** @param seeds through how many members others join; the first of them begins the cluster */
    Members(Program.Assembler assembler, int seeds) {
        this.assembler = assembler;
        for (int k = 0; k < seeds; k++) {
            this.seeds.add("127.0.0.1:" + Ports.reserve());
        }
    }

    /** On the loopback. */
    public static MemberConfig.Metrics metrics(int port) {
        return new MemberConfig.Metrics("127.0.0.1", port, NodeMetrics.Limits.DEFAULT);
    }

    /** Submits an experiment and follows its run. */
    public static void run(
            String hostPort, int membersMin, String text, Consumer<Report> reports, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        try (ClusterSubmission run = ClusterSubmission.submit(hostPort, PLAIN, membersMin, text, false, notices)) {
            run.follow(reports);
        }
    }

    /** Servers started from now on wait for members so long. */
    void waitForMembers(Duration atMost) {
        membersTimeout = atMost;
    }

    /** Where to submit: the first member. */
    public String seed() {
        return seeds.get(0);
    }

    /** The port of the k-th seed. */
    int seedPort(int k) {
        return Integer.parseInt(seeds.get(k).split(":")[1]);
    }

    /** A server on the first seed's port, which keeps no runs. */
    public ClusterMember server() throws Exception {
        return server(ConfigFactory.empty());
    }

    /** @param settings of Akka, before the others */
    ClusterMember server(Config settings) throws Exception {
        return start(MemberConfig.Role.SERVER, seedPort(0), assembler, NO_RECOVERY, settings);
    }

    /** A member that hosts workers and peers. */
    public ClusterMember worker() throws Exception {
        return worker(ConfigFactory.empty());
    }

    /** The same, with an assembler of its own. */
    public ClusterMember worker(Program.Assembler own) throws Exception {
        return start(MemberConfig.Role.WORKER, 0, own, NO_RECOVERY, ConfigFactory.empty());
    }

    /** @param settings of Akka, before the others */
    ClusterMember worker(Config settings) throws Exception {
        return start(MemberConfig.Role.WORKER, 0, assembler, NO_RECOVERY, settings);
    }

    ClusterMember start(
            MemberConfig.Role role, int port, Program.Assembler own, MemberConfig.Recovery recovery, Config settings)
            throws Exception {
        ClusterMember member = ClusterMember.start(
                new MemberConfig(
                        role,
                        "127.0.0.1",
                        port,
                        seeds,
                        TIMEOUT,
                        membersTimeout,
                        metrics(0),
                        recovery,
                        null,
                        settings.withFallback(LONG_FAILURE_TIMEOUT),
                        null),
                "test",
                own);
        synchronized (running) {
            running.add(member);
        }
        Thread stays = new Thread(member::await, "member");
        stays.setDaemon(true);
        stays.start();
        return member;
    }

    /** Ends all of them; the exit codes. */
    public List<Integer> stop() {
        List<ClusterMember> started;
        synchronized (running) {
            started = List.copyOf(running);
        }
        started.forEach(ClusterMember::leave);
        return started.stream().map(ClusterMember::await).toList();
    }
}
