package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.report.directory.RunDirectory;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code join --invite} and {@code --token} between routers of {@code network.sh}: one mapped port, and two machines at home. */
@Tag("long")
class JoinByTokenTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String NETWORK = "src/test/system/rig/network.sh";

    /** Its messages are large enough for the bulk connections. */
    private static final String EXPERIMENT = """
            workers = 3, optimum = none, stop.rounds = 800, evaluate.every = 5
            problem { type = mean-estimation, dimension = 10000 }
            method { type = gd, step = 0.01 }
            """;

    @TempDir
    private Path directory;

    private final Map<Integer, Process> members = new HashMap<>();

    private static ChildProcess network(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(NETWORK));
        command.addAll(List.of(words));
        return ChildProcess.run(new ProcessBuilder(command));
    }

    @AfterEach
    void removeAll() throws IOException, InterruptedException {
        members.values().forEach(member -> member.destroyForcibly().onExit().join());
        network("down");
    }

    private void join(int node, String token, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", "laconic-" + node));
        command.addAll(ChildProcess.laconic("join"));
        command.addAll(List.of(words));
        command.add("mine.conf");
        ProcessBuilder program = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(node + ".log").toFile());
        program.environment()
                .putAll(Map.of("LACONIC_STATE", directory.resolve("state").toString(), "LACONIC_TOKEN", token));
        members.put(node, ChildProcess.noticingLosses(program).start());
    }

    private String invite(String... options) throws IOException {
        Stream<String> place = Stream.of("--invite", "10.99.0.10:40001", "--listen", "2551", "--members", "3");
        join(0, "", Stream.concat(place, Stream.of(options)).toArray(String[]::new));
        await().atMost(TIMEOUT).until(() -> log(0).contains(" mine.conf\n"));
        return Pattern.compile("LACONIC_TOKEN=(\\S+) laconic join mine.conf")
                .matcher(log(0))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private String log(int node) throws IOException {
        return Files.readString(directory.resolve(node + ".log"));
    }

    private Path run() throws IOException {
        try (Stream<Path> runs = Files.list(directory.resolve("runs"))) {
            return runs.findFirst().orElseThrow();
        }
    }

    private int rows() throws IOException {
        return Files.readAllLines(run().resolve("rounds.csv")).size();
    }

    private void awaitMoreRounds() throws IOException {
        int before = Files.exists(run().resolve("rounds.csv")) ? rows() : 0;
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> rows() > before + 4);
    }

    /** Starts three members with further keys, and returns the token when the rounds have begun. */
    private String begin(String keys, String... options) throws Exception {
        if (network("up", "2").code() != 0
                || network("router", "0", "5", "0", "40001=2551").code() != 0) {
            PythonScripts.skip("network.sh needs root, ip, nft and python3");
        }
        assertThat(network("router", "1", "5", "0.1").code()
                        + network("router", "2", "5", "0").code())
                .isZero();
        Files.writeString(directory.resolve("mine.conf"), EXPERIMENT + keys);
        String token = invite(options);
        join(1, token);
        join(2, "", "--token", token);
        awaitMoreRounds();
        return token;
    }

    @Test
    @Tag("slow")
    void aRunSurvivesResetsAndAKilledWorkerAndServer() throws Exception {
        String token = begin("");

        assertThat(network("reset", "0").stdout()).as("the broken connections").contains("10.99.0.11", "10.99.0.12");
        awaitMoreRounds();
        members.get(2).destroyForcibly().waitFor();
        join(2, token);
        await().atMost(TIMEOUT).until(() -> log(2).contains("a new or returning worker"));
        awaitMoreRounds();
        members.get(0).destroyForcibly().waitFor();
        assertThat(invite()).isEqualTo(token);

        assertAllFinish(800, token);
    }

    private void assertAllFinish(int rounds, String token) throws Exception {
        LongSupplier rows = run().resolve("rounds.csv").toFile()::length;
        for (int node = 0; node < 3; node++) {
            assertThat(ChildProcess.endsWithoutPause(members.get(node), TIMEOUT, rows))
                    .as(log(node))
                    .isTrue();
            assertThat(members.get(node).exitValue()).as(log(0) + log(node)).isZero();
        }
        assertThat(RunDirectory.read(run()).summary().get("round")).hasToString(Integer.toString(rounds));
        assertThat(run().resolve("checkpoint")).doesNotExist();
        assertThat(log(1) + log(2)).doesNotContain(token);
        try (Stream<Path> files = Files.walk(run()).filter(Files::isRegularFile)) {
            for (Path file : files.toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain(token);
            }
        }
    }

    @Test
    @Tag("slow")
    void aMemberTakesItsCrashFromTheFirstMachine() throws Exception {
        Files.writeString(directory.resolve("faults.conf"), "faults.crash = [{ node = worker-2, at = 1s, back = 2s }]");
        String token = begin("participation.quorum = 1", "--faults", "faults.conf", "--set", "stop.rounds=200");

        assertAllFinish(200, token);
        assertThat(log(2))
                .contains("hits this machine: a crash of worker 2 from 1 s to 2 s", "a new or returning worker");
        assertThat(log(1)).contains("stop.rounds=200").doesNotContain("a crash of");
    }

    /** Every round needs all workers, so the run can end only if the member that was cut off has returned. */
    @Test
    @Tag("slow")
    void aMemberThatWasCutOffReturnsByItself() throws Exception {
        String token = begin("participation.quorum = 1, stop.rounds = 200");

        assertThat(network("cut", "2").code()).isZero();
        await().atMost(TIMEOUT).until(() -> log(0).contains("it waits until"));
        assertThat(network("heal", "2").code()).isZero();

        assertAllFinish(200, token);
        assertThat(log(2)).contains("joining again", "a new or returning worker");
    }

    @Test
    void aDamagedTokenAndContradictingOptionsGetOneSentence() {
        Map<List<String>, String> refused = Map.of(
                List.of("--token", "lac1_short"), "the token is damaged or incomplete",
                List.of("--invite", "127.0.0.1:1"), "--members N is missing",
                List.of("--invite", "127.0.0.1:1", "--server", "127.0.0.1:1"), "join needs exactly one of",
                List.of("--invite", "127.0.0.1:1", "--plaintext"), "--plaintext is for --server",
                List.of("--invite", "0.0.0.0:1"), "is no address that others can dial",
                List.of("--invite", "[::]:1"), "is no address that others can dial",
                List.of("--invite", "::1:2551"), "or [IPV6-ADDRESS]:PORT",
                List.of("--invite", "[::1]:1"), "--members N is missing",
                List.of("--server", "127.0.0.1:1", "--listen", "2"), "--listen 2 is not allowed");
        refused.forEach((words, sentence) -> {
            var result =
                    Cli.run(Stream.concat(Stream.of("join"), words.stream()).toArray());
            assertThat(result.code()).as(sentence).isEqualTo(2);
            assertThat(result.err()).contains(sentence).hasLineCount(1);
        });
    }
}
