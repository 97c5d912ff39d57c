package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the output of {@code laconic advise}. {@link laconic.research.advise.ForecastTest} tests its numbers. */
class AdviseTest {

    private static final String PROBLEM = "problem={ type = quadratic, dimension = 30, strong-convexity = 0.1 }";

    @Test
    void ranksConfigurationsByTimeToTheTarget() throws IOException {
        Cli ran = Cli.run(
                "advise",
                "--set",
                PROBLEM,
                "--set",
                "method.step=theory",
                "--bandwidth",
                "1Mbit",
                "--latency",
                "5ms",
                "--target",
                "1e-2",
                "--try",
                "method={ type = ef21, step = theory, up { type = top-k, k = 3 } }",
                "--json");

        assertThat(ran.code()).as(ran.err()).isZero();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : ran.out().lines().toList()) {
            lines.add(new ObjectMapper().readTree(line));
        }
        assertThat(lines).extracting(each -> each.get("rank").asInt()).containsExactly(1, 2, 3);
        assertThat(lines)
                .extracting(each -> each.get("name").asText())
                .containsExactlyInAnyOrder(
                        "the file's own",
                        "gd, dense",
                        "method={ type = ef21, step = theory, up { type = top-k, k = 3 } }");
        assertThat(lines).allSatisfy(each -> {
            assertThat(each.get("encode_s").asDouble()).isPositive();
            assertThat(each.get("gradient_s").asDouble()).isPositive();
            // Two latencies of 5 ms at least.
            assertThat(each.get("round_s").asDouble()).isGreaterThan(0.01);
        });
    }

    /** Its workers do not share the server's link, so no single bandwidth decides between the two. */
    @Test
    void comparesTimesWithAnAllReduceWhereTheServersLinkIsSlow() {
        Cli ran = Cli.run(
                "advise",
                "--set",
                PROBLEM,
                "--set",
                "network={ latency = 1ms, up = 1 Mbit, down = 1 Mbit, server { up = 1 Mbit, down = 1 Mbit } }",
                "--set",
                "method={ type = gd }",
                "--target",
                "1e-2");

        assertThat(ran.out().strip().lines().toList())
                .last()
                .asString()
                .matches("an all-reduce of dense gradients, .* would take [^;]* a round and [^;]*");
    }

    @Test
    void saysWhatIsMissing() {
        assertThat(Cli.run("advise", "--set", "network={}").err()).contains("the link is not known; give --bandwidth");
        assertThat(Cli.run("advise", "--bandwidth", "fast").err())
                .contains("network.down = fast")
                .contains("bits per second");
        assertThat(Cli.run("advise", "--target", "1e9").err()).contains("the target is met at the start");
        assertThat(Cli.run("advise", "--cluster", "127.0.0.1:1", "--latency", "1ms")
                        .err())
                .contains("--cluster measures what --bandwidth and --latency say");
        assertThat(Cli.run("advise", "--cluster", "nowhere").err()).contains("is not of the form HOST:PORT");
        assertThat(Cli.run("advise", "--probe", "0").code()).isEqualTo(2);
    }

    @Test
    void reportsAnUnreachableTarget() {
        Cli ran = Cli.run("advise", "--set", PROBLEM, "--set", "method.step=1e-9", "--probe", "2", "--target", "1e-12");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).contains("nothing comes to the target");
    }

    @Test
    void lostPacketsCostWhatTheSimulatorSays(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("lossy.conf"), """
                workers = 8, problem { type = quadratic, dimension = 5, strong-convexity = 0.1 }, method.type = gd
                network { latency = 100ms, loss = 0.05 }, stop.rounds = 4000, evaluate.every = 1000
                """);

        JsonNode simulated = new ObjectMapper()
                .readTree(Cli.run("simulate", file, "--json", "--out", directory.resolve("run"))
                        .out());
        JsonNode advised = new ObjectMapper()
                .readTree(Cli.run("advise", file, "--json", "--set", "evaluate.every=1", "--target", "1e-3")
                        .out()
                        .lines()
                        .findFirst()
                        .orElseThrow());

        double round = simulated.get("time_s").asDouble() / 4000;
        assertThat(round).as("without loss 0.2 s").isGreaterThan(0.3);
        assertThat(advised.get("round_s").asDouble()).isCloseTo(round, withinPercentage(5));
    }

    @Tag("long")
    @Test
    void theAdviceForALoopNamesItsLink(@TempDir Path folder) throws IOException, InterruptedException {
        Cli ran = adviseLoop(folder, "", "optimizer.step()");

        assertThat(ran.out())
                .as(ran.err())
                .startsWith("link 10.0 Mbit/s up, 10.0 Mbit/s down, 20.0 ms one way\nthe automatic settings here: ");
    }

    @Tag("long")
    @Test
    void theStepsOfSitesAreTimed(@TempDir Path folder) throws IOException, InterruptedException {
        Cli ran = adviseLoop(folder, ", data='own'", "optimizer.step()");

        assertThat(ran.out())
                .as(ran.err())
                .contains("the automatic settings here: ")
                .doesNotContain("a step takes 0.00 s");
    }

    @Tag("long")
    @Test
    void aLoopThatFailsGetsNoAdvice(@TempDir Path folder) throws IOException, InterruptedException {
        Cli ran = adviseLoop(folder, "", "1 / 0");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).contains("no step of the script could be timed", "ZeroDivisionError");
    }

    private static Cli adviseLoop(Path folder, String options, String step) throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        Path script = Files.writeString(folder.resolve("train.py"), """
                import laconic, torch
                model = torch.nn.Linear(8, 1)
                optimizer = torch.optim.SGD(model.parameters(), 0.01)
                with laconic.sync(model, optimizer%s) as run:
                    for step in run.steps(100):
                        optimizer.zero_grad()
                        model(torch.ones(8)).square().backward()
                        %s
                """.formatted(options, step));
        return Cli.run(
                "advise",
                script,
                "--set",
                "workers=2",
                "--set",
                "local.steps=auto",
                "--bandwidth",
                "10Mbit",
                "--latency",
                "20ms");
    }
}
