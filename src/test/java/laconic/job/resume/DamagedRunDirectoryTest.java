package laconic.job.resume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import laconic.Damages;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.FormerMembers;
import laconic.experiment.BadInputException;
import laconic.job.setup.ClusterProgram;
import laconic.job.training.ClusterRun;
import laconic.job.training.RunFolder;
import laconic.network.auth.Invitation;
import laconic.store.RunLog;
import laconic.store.RunRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages each file in {@code checkpoint/} of a stopped run with slices, and types the first machine's command again. */
class DamagedRunDirectoryTest {

    private static final String COMMAND = "--members 2";
    private static final long SESSION = 7;
    private static final String OF_SERVER = "server/0000000000000007/";
    private static final int DRAWN = 3;

    @TempDir
    private Path home;

    private RecordedMachine first;
    private RunFolder run;
    private Path server;

    @BeforeEach
    void stopARun() throws Exception {
        first = new RecordedMachine(home);
        Files.writeString(home.resolve("train.py"), "");
        first.type(COMMAND, SESSION);
        first.join(first);
        run = first.state.folder();
        server = first.state.server();
        FirstInvitation.open(first.state, "a:1", Optional.empty(), false);
        String experiment = first.kept.record().experiment();
        ClusterMember.storeContinued(SESSION, experiment, 2, server, null, new ClusterProgram(false, true, null));
        Files.createFile(first.kept.folder().resolve("worker-0.model"));
        first.end(RunRecord.State.STOPPED);
    }

    @Test
    void aRunWhoseServerHasLostItsLogGoesOnUnderALaterTerm() throws Exception {
        int[] term = {0};
        Damages.each(run.checkpoint().resolve(OF_SERVER + "log"), DRAWN, damage -> {
            assertThat(first.type(COMMAND, 0)).startsWith("continuing the run in " + run.path());
            try (RunLog log = RunLog.open(server, SESSION, false)) {
                assertThat(log.takeRecovered()).isNotNull();
                assertThat(log.term()).isEqualTo(++term[0]);
            }
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
            first.end(RunRecord.State.STOPPED);
        });
        assertThat(run.file("new-warnings.txt")).content().startsWith("The server's log in " + server);
    }

    @ParameterizedTest
    @ValueSource(strings = {"record", OF_SERVER + "term", OF_SERVER + "run", "cluster"})
    void aRunThatCannotBeMendedIsRefusedByItsFile(String name) throws Exception {
        Path file = run.checkpoint().resolve(name);
        Damages.each(
                file,
                DRAWN,
                damage -> assertThatThrownBy(() -> first.type(COMMAND, 0))
                        .isInstanceOf(BadInputException.class)
                        .hasMessageStartingWith(file.toString()));
        assertThat(first.type(COMMAND, 0)).startsWith("continuing the run in " + run.path());
        assertThat(ClusterRun.of(run).session()).isEqualTo(SESSION);
        first.end(RunRecord.State.STOPPED);
    }

    @Test
    void continueGoesOnWithoutTheDirectorysRecord() throws Exception {
        Files.writeString(run.checkpoint().resolve(RunRecord.FILE), "");
        assertThat(first.type("--continue", 0)).startsWith("this machine becomes the first");
        first.end(RunRecord.State.STOPPED);
    }

    @Test
    void aDamagedInvitationGivesNoToken() throws Exception {
        Path file = run.checkpoint().resolve("invitation");
        Damages.each(
                file,
                20,
                damage -> assertThatThrownBy(() -> Invitation.read(file)).hasMessageStartingWith(file.toString()));
    }

    @Test
    void aServerDoesWithoutItsFormerMembers() throws Exception {
        FormerMembers former = new FormerMembers(server);
        former.write(List.of("akka://laconic@a:1/user/worker#1"));
        Damages.each(server.resolve("members"), DRAWN, damage -> {
            assertThat(former.read()).isEmpty();
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
        });
    }
}
