package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.LocalClient;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.compress.coding.Chunks;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which clients get a run's model files without a copy. */
class LocalClientTest {

    private static final List<Report> REPORTS =
            List.of(model(1), new Report.Script(0, 1, new RunEvent.Output("between the models")), model(2));

    private final LocalClient local = new LocalClient();
    private final Members members = new Members(new Program.Assembler() {
        @Override
        public Program assemble(String experiment) {
            return Programs.program(
                    1, false, new TreeMap<>(), (number, process, returning, watch) -> new Reporter(number == 1));
        }

        @Override
        public LocalClient localClient() {
            return local;
        }
    });

    private record Reporter(boolean isHub) implements Node {

        @Override
        public void onStart(Outbox out) {
            if (isHub) {
                REPORTS.forEach(out::report);
                out.report(new Report.Finished(Report.Outcome.STOPPED, "rounds", new double[0]));
            }
        }

        @Override
        public void onMessage(int from, Message message, Outbox out) {}
    }

    private static Report model(int round) {
        return new Report.ModelFile(round, Chunks.of(List.of(new byte[] {(byte) round}, new byte[] {7, 8})));
    }

    private List<Report> follow(ClusterSubmission.Client client) throws Exception {
        List<Report> received = new ArrayList<>();
        try (ClusterSubmission run = ClusterSubmission.submit(members.seed(), client, 1, "any", false, notice -> {})) {
            run.follow(received::add);
        }
        return received;
    }

    @AfterEach
    void endMembers() {
        members.stop();
    }

    @Test
    void onlyTheRegisteredClientGetsTheServersOwnObjects() throws Exception {
        members.server();
        members.worker();

        List<Report> own = follow(new ClusterSubmission.Client(null, null, null, local));
        List<Report> other = follow(Members.PLAIN);

        assertThat(own).containsSequence(REPORTS);
        assertThat(other).containsSequence(REPORTS);
        for (int place : new int[] {0, 2}) {
            assertThat(own.get(place)).isSameAs(REPORTS.get(place));
            assertThat(other.get(place)).isNotSameAs(REPORTS.get(place));
        }
    }
}
