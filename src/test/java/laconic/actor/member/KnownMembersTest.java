package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import laconic.Ports;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.node.server.Participations;
import laconic.store.WorkerFolders;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a restarted server does not join a foreign cluster that listens at a former worker's address. */
class KnownMembersTest {

    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    private Path states;

    private final Members own = new Members(KnownMembersTest::assemble);
    private final Members strange = new Members(KnownMembersTest::assemble);

    private static Program assemble(String text) {
        return Programs.program(
                1,
                false,
                new TreeMap<>(),
                Programs.mcm(Programs.logistic(Programs.synthetic(), 1), 5, 20, 10, Participations.full(1)));
    }

    private ClusterMember start(Members of, MemberConfig.Role role, int port) throws Exception {
        MemberConfig.Recovery recovery = new MemberConfig.Recovery(
                role == MemberConfig.Role.SERVER ? states : null, -1, Duration.ZERO, WorkerFolders.NONE);
        return of.start(role, port, KnownMembersTest::assemble, recovery, ConfigFactory.empty());
    }

    @Test
    @Tag("long")
    void aStrangeClusterIsLeftAlone() throws Exception {
        int port = Ports.reserve();
        try {
            ClusterMember server = start(own, MemberConfig.Role.SERVER, own.seedPort(0));
            ClusterMember worker = start(own, MemberConfig.Role.WORKER, port);
            Path file = states.resolve(KnownMembers.FILE);
            Awaitility.await()
                    .atMost(LIMIT)
                    .until(() -> Files.exists(file) && Files.readString(file).contains(":" + port + "/"));
            server.leave();
            server.await();
            worker.leave();
            worker.await();

            strange.server();
            start(strange, MemberConfig.Role.WORKER, port);
            server = start(own, MemberConfig.Role.SERVER, own.seedPort(0));

            URI page = URI.create("http://127.0.0.1:" + server.metricsPort() + "/live.json");
            // The page shows Akka's view of the cluster, which may hear of the join a moment later than the member.
            JsonNode members = Awaitility.await()
                    .atMost(LIMIT)
                    .until(
                            () -> new ObjectMapper()
                                    .readTree(page.toURL().openStream())
                                    .get("members"),
                            shown -> !shown.isEmpty());
            assertThat(members).hasSize(1);
        } finally {
            own.stop();
            strange.stop();
        }
    }
}
