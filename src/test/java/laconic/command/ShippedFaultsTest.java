package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import laconic.Seeds;
import laconic.experiment.Experiment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each bundled fault scenario states what to expect, injects a fault and violates no invariant. */
class ShippedFaultsTest {

    static Stream<Path> scenarios() throws IOException {
        return Files.list(Path.of("cluster-config", "faults"))
                .filter(file -> !file.toString().endsWith(".inc.conf"))
                .sorted();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("scenarios")
    void holdsAllInvariants(Path scenario) throws IOException {
        assertThat(Files.readAllLines(scenario)).anyMatch(line -> line.startsWith("# Expect: "));
        assertThat(Experiment.read(scenario, List.of()).faults().none()).isFalse();

        Cli ran = Cli.run("simulate", scenario, "--seeds", "1.." + Seeds.of(4));

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
    }
}
