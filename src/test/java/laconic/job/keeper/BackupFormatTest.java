package laconic.job.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import laconic.job.RunCopy;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.store.CheckedFile;
import laconic.store.RunRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFormatTest {
    private final SharedInvitation invitation = new SharedInvitation(List.of("127.0.0.1:7"), "a".repeat(32), "");

    @TempDir
    private Path folder;

    BackupFormatTest() throws ClusterException {}

    @Test
    void theKeeperStoresTheRemovedNames() throws IOException {
        RunCopy copy = RunCopy.NONE
                .with(RunRecord.State.BEGUN, 0, invitation.seal(new byte[] {1}))
                .removing(List.of("lima"));
        Files.write(folder.resolve(BackupFormat.COPY), BackupFormat.copyFile(copy, invitation));

        assertThat(BackupFormat.copyIn(folder, invitation).removed()).containsExactly("lima");
    }

    @Test
    void theCopyOfReleaseC86f3c81IsRead() throws Exception {
        byte[] earlier =
                HexFormat.of().parseHex("010101060a010b3132372e302e302e313a37010672756e732f6101056e6f7274680103010203");
        CheckedFile.write(folder.resolve(BackupFormat.COPY), earlier);

        RunCopy copy = BackupFormat.copyIn(folder, invitation);

        assertThat(invitation.unseal(copy.server())).containsExactly(1, 2, 3);
        assertThat(copy.removed()).isEmpty();
    }
}
