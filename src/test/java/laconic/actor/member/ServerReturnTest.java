package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.host.EmbeddedRunTest;
import laconic.actor.host.InjectedFaults;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.network.ClusterException;
import laconic.node.Column;
import laconic.node.Durable;
import laconic.node.Measure;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import laconic.report.metrics.RunOutline;
import laconic.store.WorkerFolders;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a run continues after its server crashes and restarts. The server is the only seed, as in the README. */
class ServerReturnTest {

    private static final int N = 7;
    /** Enough for the run to continue long after the server is killed. */
    private static final long ROUNDS = 2000;

    private static final long DEATH = 200;
    private static final int EVERY = 10;
    private static final Problem PROBLEM = Programs.logistic(Programs.synthetic(), N);
    /** The loss is highest at the start, and so many evaluations later the run ends, whichever server counts them. */
    private static final Stop EARLY_STOP = new Stop(
            ROUNDS,
            Double.NEGATIVE_INFINITY,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            new Measure("loss", true),
            ROUNDS / EVERY / 2);

    private static final Durable.Policy STRICT = new Durable.Policy(Durable.Mode.STRICT, 1);
    private static final Durable.Policy RELAXED = new Durable.Policy(Durable.Mode.RELAXED, 50);

    /** As members are shipped: they notice a server that is gone. */
    private static final Config ALERT =
            ConfigFactory.parseString("akka.cluster.failure-detector.acceptable-heartbeat-pause = 4s");

    @TempDir
    private Path states;

    private Members members;
    private ClusterMember server;
    private ClusterMember second;
    private CompletableFuture<Void> returned;
    private String metricsAtDeath = "";
    private final List<String> notices = new ArrayList<>();

    @BeforeEach
    void startMembers() throws Exception {
        members = new Members(ServerReturnTest::assemble);
        startServer();
        startWorker(0);
        second = startWorker(0);
    }

    @AfterEach
    void stopMembers() {
        members.stop();
    }

    /** One that says nothing to the others when it ends, as a process that is killed. */
    private void startServer() throws Exception {
        server = members.start(
                MemberConfig.Role.SERVER,
                members.seedPort(0),
                ServerReturnTest::assemble,
                new MemberConfig.Recovery(states, -1, Duration.ZERO, WorkerFolders.NONE),
                ConfigFactory.parseString("akka.coordinated-shutdown.run-by-actor-system-terminate = off")
                        .withFallback(ALERT));
    }

    private ClusterMember startWorker(int port) throws Exception {
        return members.start(
                MemberConfig.Role.WORKER,
                port,
                ServerReturnTest::assemble,
                new MemberConfig.Recovery(null, -1, Duration.ofMinutes(10), WorkerFolders.NONE),
                ALERT);
    }

    private static Program assemble(String text) {
        Durable.Policy policy = text.endsWith("relaxed") ? RELAXED : STRICT;
        boolean gossip = text.contains("choco");
        return new Program(
                N,
                gossip,
                new TreeMap<>(),
                processes(text, policy),
                RunOutline.unknown(N, gossip),
                InjectedFaults.NONE,
                policy.mode(),
                true);
    }

    private static NodeFactory processes(String text, Durable.Policy policy) {
        Programs.Ending ending = text.startsWith("impatient")
                ? evaluator -> Schedules.of(evaluator, EVERY, 0, EARLY_STOP, policy)
                : Programs.persistent(ROUNDS, EVERY, policy);
        if (text.startsWith("asynchronous")) {
            return Programs.asynchronousChoco(PROBLEM, ending);
        }
        return text.startsWith("choco")
                ? Programs.choco(PROBLEM, ending)
                : Programs.mcm(PROBLEM, 5, ending, Participations.full(N));
    }

    /** The reports up to the moment at which the server was gone: it dies at an evaluation of {@code round}, and comes back. */
    private List<Report> untilKilled(String text, long round, long[] session) throws Exception {
        List<Report> reports = new ArrayList<>();
        AtomicBoolean killed = new AtomicBoolean();
        try (ClusterSubmission run =
                ClusterSubmission.submit(members.seed(), Members.PLAIN, 2, text, false, notices::add)) {
            assertThat(run.isPersistent()).isTrue();
            assertThat(run.round()).isEqualTo(-1);
            session[0] = run.session();
            assertThatThrownBy(() -> run.follow(report -> {
                        reports.add(report);
                        if (round(report) >= round && killed.compareAndSet(false, true)) {
                            metricsAtDeath = metrics();
                            returned = CompletableFuture.runAsync(this::restartServer);
                        }
                    }))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("was lost")
                    .extracting(e -> ((ClusterException) e).exitCode())
                    .isEqualTo(ClusterException.NOT_FINISHED);
        }
        returned.join();
        return reports;
    }

