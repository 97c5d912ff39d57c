package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.command.Cli;
import laconic.job.leader.SliceShares;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings that follow from {@code --members MIN..MAX}, and its bad input. */
class MemberRangeTest {

    private static final String EXPERIMENT = "workers = 4, problem.type = quadratic, method { type = gd, step = 0.1 }";

    @TempDir
    private Path directory;

    @Test
    void membersWithSeveralWorkersCountWithAll() {
        assertThat(MemberRange.parse("2..3").overrides(24)).containsExactly("workers-min=16");
        assertThat(SliceShares.ofPresent(2, 3, 7)).containsExactly(1, 1, 1, 1, 1, 0, 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2-4  | seed=1                   | it must be a number such as 3, or a range such as 2..8
            0..4 | seed=1                   | it must be at least 1
            4..2 | seed=1                   | the smaller number first
            2..8 | seed=1                   | needs a worker for each machine, but the experiment has workers = 4
            2..4 | slices=4                 | give the others 0 in slice-shares
            2..4 | participation.quorum=0.6 | would not let 2 of 4 workers train; it must be at most 0.5
            2..4 | method.type=d-psgd       | needs a method with a server
            """)
    void badInputGetsOneSentence(String members, String override, String sentence) throws IOException {
        Path file = Files.writeString(directory.resolve("mine.conf"), EXPERIMENT);
        Cli ran = Cli.run("join", "--server", "127.0.0.1:1", "--members", members, "--set", override, file);
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(sentence).hasLineCount(1);
    }
}
