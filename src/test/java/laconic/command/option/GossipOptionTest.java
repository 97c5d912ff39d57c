package laconic.command.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import laconic.command.Cli;
import laconic.experiment.AggregationConfig;
import laconic.experiment.Experiment;
import laconic.experiment.LocalConfig;
import laconic.job.training.ExperimentOptions;
import laconic.process.ExitCodes;
import laconic.script.choice.AutomaticChoice;
import laconic.script.choice.GossipRule;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the experiment that {@code --gossip} stands for. */
class GossipOptionTest {

    @TempDir
    Path directory;

    private String script;

    @BeforeEach
    void writeScript() throws IOException {
        script = Files.createFile(directory.resolve("train.py")).toString();
    }

    private Experiment read(String topology, String... overrides) {
        return CommandLine.populateCommand(new GossipOption(), "--gossip", topology)
                .applyTo(ExperimentOptions.of(script, List.of(overrides)))
                .readForCluster();
    }

    private Experiment parse(String text, String... overrides) {
        return Experiment.parse(text, "stored", directory, List.of(overrides));
    }

    @Test
    void aStoredRunKeepsItsGraphAndItsConsensusStep() {
        Experiment stored = parse(read("star", "method.consensus-step=0.3").text());

        assertThat(stored.isAutomatic()).isTrue();
        assertThat(stored.topology().name()).isEqualTo("star");
        assertThat(LocalConfig.rounds(stored).rule()).isEqualTo(new GossipRule(OptionalDouble.of(0.3), 1, true));
    }

    @Test
    void onlyTheOptionGivesTheSplitRuleAndOneKeyTakesItAway() {
        String file =
                "workers = 4, problem { type = process, script = train.py }, topology.type = ring, local.steps = auto";

        assertThat(AggregationConfig.splits(parse(read("ring").text()))).isTrue();
        assertThat(AggregationConfig.splits(
                        parse(read("ring", "method.aggregation=mean").text())))
                .isFalse();
        assertThat(AggregationConfig.splits(parse(file))).isFalse();
        assertThat(AggregationConfig.splits(parse(file, "method.aggregation=split")))
                .isTrue();
    }

    @Test
    void peersMayComeLater() {
        assertThat(parse(read("ring", "workers-min=2").text()).workersMin()).isEqualTo(2);
    }

    @Test
    void theChosenKeysFixTheSettings() {
        String keys = "workers = 4, problem { type = process, script = train.py }\n"
                + new AutomaticChoice(2, 8, 1).keys(new GossipRule(OptionalDouble.of(0.6), 1, true));

        assertThat(parse(keys).gossipsInFragments()).isTrue();
        assertThatThrownBy(() -> parse(keys, "method.momentum=0.9")).hasMessageContaining("for gossip in fragments");
    }

    @Test
    void eachFragmentMeetsEachGraphOfASequence() {
        var rule =
                LocalConfig.rounds(read("one-peer-exponential", "workers=64")).rule();

        assertThat(List.of(1, 2, 7, 8)).map(rule::fragments).containsExactly(1, 5, 7, 11);
    }

    @Test
    void anErrorNamesTheOptionAndNotItsOverride() {
        Cli ran = Cli.run("run", "--gossip", "torus", "--out", directory.resolve("run"), script);

        assertThat(ran.code()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(ran.err()).contains("laconic: --gossip torus: topology").doesNotContain("--set topology.type");
    }

    @Test
    void anErrorNamesTheMembersAndNotTheirOverride() {
        Cli ran = Cli.run("join", "--invite", "127.0.0.1:1", "--members", "2000000", script);

        assertThat(ran.code()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(ran.err()).contains("laconic: --members 2000000: workers").doesNotContain("--set");
    }

    @Test
    void aGraphThatDoesNotFitTheMembersIsRefusedBeforeTheToken() {
        Cli ran = Cli.run("join", "--invite", "127.0.0.1:1", "--members", "3", "--gossip", "hypercube", script);

        assertThat(ran.code()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(ran.err()).contains("must be a power of two, not 3").hasLineCount(1);
        assertThat(ran.out()).isEmpty();
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> read("rnig")).hasMessageContaining("one of ring, chain");
        assertThatThrownBy(() -> read("ring", "method.type=sgd")).hasMessageContaining("contradicts --set method.type");
        script = null;
        assertThatThrownBy(() -> read("ring")).hasMessageContaining("needs a Python script");
    }
}
