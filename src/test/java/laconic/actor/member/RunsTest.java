package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import laconic.actor.client.ClusterRuns;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.InjectedFaults;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.actor.protocol.Run;
import laconic.node.Durable;
import laconic.node.NodeFactory;
import laconic.node.Report;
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

/** Tests that a cluster queues, runs and retains submitted runs whether or not their clients stay connected. */
class RunsTest {

    private static final int N = 3;
    private static final Problem PROBLEM = Programs.logistic(Programs.synthetic(), N);

    @TempDir
    private Path states;

    private final AtomicBoolean stop = new AtomicBoolean();
    private final List<String> notices = new ArrayList<>();
    private Members members;

    @BeforeEach
    void startMembers() throws Exception {
        members = new Members(this::assemble);
        members.start(
                MemberConfig.Role.SERVER,
                members.seedPort(0),
                this::assemble,
                new MemberConfig.Recovery(states, -1, Duration.ZERO, WorkerFolders.NONE),
                ConfigFactory.empty());
        members.worker();
        members.worker();
    }

    @AfterEach
    void stopMembers() {
        members.stop();
    }

    private Program assemble(String text) {
        return new Program(
                N,
                false,
                new TreeMap<>(),
                processes(text),
                RunOutline.unknown(N, false),
                InjectedFaults.NONE,
                Durable.Mode.STRICT,
                true);
    }

    private NodeFactory processes(String text) {
        Programs.Ending ending = text.contains("long")
                ? Programs.untilGap(1, stop)
                : Programs.persistent(200, 10, new Durable.Policy(Durable.Mode.STRICT, 1));
        return Programs.mcm(PROBLEM, 5, ending, Participations.full(N));
    }

    /** The client leaves as soon as the server has the run. */
    private long submit(String text, int on, boolean tied) throws Exception {
        return submit(members.seed(), text, on, tied);
    }

    private long submit(String hostPort, String text, int on, boolean tied) throws Exception {
        try (ClusterSubmission run = ClusterSubmission.submit(hostPort, Members.PLAIN, on, text, tied, notices::add)) {
            assertThat(run.isPersistent()).isEqualTo(!tied);
            return run.session();
        }
    }

    private Run until(long session, Predicate<Run> state) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .until(
                        () -> ClusterRuns.list(members.seed(), Members.PLAIN, notices::add).stream()
                                .filter(each -> each.session() == session)
                                .findFirst()
                                .orElseThrow(),
                        state);
    }

    private List<Report> fetched(long session) throws Exception {
        List<Report> reports = new ArrayList<>();
        try (ClusterSubmission run =
                ClusterSubmission.resume(members.seed(), Members.PLAIN, session, -1, notices::add)) {
            run.follow(reports::add);
        }
        return reports;
    }

    @Test
    @Tag("long")
    void theWholeRunIsThereForWhoeverComesBack() throws Exception {
        long session = submit("name = first", 0, false);

        assertThat(until(session, run -> !run.active()))
                .extracting("name", "state")
                .containsExactly("first", "stopped: rounds");
        long plain = Programs.digest(Programs.inLoop(N, processes("first")));
        for (int k = 0; k < 2; k++) {
            List<Report> reports = fetched(session);
            assertThat(reports.stream().filter(Report.Evaluated.class::isInstance))
                    .hasSize(21);
            assertThat(Programs.digest(reports)).isEqualTo(plain);
        }
    }

    @Tag("long")
    @Test
    void eachRunHasMembersOfItsOwnAndTheNextWaits() throws Exception {
        long first = submit("name = long-1", 1, false);
        long second = submit("name = long-2", 1, false);
        until(first, run -> run.state().startsWith("round"));
        until(second, run -> run.state().startsWith("round"));
        long third = submit("name = short", 1, false);

        assertThat(until(third, run -> run.state().contains("are here")).state())
                .isEqualTo("waiting for 1 member, 0 are here; others are silent or have another run: 2");
        long fourth = submit("name = last", 0, false);
        assertThat(until(fourth, run -> true).state()).isEqualTo("it waits for its turn; runs before it: 1");

        ClusterRuns.cancel(members.seed(), Members.PLAIN, first);
        until(first, run -> run.state().equals("failed: it was cancelled"));
        until(third, run -> run.state().equals("stopped: rounds"));
        until(fourth, run -> run.state().equals("stopped: rounds"));
        stop.set(true);
        until(second, run -> !run.active());
        assertThat(Programs.finished(fetched(first)).outcome()).isEqualTo(Report.Outcome.FAILED);
    }

    /** Each has runs and a directory of its own; the workers serve both. */
    @Tag("long")
    @Test
    void ofTwoServersTheOneThatIsNamedTakesTheRun() throws Exception {
        Path others = states.resolve("other");
        ClusterMember other = members.start(
                MemberConfig.Role.SERVER,
                0,
                this::assemble,
                new MemberConfig.Recovery(others, -1, Duration.ZERO, WorkerFolders.NONE),
                ConfigFactory.empty());
        long here = submit("name = long-here", 2, false);
        long there = submit("127.0.0.1:" + other.port(), "name = long-there", 2, false);

        assertThat(others.resolve(HexFormat.of().toHexDigits(there))).exists();
        assertThat(states.resolve(HexFormat.of().toHexDigits(here))).exists();
        until(here, run -> run.state().startsWith("round"));
        until(there, run -> run.state().startsWith("round"));
        stop.set(true);
        for (long session : List.of(here, there)) {
            assertThat(until(session, run -> !run.active()).state()).isEqualTo("stopped: gap");
            assertThat(Programs.finished(fetched(session)).outcome()).isEqualTo(Report.Outcome.STOPPED);
        }
    }

    @Test
    @Tag("long")
    void aRunThatIsTiedToItsClientEndsWithIt() throws Exception {
        long session = submit("name = long", 2, true);

        until(session, run -> !run.active());
        assertThatThrownBy(() -> fetched(session)).hasMessageContaining("there is no run");
    }
}
