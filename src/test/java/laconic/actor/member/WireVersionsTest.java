package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.actor.wire.AkkaSettings;
import laconic.network.ClusterException;
import laconic.network.frame.FrameVersions;
import laconic.node.Report;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests clusters in which one member uses the previous version of the wire protocol. */
class WireVersionsTest {

    private static final int N = 3;
    private static final Problem PROBLEM = Programs.logistic(Programs.synthetic(), N);

    private Members members;

    @AfterEach
    void stopMembers() {
        if (members != null) {
            members.stop();
        }
    }

    private static Program assemble(String text) {
        return Programs.program(N, false, new TreeMap<>(), Programs.mcm(PROBLEM, 5, 20, 10, Participations.full(N)));
    }

    private void start(String server, String... workers) throws Exception {
        members = new Members(WireVersionsTest::assemble);
        members.server(ConfigFactory.parseString(server));
        for (String worker : workers) {
            members.worker(ConfigFactory.parseString(worker));
        }
    }

    @Test
    void runSpeaksWhatAllItsMembersSpeak() throws Exception {
        start("", "", "laconic.wire.newest = 1");
        List<Report> reports = new ArrayList<>();
        List<String> notices = new ArrayList<>();
        Members.run(members.seed(), 2, "mcm", reports::add, notices::add);
        assertThat(notices).anyMatch(it -> it.startsWith("the run speaks wire version 1, the newest of 127.0.0.1:"));
        assertThat(Programs.digest(reports))
                .isEqualTo(Programs.digest(Programs.inLoop(N, assemble("mcm").factory())));
    }

    @Test
    void membersWithoutACommonVersionAreRefusedByName() throws Exception {
        start("laconic.wire.oldest = 2", "laconic.wire.newest = 1");
        assertThatThrownBy(() -> Members.run(members.seed(), 1, "mcm", report -> {}, notice -> {}))
                .isInstanceOf(ClusterException.class)
                .hasMessageMatching("127.0.0.1:[0-9]+ declined: wire versions differ: 1 … 1 here, 2 … 3 at the server")
                .extracting(e -> ((ClusterException) e).exitCode())
                .isEqualTo(ClusterException.BAD_INPUT);
    }

    @Test
    void versionsThatThisProgramDoesNotSpeakAreBadInput() throws Exception {
        assertThat(AkkaSettings.versions(wire(2, 2))).isEqualTo(new FrameVersions(2, 2));
        for (Config asked : List.of(wire(0, 2), wire(1, 4), wire(2, 1))) {
            assertThatThrownBy(() -> AkkaSettings.versions(asked)).hasMessageContaining("this program speaks 1 … 3");
        }
        assertThat(new FrameVersions(1, 2).and(new FrameVersions(2, 3))).isEqualTo(new FrameVersions(2, 2));
        assertThat(new FrameVersions(1, 2).and(new FrameVersions(3, 4)).none()).isTrue();
    }

    private static Config wire(int oldest, int newest) {
        return ConfigFactory.parseString("laconic.wire { oldest = " + oldest + ", newest = " + newest + " }");
    }
}
