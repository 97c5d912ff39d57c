package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import laconic.command.join.TypedTokens;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that no error repeats a token, however it was mistyped. */
class TypedTokensTest {

    private static final String HEAD = "lac1_D0zLAlhLJYkLuoQLi8sKtmwf0Mixi5LIr7ue";
    private static final String TAIL = "AYEjpCLPvJTL4klACYFsKllF3tjHMTI3LjAuMC4xOjeVjsWi";
    private static final String TOKEN = HEAD + TAIL;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "join HEADTAIL; lacks --token",
                "join Lac1_D0zLAlhLJYkLuoQLi8sKtmwf0Mixi5LIr7ueTAIL; lacks --token",
                "join ac1_D0zLAlhLJYkLuoQLi8sKtmwf0Mixi5LIr7ueTAIL; lacks --token",
                "HEADTAIL; lacks --token",
                "status HEADTAIL; lacks --token",
                "join LACONIC_TOKEN=HEADTAIL; lacks --token",
                "join --invite HEADTAIL; lacks --token",
                "stop --invitation HEADTAIL; lacks --token",
                "join --tokn HEADTAIL; lacks --token",
                "join --token\u00a0HEADTAIL; by a plain space",
                "join --token \u00a0HEADTAIL; damaged or incomplete",
                "logs --token HEAD TAIL; damaged or incomplete",
                "logs --token=HEAD TAIL; damaged or incomplete",
                "join --token HEADTAIL absent.py; write --accept-code in its place",
                "join train.py --token HEADTAIL; after the script's name"
            })
    void aMistypedTokenIsRefusedAndNotRepeated(String command, String cause) {
        Cli result = Cli.run(
                (Object[]) command.replace("HEAD", HEAD).replace("TAIL", TAIL).split(" "));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains(cause).hasLineCount(1).doesNotContain("D0zLAlhL", "AYEjpCLP");
    }

    @Test
    void theTokenThatTheLauncherHasMovedComesBack() throws Exception {
        String[] words = {"join", "--token", "$LACONIC_TOKEN", "train.py", "--token", "hf_own", "mac1_results"};

        assertThat(TypedTokens.checked(words, Map.of("LACONIC_TOKEN", TOKEN)))
                .containsExactly("join", "--token", TOKEN, "train.py", "--token", "hf_own", "mac1_results");
    }
}
