package laconic.network.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvitationTest {

    /** Release c86f3c81 has written this file for this test. Its key belongs to no run. */
    private static final String EARLIER_FILE = """
            I2xhY29uaWMgY3JjMzJjIDJhN2IxMjRjCg9MywJYSyWJC7qEC4vLCrYAQzBBAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBCcwJQIB
            AQQgZ/rjitrFRx6SY31y8nBAiDCup+bKgBjDeZdAy9XAIWMBFTCCAREwgbmgAwIBAgIBATAKBggqhkjOPQQDAjASMRAwDgYDVQQD
            DAdsYWNvbmljMCAXDTcwMDEwMTAwMDAwMFoYDzk5OTkxMjMxMjM1OTU5WjASMRAwDgYDVQQDDAdsYWNvbmljMFkwEwYHKoZIzj0C
            AQYIKoZIzj0DAQcDQgAEXiGIPiW+g/tfc0UwBOLrrC2ZhuVL/A3FHdWNC8DMIq9rXkZzrVyqhVF/Tj/83FDxSiNRSqnsjNwgj8EP
            8w6buTAKBggqhkjOPQQDAgNHADBEAiB7HepARYv+RNbaslYGj0pEyApBnz99xL2ZZqlyZzgryAIgHPa67z7slktTfjUoAQ+rLcZj
            YEx6lIFu7p2ZUSPJ2GQ=
            """;

    private static final String EARLIER_TOKEN =
            "lac1_D0zLAlhLJYkLuoQLi8sKtmwf0Mixi5LIr7ueAYEjpCLPvJTL4klACYFsKllF3tjHMTI3LjAuMC4xOjeVjsWi";
    private static final String ADDRESS = "127.0.0.1:7";

    @TempDir
    private Path folder;

    private Invitation earlier() throws IOException {
        return Invitation.read(
                Files.write(folder.resolve("earlier"), Base64.getMimeDecoder().decode(EARLIER_FILE)));
    }

    @Test
    void theFileOfAnEarlierReleaseGivesItsToken() throws IOException {
        Invitation invitation = earlier();

        assertThat(invitation.token(ADDRESS).text()).isEqualTo(EARLIER_TOKEN);
        assertThat(invitation.address()).isEmpty();
        assertThat(invitation.removed()).isEmpty();
    }

    /** Python's module {@code hmac} has computed the expected value. */
    @Test
    void theDerivationFromAStoredKeyIsAStoredFormat() throws IOException {
        Invitation invitation = earlier();
        Token lima = invitation.token(ADDRESS).forName("lima", invitation.identity());

        assertThat(lima.pass().secret()).asHexString().isEqualToIgnoringCase("7742d6fb41cd8641fb9671b58971773a");
    }

    @Test
    void theAddressAndTheRemovedNamesAreStored() throws IOException {
        Path file = folder.resolve("invitation");
        earlier()
                .removing(List.of("lima"))
                .at(ADDRESS)
                .removing(List.of("oslo", "lima"))
                .write(file);

        Invitation read = Invitation.read(file);

        assertThat(read.removed()).containsExactly("lima", "oslo");
        assertThat(read.token(read.address()).text()).isEqualTo(EARLIER_TOKEN);
    }
}
