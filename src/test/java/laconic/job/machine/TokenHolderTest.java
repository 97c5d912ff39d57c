package laconic.job.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.LocalClient;
import laconic.actor.member.ClusterMember;
import laconic.job.setup.ClusterProgram;
import laconic.job.setup.JoinMembers;
import laconic.network.auth.Invitation;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a token allows nothing but to work for its run. */
@Tag("long")
class TokenHolderTest {

    private static final String EXPERIMENT = "workers = 1, problem.type = quadratic, method.type = gd";

    @Test
    void aHolderNeitherSubmitsARunNorHasAnExperimentRead(@TempDir Path states) throws Exception {
        Invitation invitation = Invitation.create();
        try (ServerEndpoint first = new ServerEndpoint(invitation, 0, "");
                WorkerEndpoint holder = WorkerEndpoint.open(
                        invitation.token("127.0.0.1:" + first.port()), null, Duration.ofMinutes(1), text -> {})) {
            JoinMembers settings = new JoinMembers(first, null);
            ClusterMember server = ClusterMember.start(
                    settings.server(states), "test", new ClusterProgram(false, false, null, Optional.of(first)));
            ClusterMember worker = ClusterMember.start(
                    settings.workerBesideServer(), "test", new ClusterProgram(true, false, null, Optional.of(first)));
            try {
                ClusterSubmission.Client client = new JoinMembers(holder, null).client(new LocalClient());

                assertThatThrownBy(() ->
                                ClusterSubmission.submit(holder.server(), client, 1, EXPERIMENT, true, text -> {}))
                        .hasMessageContaining("a token admits a worker to one run, and allows no submission");
                assertThatThrownBy(() -> ClusterSubmission.resolve(holder.server(), client, EXPERIMENT, "", text -> {}))
                        .hasMessageEndingWith("this is not the experiment of the token's run");
                assertThat(first.isAnnounced(EXPERIMENT)).isFalse();
            } finally {
                worker.leave();
                worker.await();
                server.leave();
                server.await();
            }
        }
    }
}
