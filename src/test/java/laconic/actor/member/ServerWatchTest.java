package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.node.Report;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a worker rejoins a server that crashed and restarted without a record of its members. */
class ServerWatchTest {

    private static final int N = 3;
    private static final Problem PROBLEM = Programs.logistic(Programs.synthetic(), N);
    private static final Config SUDDEN =
            ConfigFactory.parseString("akka.coordinated-shutdown.run-by-actor-system-terminate = off");
    private static final Config SOON = ConfigFactory.parseString(
            "laconic.removal.stray-after = 1s, akka.cluster.failure-detector.acceptable-heartbeat-pause = 2s");

    private final Members members = new Members(ServerWatchTest::assemble);
    private CompletableFuture<Integer> left = CompletableFuture.completedFuture(0);

    @AfterEach
    void stopMembers() {
        members.stop();
        left.join();
    }

    private static Program assemble(String text) {
        return Programs.program(N, false, new TreeMap<>(), Programs.mcm(PROBLEM, 5, 20, 10, Participations.full(N)));
    }

    @Tag("long")
    @Test
    void isNotReadyWithoutOneAndJoinsTheOneThatIsThere() throws Exception {
        ClusterMember server = members.server(SUDDEN);
        ClusterMember worker = members.worker(SOON);
        left = CompletableFuture.supplyAsync(worker::await);
        becomes(worker, 200);

        server.leave();
        server.await();
        becomes(worker, 503);

        members.server(SUDDEN);
        List<Report> reports = new ArrayList<>();
        Members.run(members.seed(), 1, "mcm", reports::add, notice -> {});
        assertThat(Programs.finished(reports).outcome()).isEqualTo(Report.Outcome.STOPPED);
        becomes(worker, 200);
    }

    /** A server that was started again two minutes ago is not why the next one is given no time. */
    @Test
    void aServerThatCameEndsTheWait() {
        ServerWatch.ForeignListener foreignListener = new ServerWatch.ForeignListener(20);
        assertThat(foreignListener.isOverdue(true, 100, false)).isFalse();
        assertThat(foreignListener.isOverdue(true, 119, false)).isFalse();
        assertThat(foreignListener.isOverdue(false, 120, false)).isFalse();
        assertThat(foreignListener.isOverdue(true, 300, false)).isFalse();
        assertThat(foreignListener.isOverdue(true, 319, false)).isFalse();
        assertThat(foreignListener.isOverdue(true, 320, true)).isFalse();
        assertThat(foreignListener.isOverdue(true, 320, false)).isTrue();
        assertThat(foreignListener.isOverdue(true, 360, true)).isTrue();
    }

    @Test
    void aMemberThatKnowsNoServerNamesNone() {
        assertThat(ServerWatch.absence(List.of())).contains("no server yet").doesNotContain("retries at");
        assertThat(ServerWatch.absence(List.of("a:1", "b:2"))).contains("retries at a:1, b:2. ");
    }

    private static void becomes(ClusterMember member, int status) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollInterval(100, TimeUnit.MILLISECONDS)
                .until(() -> ready(member), it -> it == status);
    }

    private static int ready(ClusterMember member) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + member.metricsPort() + "/ready");
        return ((HttpURLConnection) address.toURL().openConnection()).getResponseCode();
    }
}
