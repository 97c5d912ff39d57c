package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.InjectedFaults;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.node.Durable;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.node.server.Participations;
import laconic.report.metrics.RunOutline;
import laconic.store.RunLogs;
import laconic.store.WorkerFolders;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a permanent cluster does not wait for ever for the members that a run has lost. */
@Tag("long")
class LostMembersTest {

    private static final int N = 2;

    private final Members members = new Members(LostMembersTest::endless);

    private static Program endless(String text) {
        NodeFactory nodes = Programs.mcm(
                Programs.logistic(Programs.synthetic(), N),
                5,
                Programs.untilGap(1, new AtomicBoolean()),
                Participations.full(N));
        return new Program(
                N,
                false,
                new TreeMap<>(),
                nodes,
                RunOutline.unknown(N, false),
                InjectedFaults.NONE,
                Durable.Mode.STRICT,
                true);
    }

    @AfterEach
    void stopMembers() {
        members.stop();
    }

    @Test
    @Timeout(300)
    void theRunGivesUpAndCanBeResumed(@TempDir Path states) throws Exception {
        members.waitForMembers(Duration.ofMillis(100));
        ClusterMember server = members.start(
                MemberConfig.Role.SERVER,
                members.seedPort(0),
                LostMembersTest::endless,
                new MemberConfig.Recovery(states, -1, Duration.ZERO, WorkerFolders.NONE),
                ConfigFactory.empty());
        ClusterMember worker = members.worker();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> !server.workerMembers(List.of()).isEmpty());
        List<Report> reports = new ArrayList<>();
        AtomicBoolean hasLeft = new AtomicBoolean();

        try (ClusterSubmission run =
                ClusterSubmission.submit(members.seed(), Members.PLAIN, 1, "", false, text -> {})) {
            run.follow(report -> {
                reports.add(report);
                if (report instanceof Report.Evaluated && hasLeft.compareAndSet(false, true)) {
                    worker.leave();
                }
            });

            assertThat(Programs.finished(reports).reason())
                    .startsWith("it has too few workers, and has waited 1 s for workers 0");
            assertThatThrownBy(() -> new RunLogs(states).ended(run.session()))
                    .hasMessageEndingWith("has not the end of its run");
        }
    }
}
