package laconic.report.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import laconic.node.Row;
import laconic.report.directory.Run;
import org.junit.jupiter.api.Test;

/** Tests the grouping of runs that differ only in their seed. */
class SeedGroupTest {

    private static Run run(String name, long seed, String experiment) {
        return new Run(name, "mcm", seed, List.of(new Row()), Map.of(), experiment);
    }

    private static String experiment(long seed, String levels) {
        return "name = a\nseed = " + seed + "\nup { levels = " + levels + " }\n# theory: " + seed
                + "\nstep = 0.123456789" + seed + "\ndata-digest = \"6b1d18a63832060" + seed + "\"\n";
    }

    @Test
    void runsThatDifferInTheSeedAreOneGroup() {
        List<SeedGroup> groups = SeedGroup.of(List.of(
                run("a", 1, experiment(1, "4")),
                run("b", 1, experiment(1, "4")),
                run("a", 2, experiment(2, "4")),
                run("a", 1, experiment(1, "8"))));
        assertThat(groups)
                .extracting(group -> group.label() + ": " + group.members())
                .containsExactly("a, up.levels 4: [0, 2]", "b: [1]", "a, up.levels 8: [3]");
        assertThat(groups).extracting(SeedGroup::style).doesNotHaveDuplicates();
    }

    /** 0.1 is as long as what people write. */
    @Test
    void aComputedNumberThatHappensToBeShortSeparatesNoSeeds() {
        String text = "method {\n  # theory: mu with mu = 1, n = 2\n  strong-convexity = %s\n}\n";
        List<Run> runs =
                List.of(run("a", 1, text.formatted("0.1")), run("a", 2, text.formatted("0.10000000000000007")));
        assertThat(SeedGroup.of(runs)).extracting(SeedGroup::label).containsExactly("a");
        assertThat(Comparison.labels(runs)).containsExactly("a, seed 1", "a, seed 2");
    }

    @Test
    void smallStepsOfASweepAreNoSeeds() {
        List<Run> runs = List.of(
                run("a", 1, "method { step = 0.00390625 }"),
                run("a", 2, "method { step = 0.001953125 }"),
                run("a", 3, "method { step = 9.5367431640625E-7 }"));
        assertThat(SeedGroup.of(runs)).hasSize(3);
    }

    @Test
    void anotherResultWithTheSameSeedIsNoFurtherSeed() {
        Run first = new Run("a", "mcm", 1, List.of(new Row()), Map.of("digest", "0f"), experiment(1, "4"));
        Run edited = new Run("a", "mcm", 1, List.of(new Row()), Map.of("digest", "1f"), experiment(1, "4"));
        assertThat(SeedGroup.of(List.of(first, edited)))
                .extracting(SeedGroup::members)
                .containsExactly(List.of(0), List.of(1));
    }

    @Test
    void aRepeatedRunIsNoFurtherSeed() {
        Run first = new Run("a", "mcm", 1, List.of(new Row()), Map.of("digest", "0f"), experiment(1, "4"));
        Run other = new Run("a", "mcm", 2, List.of(new Row()), Map.of("digest", "1f"), experiment(2, "4"));
        assertThat(SeedGroup.of(List.of(first, first, other)))
                .extracting(SeedGroup::members)
                .containsExactly(List.of(0, 2));
    }
}
