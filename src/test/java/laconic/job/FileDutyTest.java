package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import laconic.job.election.Participant;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that some machine always writes a trainer's files. */
class FileDutyTest {

    @ParameterizedTest
    @CsvSource({
        "true, south, false, leader",
        "false, '', false, ''",
        "false, '', true, north",
        "false, south, true, south",
        "false, lost, false, north"
    })
    void theDutyIsWithAMachineThatIsThere(
            boolean leaderTrains, String before, boolean lacksFirstWorker, String writer) {
        Participant leader = new Participant("leader", 0, leaderTrains, false, true);
        List<Participant> present = List.of(
                leader, new Participant("north", 1, true, false, true), new Participant("south", 2, true, false, true));
        Standing standing = new Standing(leader, Role.LEADER, 1, ReplicatedEntry.BLANK, 0, true, present, 1, false);

        assertThat(FileDuty.writer(standing, before, lacksFirstWorker)).isEqualTo(writer);
    }

    @Test
    void theDutyMovesToAStandbyRatherThanToAMachineWithoutAnAddress() {
        Participant leader = new Participant("leader", 0, false, false, true);
        Participant home = new Participant("home", Participant.NO_PLACE, true, false, true);
        List<Participant> present = List.of(leader, home, new Participant("standby", 1, true, false, true));
        Standing standing = new Standing(leader, Role.LEADER, 1, ReplicatedEntry.BLANK, 0, true, present, 1, false);

        assertThat(FileDuty.writer(standing, "lost", false)).isEqualTo("standby");
        assertThat(FileDuty.writer(standing, "home", false)).isEqualTo("home");
    }
}
