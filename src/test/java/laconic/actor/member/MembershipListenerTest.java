package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which departed members a server's status page lists. */
class MembershipListenerTest {

    private final Members members = new Members(text -> null);

    @AfterEach
    void stopMembers() {
        members.stop();
    }

    /** The new process has another port, as workers do that take any. */
    @Test
    void whoWasReplacedIsNotMissed() throws Exception {
        ClusterMember server = members.server();
        ClusterMember first = members.worker();
        members.worker();
        first.leave();
        first.await();
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .until(() -> states(server).contains("left"));
        assertThat(states(server)).containsExactlyInAnyOrder("up", "up", "left");

        members.worker();
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .until(() -> !states(server).contains("left"));
        assertThat(states(server)).hasSize(3);
    }

    private static List<String> states(ClusterMember of) throws IOException {
        URI page = URI.create("http://127.0.0.1:" + of.metricsPort() + "/live.json");
        return new ObjectMapper()
                .readTree(page.toURL().openStream())
                .get("members")
                .findValuesAsText("status");
    }
}
