package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import laconic.network.ClusterException;
import laconic.network.Release;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a cluster takes only members of its own release. */
class OneReleaseTest {

    private final Members members = new Members(text -> {
        throw new IllegalStateException("no run is submitted");
    });

    @AfterEach
    void stopMembers() {
        members.stop();
    }

    @Test
    void aMemberOfAnotherReleaseEndsWithOneSentence() throws Exception {
        ClusterMember server = members.server();

        assertThatThrownBy(() ->
                        members.worker(ConfigFactory.parseString("akka.cluster.app-version = " + (Release.NUMBER + 1))))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.exitCode()).isEqualTo(ClusterException.BAD_INPUT))
                .hasMessageContaining("the cluster runs another release of Laconic");
        assertThat(server.isReady()).isTrue();
    }
}
