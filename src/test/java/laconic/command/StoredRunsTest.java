package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.Ports;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.job.setup.ClusterProgram;
import laconic.report.directory.RunDirectory;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that runs stored by earlier releases resume and end with the model of an uninterrupted run. */
class StoredRunsTest {

    private static final Path RELEASED = Path.of("src/test/resources/released");

    @TempDir
    private Path directory;

    static Stream<Path> interrupted() throws IOException {
        List<Path> runs = new ArrayList<>();
        for (String release : List.of("be0df7d", "4b8f47a", "467f363", "024cb729", "1ae2d15")) {
            try (Stream<Path> all = Files.list(RELEASED.resolve(release).resolve("interrupted"))) {
                all.sorted().forEach(runs::add);
            }
        }
        return runs.stream();
    }

    @Test
    void resumesAnOldRunOfMcm() throws IOException {
        resumes(RELEASED.resolve("be0df7d/interrupted/mcm"));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("interrupted")
    void resumes(Path stored) throws IOException {
        Path run = directory.resolve("run");
        copy(stored, run);

        Cli resumed = Cli.run("resume", run);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        boolean midway = stored.toString().endsWith("midway");
        assertThat(resumed.out())
                .containsPattern(midway ? "continuing after round [1-9]" : "continuing after round [0-9]");
        assertThat(summary(run).get("round").asLong()).isEqualTo(midway ? 8000 : 6000);
        assertThat(summary(run).get("digest").asText())
                .isEqualTo(digest(stored, stored.getFileName().toString())
                        .orElse(summary(run).get("digest").asText()));
    }

    /** A script's bits depend on the processor, so the rounds count: it makes the rest of its 120 epochs, with its saved optimizer. */
    @Tag("long")
    @Tag("slow")
    @Test
    void resumesATrainingLoop() throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        Path run = directory.resolve("run");
        copy(RELEASED.resolve("467f363/loop"), run);

        Cli resumed = Cli.run("resume", run);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).contains("continuing after round 100");
        assertThat(resumed.out() + resumed.err() + Files.readString(run.resolve("log.txt")))
                .doesNotContain("saved state", "has missed steps");
        assertThat(summary(run).get("round").asLong()).isEqualTo(600);
        assertThat(summary(run).get("accuracy").asDouble()).isGreaterThan(0.98);
    }

    @Tag("long")
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"024cb729, 50", "1ae2d15, 100"})
    void resumesATrainingLoopWithADelay(String release, int round) throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        Path run = directory.resolve("run");
        copy(RELEASED.resolve(release).resolve("loop"), run);

        Cli resumed = Cli.run("resume", run, "--script", run.resolve("train.py"));

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).contains("continuing after round " + round);
        assertThat(resumed.out() + resumed.err()).doesNotContain("saved state", "has missed steps");
        assertLoopsContinued(run);
    }

    /** Both members were killed, so the model is in the workers' checkpoints only. */
    @Tag("long")
    @Tag("slow")
    @Test
    void theSameJoinContinuesWithTheAutomaticSettings() throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        Path home = directory.resolve("join");
        copy(RELEASED.resolve("024cb729/join"), home);
        Path run = home.resolve("runs/train-20261226-194333");
        replacePorts(run.resolve("checkpoint/server/members"));
        Path log = directory.resolve("members.log");
        ProcessBuilder join = new ProcessBuilder(ChildProcess.laconic(
                        "join", "--server", "127.0.0.1:" + Ports.handOver(Ports.reserve()), "--members", 2, "train.py"))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        join.environment().put("LACONIC_STATE", home.resolve("state").toString());
        LongSupplier rows = run.resolve(RunDirectory.PROGRESS).toFile()::length;
        List<Process> members = new ArrayList<>();
        try {
            members.add(join.start());
            members.add(join.start());
            for (Process member : members) {
                boolean ended = ChildProcess.endsWithoutPause(member, Duration.ofMinutes(3), rows);
                assertThat(ended).as(Files.readString(log)).isTrue();
                assertThat(member.exitValue()).as(Files.readString(log)).isZero();
            }
        } finally {
            members.forEach(StoredRunsTest::kill);
        }

        assertThat(log).content().contains("continuing the run in " + home.relativize(run));
        assertThat(run.getParent().toFile().list()).hasSize(1);
        assertThat(run.resolve("experiment.conf"))
                .content()
                .containsOnlyOnce("Laconic has chosen")
                .contains("Top-24 % after every 3 steps");
        assertLoopsContinued(run);
    }

    /** The server calls its former members, whose ports may be another program's by now. */
    private static void replacePorts(Path members) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String member : Files.readAllLines(members)) {
            lines.add(member.replaceFirst(":\\d+/", ":" + Ports.reserve() + "/"));
        }
        Files.write(members, lines);
    }

    private static void kill(Process member) {
        List<ProcessHandle> scripts = member.descendants().toList();
        member.destroyForcibly().onExit().join();
        scripts.forEach(ProcessHandle::destroyForcibly);
    }

    /** The script prints the step at which it begins. Its bits depend on the processor, so the accuracy counts. */
    private static void assertLoopsContinued(Path run) throws IOException {
        for (String printed : List.of("script.txt", "script-1.txt")) {
            assertThat(run.resolve(printed)).content().containsPattern("begins at step [1-9]");
        }
        assertThat(summary(run).get("accuracy").asDouble()).isGreaterThanOrEqualTo(0.95);
    }

    /** The members that hosted its workers are gone, so that others take their places. */
    @Tag("long")
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"be0df7d", "4b8f47a", "467f363", "1ae2d15"})
    void aServerTakesUpItsRun(String release) throws Exception {
        Path state = directory.resolve("state");
        copy(RELEASED.resolve(release).resolve("state"), state);
        String seed = "127.0.0.1:" + Ports.reserve();
        String server = "role = server, members-timeout = 1s, state = \"" + state + "\", port = " + seed.split(":")[1];
        List<ClusterMember> members = new ArrayList<>();
        try {
            for (String settings : List.of(server, "role = worker, port = 0", "role = worker, port = 0")) {
                members.add(member(settings + ", seeds = [\"" + seed + "\"]"));
            }
            Path run = directory.resolve("run");

            Cli followed = Cli.run("runs", "kept", "--cluster", seed, "--out", run, "--quiet");

            assertThat(followed.code()).as(followed.err()).isZero();
            assertThat(summary(run).get("digest").asText())
                    .isEqualTo(digest(RELEASED.resolve(release).resolve("state"), "state")
                            .orElseThrow());
        } finally {
            members.forEach(ClusterMember::leave);
            members.forEach(ClusterMember::await);
        }
    }

    @Tag("long")
    @Test
    void aServerTakesUpTheRunOf024cb729() throws Exception {
        aServerTakesUpItsRun("024cb729");
    }

    private ClusterMember member(String settings) throws Exception {
        String longTimeout = "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 5m\nmetrics.enabled = off\n";
        MemberConfig config =
                MemberConfig.read(Files.writeString(directory.resolve("member.conf"), settings + longTimeout));
        boolean hosts = config.role() != MemberConfig.Role.SERVER;
        return ClusterMember.start(config, "test", new ClusterProgram(hosts, !hosts, null));
    }

    /** The key is in every experiment.conf that the release wrote. */
    @Test
    void aKeyThatIsGoneHasNoEffect() throws IOException {
        Path conf = RELEASED.resolve("be0df7d/interrupted/mcm/experiment.conf");
        assertThat(conf).content().contains("by = server");

        Cli run = Cli.run("simulate", conf, "--set", "stop.rounds=500", "--out", directory.resolve("run"));

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).containsOnlyOnce("The key evaluate.by of an earlier release has no effect any more.");
        assertThat(directory.resolve("run/experiment.conf")).content().doesNotContain("by = server");
    }

    /** Of the same run without the interruption; nothing where timing or a later correction makes it another. */
    private static Optional<String> digest(Path stored, String of) throws IOException {
        Path release = RELEASED.resolve(RELEASED.relativize(stored).getName(0));
        return Files.readAllLines(release.resolve("digests.txt")).stream()
                .filter(line -> line.startsWith(of + " "))
                .map(line -> line.substring(of.length() + 1))
                .findFirst();
    }

    private static JsonNode summary(Path run) throws IOException {
        return new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            all.forEach(each -> {
                try {
                    Files.copy(each, to.resolve(from.relativize(each)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
