package laconic.job.resume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import laconic.job.training.RunFolder;
import laconic.network.auth.Invitation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which runs share a token through the spare copy, and that a removal lasts as long as that token. */
class FirstInvitationTest {
    private static final String ADDRESS = "127.0.0.1:7";

    @TempDir
    private Path root;

    private Path spare() {
        return root.resolve("invitations/spare");
    }

    private FirstInvitation open(String run, boolean mayTakeSpare) throws IOException {
        RunFolder folder = new RunFolder(root.resolve(run), false, false);
        RunFolder.makePrivate(folder.checkpoint());
        return FirstInvitation.open(new JoinState(folder, false, null), ADDRESS, Optional.of(spare()), mayTakeSpare);
    }

    private static String token(FirstInvitation stored) {
        return stored.invitation().token(ADDRESS).text();
    }

    @Test
    void aCorrectedRunTakesTheTokenWithItsRemovals() throws IOException {
        FirstInvitation failed = open("failed", true);
        failed.remove("lima");

        FirstInvitation corrected = open("corrected", true);

        assertThat(token(corrected)).isEqualTo(token(failed));
        assertThat(Invitation.read(failed.file()).removed()).containsExactly("lima");
        assertThat(Invitation.read(corrected.file()).removed()).containsExactly("lima");
        assertThat(Files.getPosixFilePermissions(spare())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aResumedRunLearnsTheRemovalsOfALaterRunWithItsToken() throws IOException {
        open("earlier", true).remove("lima");
        open("later", true).remove("oslo");

        assertThat(open("earlier", true).invitation().removed()).containsExactly("lima", "oslo");
    }

    @Test
    void anotherRunHasAnotherTokenAndItsOwnRemovals() throws IOException {
        FirstInvitation earlier = open("earlier", true);
        earlier.remove("lima");

        FirstInvitation another = open("another", false);
        another.remove("oslo");

        assertThat(token(another)).isNotEqualTo(token(earlier));
        assertThat(another.invitation().removed()).containsExactly("oslo");
        assertThat(open("earlier", true).invitation().removed()).containsExactly("lima");
    }

    @Test
    void theTokenOfAFinishedRunIsNotTakenAgain() throws IOException {
        FirstInvitation finished = open("finished", true);
        finished.expire();

        assertThat(token(open("next", true))).isNotEqualTo(token(finished));
    }
}
