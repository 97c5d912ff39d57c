package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that summary, report and log warn of permanently lost nodes, and that other runs have no such warning. */
class AbsentNodesTest {

    private static final String SERVER = "method={ type = diana, up { type = qsgd, levels = 4 } }";
    private static final String GOSSIP =
            "method={ type = choco-sgd, step = 0.05, consensus-step = 0.2, gossip { type = top-k, k = 1 } }";

    /** In every host alike, whenever that notices: nothing that worker 1 sends arrives, and it dies. */
    private static final String NEVER_THERE = "faults={ partition = [ { nodes = [worker-1], at = 0ms } ],"
            + " crash = [ { node = worker-1, at = 1ms } ] }";

    @TempDir
    private Path directory;

    private Cli train(String command, String... settings) {
        List<Object> arguments = new ArrayList<>(List.of(command, "--out", directory.resolve("run")));
        for (String setting : settings) {
            arguments.add(setting.startsWith("--") ? setting : "--set");
            if (!setting.startsWith("--")) {
                arguments.add(setting);
            }
        }
        for (String setting : List.of(
                "workers=3",
                "problem={ type = quadratic, dimension = 5 }",
                "network.latency=10ms",
                "optimum=none",
                "evaluate.every=10")) {
            arguments.add("--set");
            arguments.add(setting);
        }
        return Cli.run(arguments.toArray());
    }

    private JsonNode warnings() throws IOException {
        Path file = directory.resolve("run").resolve("summary.json");
        return new ObjectMapper().readTree(file.toFile()).path("warnings");
    }

    /** The nodes that the warnings name, with the rounds since when. */
    private List<String> absent() throws IOException {
        return warnings().findValues("nodes").stream()
                .flatMap(nodes -> nodes.findValues("node").stream())
                .map(JsonNode::asText)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {SERVER, GOSSIP})
    void isReportedInTheSummaryTheReportTheLogAndAtTheEnd(String method) throws IOException {
        String gone = "faults={ crash = [ { node = worker-1, at = 300ms } ] }";

        Cli ran = train("simulate", method, gone, "stop={ rounds = 200 }");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(absent()).containsExactly("1");
        assertThat(warnings().findValue("since").asInt()).isBetween(10, 20);
        String text = warnings().get(warnings().size() - 1).get("text").asText();
        assertThat(text).contains(" 1 since round ");
        assertThat(ran.err()).contains("warning: " + text);
        Path run = directory.resolve("run");
        assertThat(Files.readString(run.resolve("log.txt"))).contains("warning: " + text);
        assertThat(Files.readString(run.resolve("report.html"))).contains("<li>" + text + "</li>");
    }

    @Test
    void needsNoRestartIfTheOthersSuffice() {
        String gone = "faults={ crash = [ { node = worker-1, at = 300ms } ] }";

        Cli ran = train("simulate", SERVER, gone, "stop={ rounds = 200 }", "workers-min=2");

        assertThat(ran.err()).contains("was missing at the end").doesNotContain("Restart missing");
    }

    @Test
    void aPlaceThatNoWorkerHasTakenIsNoIncident() throws IOException {
        train("simulate", SERVER, NEVER_THERE, "stop={ rounds = 20 }", "workers-min=1");

        List<String> log = Files.readAllLines(directory.resolve("run").resolve("log.txt"));
        assertThat(log).anyMatch(line -> line.endsWith("worker 1 has not come yet"));
        long listed = log.stream().filter(line -> line.contains(" (round ")).count();
        assertThat(log.getLast())
                .contains("ended: stopped by rounds")
                .containsPattern(listed == 0 ? "in all$" : "; " + listed + " incidents?$");
    }

