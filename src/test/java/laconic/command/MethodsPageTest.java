package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.Key;
import laconic.experiment.trial.Trial;
import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.ServerMethod;
import laconic.research.claims.Claim;
import laconic.research.claims.Claims;
import org.junit.jupiter.api.Test;

/** Checks the table in docs/research/methods.md against the catalogue: every method, its source and what it can be combined with. */
class MethodsPageTest {

    private static final String SMALL = "workers = 2, optimum = none, stop.rounds = 1\n"
            + "problem { type = quadratic, dimension = 2, strong-convexity = 0.1 }";

    @Test
    void hasEveryMethodOnceWithItsSource() throws IOException {
        assertThat(Files.readAllLines(Path.of("docs", "research", "methods.md")).stream()
                        .filter(line -> line.startsWith("| `"))
                        .map(line -> line.split(" *\\| *", -1))
                        .filter(row -> row.length == 7)
                        .map(row -> row[1] + " " + row[2] + " | " + row[5]))
                .containsExactlyElementsOf(Catalogue.entries(Catalogue.Section.METHODS).stream()
                        .map(entry -> "`" + entry.name() + "` " + entry.source() + " | " + takes(entry))
                        .toList());
    }

    /** L for local steps, A for the asynchronous mode, M for momentum. */
    private static String takes(Entry<?> entry) {
        Method method = Trial.of(
                        Experiment.parse(SMALL, "methods", Path.of(""), Catalogue.exampleOverrides(entry.name())))
                .method();
        Set<String> keys = entry.keys().stream().map(Key::name).collect(Collectors.toSet());
        boolean asynchronous = method instanceof ServerMethod server
                ? server.runsAsynchronously()
                : ((GossipMethod) method).needsTicks() == null;
        return Stream.of(
                        keys.contains("step") && !(method instanceof Method.OfGradients) ? "L" : "",
                        asynchronous ? "A" : "",
                        keys.contains("momentum") ? "M" : "")
                .filter(letter -> !letter.isEmpty())
                .collect(Collectors.joining(" "));
    }

    @Test
    void claimsHaveNamesOfTheirOwn() {
        assertThat(Claims.ALL.stream().map(Claim::name)).doesNotHaveDuplicates();
        assertThat(Claims.ALL).allSatisfy(claim -> assertThat(claim.name()).startsWith(claim.group()));
    }
}
