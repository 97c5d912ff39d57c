package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import laconic.process.ExitCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code laconic reproduce}, which checks the claims of papers by experiment. */
class ReproduceTest {

    @TempDir
    private Path directory;

    @Test
    void theCounterexampleHoldsAndIsDrawn() throws IOException {
        Path out = directory.resolve("claims");
        Cli ran = Cli.run("reproduce", "counterexample", "--json", "--out", out.toString());

        assertThat(ran.code()).isZero();
        assertThat(ran.out().lines()).hasSize(2).allSatisfy(line -> {
            JsonNode claim = new ObjectMapper().readTree(line);
            assertThat(claim.get("verdict").asText()).isEqualTo("holds");
            assertThat(claim.has("claim") && claim.has("expected") && claim.has("measured"))
                    .isTrue();
        });
        assertThat(Files.readString(out.resolve("claims.html")))
                .contains("data-plot=\"1\"", "counterexample-growth: holds");
    }

    /** Without running them to their ends: these take minutes. */
    @Test
    void experimentsThatFollowOthersAreWrittenToo() throws IOException {
        Path out = directory.resolve("claims");
        Cli ran = Cli.run("reproduce", "next-condition", "faults-choco-sgd", "--export", "--json", "--out", out);

        assertThat(ran.code()).as(ran.err()).isZero();
        try (Stream<Path> files = Files.list(out.resolve("next-condition"))) {
            assertThat(files).hasSize(2 * 3 * 3);
        }
        try (Stream<Path> files = Files.list(out.resolve("faults-choco-sgd"))) {
            assertThat(files).hasSizeGreaterThan(3);
        }
    }

    /** Its numbers are those of compressors alone. */
    @Test
    void aClaimWithoutExperimentsHasNoFiles() {
        Cli ran = Cli.run("reproduce", "biased-residual", "--export", "--out", directory.resolve("claims"));

        assertThat(ran.out()).isEqualTo("biased-residual: skipped, it has no experiments" + System.lineSeparator());
    }

    /** An experiment of a claim runs by itself, with another step: example 1 of arXiv:2002.12410 multiplies f by (1 + 11 eta/6)^2. */
    @Test
    void experimentsCanBeRunWithSomethingChanged() throws IOException {
        Path out = directory.resolve("claims");
        Cli ran = Cli.run("reproduce", "counterexample-growth", "--export", "--out", out);
        Path files = out.resolve("counterexample-growth");
        assertThat(ran.out()).isEqualTo("counterexample-growth: files " + files + System.lineSeparator());
        assertThat(out.resolve("claims.html")).doesNotExist();

        Path file = files.resolve("001-dcgd.conf");
        Cli again = Cli.run(
                "run", file, "--set", "method.step=0.6", "--set", "stop.rounds=1", "--out", directory.resolve("r"));

        assertThat(again.code()).as(again.err()).isZero();
        List<String> rows = Files.readAllLines(directory.resolve("r").resolve("rounds.csv"));
        double first = Double.parseDouble(rows.get(1).split(",")[2]);
        double second = Double.parseDouble(rows.get(2).split(",")[2]);
        assertThat(second / first).isCloseTo(2.1 * 2.1, within(1e-12));
    }

    @Test
    void gossipAveragesUnlessItsStepIsTooLarge() {
        Cli ran = Cli.run(
                "reproduce",
                "choco-consensus-practice",
                "--out",
                directory.resolve("o").toString());

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("choco-consensus-practice: holds");
    }

    /** Three of five are lost in round 5: what is remembered of them ruins the run, leaving the mean does not. */
    @Test
    void lostWorkersThatLeaveDoNotRuinTheRun() {
        Cli ran = Cli.run(
                "reproduce",
                "lost-workers-early",
                "--out",
                directory.resolve("o").toString());

        assertThat(ran.code()).as(ran.out()).isZero();
        assertThat(ran.out()).contains("lost-workers-early: holds");
    }

    @Test
    void aClaimWithoutItsDataIsSkipped() {
        Cli ran = Cli.run(
                "reproduce",
                "mcm-a9a",
                "deep",
                "--data",
                directory.toString(),
                "--out",
                directory.resolve("o").toString());

        assertThat(ran.code()).isZero();
        assertThat(ran.out())
                .contains(
                        "mcm-a9a: skipped", "a9a.txt.gz is not in", "deep-images: skipped", "fashion-mnist is not in");
    }

    @Test
    void anUnknownClaimIsRefused() {
        assertThat(Cli.run("reproduce", "nonsense").code()).isEqualTo(ExitCodes.BAD_INPUT);
    }
}