    @Test
    void isExitCodeOneWhereOneIsStrict() throws IOException {
        Cli ran = train("run", SERVER, NEVER_THERE, "stop={ rounds = 20 }", "--strict", "--json");

        assertThat(ran.code()).as(ran.err()).isEqualTo(1);
        assertThat(ran.err()).contains("warning: 1 of 3 workers was missing at the end: worker 1 since round ");
        assertThat(new ObjectMapper().readTree(ran.out()).get("warnings").findValues("node"))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            worker-1                          | Slices were lost with their unsent updates: slice 1 in round
            server worker-0 worker-1 worker-2 | The run went back, and lost any later rounds: to the checkpoint of round
            """)
    void soIsWorkThatAFailureHasCost(String nodes, String sentence) throws IOException {
        String crashes = nodes.replaceAll("\\S+", "{ node = $0, at = 300ms, back = 3s },");

        Cli ran = train(
                "simulate",
                SERVER,
                "slices=3",
                "durability.every=4",
                "faults.crash=[" + crashes + "]",
                "stop={ rounds = 400 }",
                "--strict");

        assertThat(ran.code()).as(ran.err()).isEqualTo(1);
        assertThat(absent()).isEmpty();
        assertThat(ran.err()).contains("warning: " + sentence);
        assertThat(new ObjectMapper()
                        .readTree(directory.resolve("run/summary.json").toFile())
                        .get("suffered"))
                .singleElement()
                .asString()
                .contains(sentence);
    }

    @Test
    void soIsALossThatRose() throws IOException {
        Cli ran = train("simulate", "method={ type = gd, step = 10 }", "stop={ rounds = 5 }", "--strict");

        assertThat(ran.code()).as(ran.err()).isEqualTo(1);
        assertThat(ran.err()).contains("warning: The loss is higher than at the start");
    }

    /** Nor is there anything to say of those that were away and are back, were not drawn, or missed a deadline now and then. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "faults={}",
                "faults={ crash = [ { node = worker-1, at = 300ms, back = 3s } ] }",
                "faults={ partition = [ { nodes = [worker-0], at = 300ms, back = 3s } ] }",
                "participation={ fraction = 0.2 }",
                "participation.deadline=auto; faults={ loss = 0.4 }"
            })
    void nothingIsReportedOfOrdinaryRuns(String what) throws IOException {
        List<String> settings = new ArrayList<>(List.of(what.split("; ")));
        settings.addAll(List.of(SERVER, "stop={ rounds = 500 }", "--strict"));

        Cli ran = train("simulate", settings.toArray(String[]::new));

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.err()).doesNotContain("warning");
        assertThat(absent()).isEmpty();
    }

    /** Who leaves the mean does so in both hosts alike, and the recorded participation gives the model again. */
    @Test
    void hostsAndTheReplayAgreeWhereWorkersLeave() throws IOException {
        List<String> digests = new ArrayList<>();
        for (String command : List.of("run", "simulate")) {
            Cli ran = train(command, SERVER, NEVER_THERE, "participation.lost=leave", "stop={ rounds = 50 }");
            assertThat(ran.code()).as(ran.err()).isZero();
            Path run = directory.resolve("run");
            Cli again = Cli.run("simulate", "--replay", run);
            assertThat(again.code()).as(again.out()).isZero();
            digests.add(again.out().replaceFirst("(?s).*digest ([0-9a-f]*).*", "$1"));
            Files.move(run, directory.resolve("by-" + command));
        }
        assertThat(digests.get(0)).isEqualTo(digests.get(1));
    }

    /** While workers are away the mean is another one, and the replay knows when they leave and return. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "crash = [ { node = worker-1, at = 300ms, back = 3s } ]",
                "partition = [ { nodes = [worker-0], at = 300ms, back = 3s }, { nodes = [worker-2], at = 4s } ]"
            })
    void theReplayFollowsThoseThatReturn(String faults) {
        String[] settings = {
            SERVER, "faults={ " + faults + " }", "participation={ fraction = 0.7 }", "stop={ rounds = 400 }", ""
        };
        List<String> digests = new ArrayList<>();
        for (String lost : List.of("stand-in", "leave")) {
            settings[4] = "participation.lost=" + lost;
            assertThat(train("simulate", settings).code()).isZero();
            Cli again = Cli.run("simulate", "--replay", directory.resolve("run"));
            assertThat(again.out()).contains(", as recorded");
            digests.add(again.out().replaceFirst("(?s).*digest ([0-9a-f]*).*", "$1"));
            assertThat(directory
                            .resolve("run")
                            .toFile()
                            .renameTo(directory.resolve(lost).toFile()))
                    .isTrue();
        }
        assertThat(digests.get(0)).isNotEqualTo(digests.get(1));
    }

    /** A server that dies after the loss knows from its log who has left the mean since which round. */
    @Test
    void aServerThatReturnsKnowsWhoIsLost() throws IOException {
        String gone = "{ node = worker-1, at = 300ms }";
        JsonNode calm = null;
        for (String death : List.of("", "1305ms", "1325ms", "1345ms", "3s")) {
            String server = death.isEmpty() ? "" : ", { node = server, at = " + death + ", back = 4s }";
            Cli ran = train(
                    "simulate",
                    SERVER,
                    "faults={ crash = [ " + gone + server + " ] }",
                    "participation.lost=leave",
                    "durability.mode=strict",
                    "stop={ rounds = 200 }");
            assertThat(ran.code()).as(ran.err()).isZero();
            Path run = directory.resolve("run");
            JsonNode summary =
                    new ObjectMapper().readTree(run.resolve("summary.json").toFile());
            calm = calm == null ? summary : calm;
            assertThat(absent()).containsExactly("1");
            assertThat(summary.get("warnings")).as(death).isEqualTo(calm.get("warnings"));
            assertThat(summary.get("digest")).as(death).isEqualTo(calm.get("digest"));
            Files.move(run, directory.resolve("after" + death));
        }
    }
}