    /** The next process is there before the others have given the last one up. */
    private void restartServer() {
        server.leave();
        server.await();
        try {
            startServer();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private String metrics() {
        URI address = URI.create("http://127.0.0.1:" + server.metricsPort() + "/metrics");
        try (InputStream in = address.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long round(Report report) {
        return report instanceof Report.Evaluated evaluated ? evaluated.row().round() : -1;
    }

    private List<Report> resumed(List<Report> before, long session) throws Exception {
        long newest = before.stream().mapToLong(ServerReturnTest::round).max().orElse(-1);
        List<Report> reports = new ArrayList<>(before);
        try (ClusterSubmission run =
                ClusterSubmission.resume(members.seed(), Members.PLAIN, session, newest, notices::add)) {
            assertThat(run.round()).isLessThanOrEqualTo(newest);
            reports.removeIf(report -> round(report) > run.round());
            run.follow(reports::add);
        }
        return reports;
    }

    /** The rows and the end, without times and bytes. */
    private static List<Report> rows(List<Report> reports) {
        return reports.stream()
                .filter(it -> !(it instanceof Report.RoundClosed))
                .map(EmbeddedRunTest::timeless)
                .toList();
    }

    /** Snapshots only: it goes back, the workers take the state anew, and the same model comes out. */
    @Tag("long")
    @Test
    void relaxedServerGoesBackToItsLastState() throws Exception {
        long[] session = new long[1];
        List<Report> reports = untilKilled("mcm relaxed", DEATH + 20, session);
        long newest = reports.stream().mapToLong(ServerReturnTest::round).max().orElse(-1);
        reports = resumed(reports, session[0]);

        assertThat(Programs.digest(reports))
                .isEqualTo(Programs.digest(Programs.inLoop(N, processes("mcm", Durable.Policy.NONE))));
        assertThat(reports.stream().map(ServerReturnTest::round).filter(round -> round >= 0))
                .doesNotHaveDuplicates()
                .hasSize((int) ROUNDS / EVERY + 1);
        Report.Evaluated last = (Report.Evaluated) reports.get(reports.size() - 2);
        assertThat(last.row().resyncs()).isEqualTo(N);
        assertThat(newest).isGreaterThan(DEATH);
        assertThat(reports)
                .filteredOn(Report.Script.class::isInstance)
                .extracting(report -> ((Report.Script) report).event().text())
                .singleElement()
                .asString()
                .startsWith("The server was lost. The run returns to its checkpoint of round ");
    }

    @Test
    @Tag("long")
    void runsThatAServerDoesNotKeepAreRefusedByName() throws Exception {
        for (long session : new long[] {0, -1, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> ClusterSubmission.resume(members.seed(), Members.PLAIN, session, -1, notices::add))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("the server declined: there is no run "
                            + HexFormat.of().toHexDigits(session))
                    .extracting(e -> ((ClusterException) e).exitCode())
                    .isEqualTo(ClusterException.BAD_INPUT);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"choco", "impatient mcm"})
    void theRestartLeavesNoTrace(String text) throws Exception {
        long[] session = new long[1];
        List<Report> reports = untilKilled(text, DEATH, session);
        reports = resumed(reports, session[0]);

        List<Report> whole = Programs.inLoop(N, processes(text, Durable.Policy.NONE));
        assertThat(rows(reports)).containsExactlyElementsOf(rows(whole));
        assertThat(notices.toString()).doesNotContain(" runs worker");
        // The server retains the reports of a finished run, but not its state.
        Path stateFolder = states.resolve(HexFormat.of().toHexDigits(session[0]));
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .until(() -> !Files.exists(stateFolder.resolve("log")) && Files.exists(stateFolder.resolve("reports")));
        List<Report> again = resumed(List.of(), session[0]);
        assertThat(rows(again)).containsExactlyElementsOf(rows(whole));
        assertThat(metricsAtDeath)
                .containsPattern("\nlaconic_checkpoint_age_seconds [0-9]")
                .containsPattern("\nlaconic_checkpoint_size_bytes [1-9]");
    }

    /** Asynchronous peers continue for a while without the server, and report their progress. */
    @Tag("long")
    @Test
    void coordinatorOfEdgesThatAdvanceEachOnItsOwnContinuesWhereItsPeersAre() throws Exception {
        long[] session = new long[1];
        List<Report> reports = resumed(untilKilled("asynchronous choco", DEATH, session), session[0]);

        assertThat(Programs.finished(reports).outcome()).isEqualTo(Report.Outcome.STOPPED);
        List<Row> rows = evaluated(reports);
        assertThat(rows).extracting(Row::round).isSorted().doesNotHaveDuplicates();
        Row last = rows.get(rows.size() - 1);
        List<Report> whole = new ArrayList<>();
        EmbeddedRun.run(N, processes("asynchronous choco", Durable.Policy.NONE), whole::add);
        assertThat(last.round()).isEqualTo(ROUNDS);
        assertThat(settledLoss(rows)).isCloseTo(settledLoss(evaluated(whole)), withinPercentage(2));
        assertThat(last.count(Column.ABANDONED_FLOWS)).isZero();
    }

    /** With single samples, successive evaluations differ by a percent; the mean of their later half by a third of that. */
    private static double settledLoss(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.round() > ROUNDS / 2)
                .mapToDouble(Row::loss)
                .average()
                .orElseThrow();
    }

    private static List<Row> evaluated(List<Report> reports) {
        return reports.stream()
                .filter(Report.Evaluated.class::isInstance)
                .map(report -> ((Report.Evaluated) report).row())
                .toList();
    }

    /** Another member gets what is not found in time; memories come from the server, so that the model is the same. */
    @Tag("long")
    @Tag("slow")
    @Test
    void slotsOfAMemberThatDiedMeanwhileAreGivenToAnother() throws Exception {
        long[] session = new long[1];
        members.waitForMembers(Duration.ofSeconds(15));
        List<Report> reports = untilKilled("mcm", DEATH, session);
        second.leave();
        second.await();
        startWorker(0);
        reports = resumed(reports, session[0]);

        assertThat(Programs.finished(reports).outcome()).isEqualTo(Report.Outcome.STOPPED);
        assertThat(reports.stream().filter(Report.Incident.class::isInstance).map(it -> ((Report.Incident) it).kind()))
                .contains(Report.Incident.Kind.JOINED)
                .doesNotContain(Report.Incident.Kind.DIGEST_MISMATCH, Report.Incident.Kind.GAP);
        Report.Evaluated last = (Report.Evaluated) reports.get(reports.size() - 2);
        assertThat(last.row().resyncs()).isGreaterThanOrEqualTo(3);
        assertThat(last.row().count(Column.RESPONDERS)).isEqualTo(N);
    }
}
