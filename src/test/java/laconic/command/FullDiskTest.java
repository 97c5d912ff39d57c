package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import laconic.Ports;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.job.setup.ClusterProgram;
import laconic.process.ExitCodes;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a run whose server cannot write to disk ends with that reason and can be resumed. */
class FullDiskTest {

    /** Its state and its messages are so large that the server soon writes the state to a new file. */
    private static final String EXPERIMENT = """
            name = large, seed = 3, workers = 2
            problem { type = logistic, data { type = synthetic, rows = 10, features = 150000 }, l2 = 0.01 }
            method { type = gd }
            evaluate { every = 20 }
            stop { rounds = 60 }
            """;

    @TempDir
    private Path directory;

    private ClusterMember member(String settings) throws Exception {
        Path file = Files.writeString(directory.resolve("member.conf"), settings);
        MemberConfig config = MemberConfig.read(file);
        boolean hosts = config.role() != MemberConfig.Role.SERVER;
        return ClusterMember.start(config, "test", new ClusterProgram(hosts, !hosts, null));
    }

    /** Something where the server is about to write a file, once it has begun to; null before. */
    private static Path obstacle(Path states) throws IOException {
        try (Stream<Path> runs = Files.list(states)) {
            for (Path run :
                    runs.filter(each -> Files.exists(each.resolve("log"))).toList()) {
                Path file = Files.createDirectory(run.resolve("log.tmp"));
                return Files.createFile(file.resolve("obstacle"));
            }
        }
        return null;
    }

    private JsonNode digest(Path run) throws IOException {
        return new ObjectMapper().readTree(run.resolve("summary.json").toFile()).get("digest");
    }

    @Test
    @Tag("long")
    void endsTheRunWithTheReasonAndResumeContinues() throws Exception {
        String seed = "127.0.0.1:" + Ports.reserve();
        String common = ", seeds = [\"" + seed + "\"], metrics.enabled = off\n"
                + "akka.cluster.failure-detector.acceptable-heartbeat-pause = 5m\n";
        Path states = directory.resolve("state");
        ClusterMember server =
                member("role = server, state = \"" + states + "\", port = " + seed.split(":")[1] + common);
        ClusterMember worker = member("role = worker, port = 0" + common);
        try {
            Path file = Files.writeString(directory.resolve("large.conf"), EXPERIMENT);
            Path run = directory.resolve("run");
            CompletableFuture<Cli> submitted = CompletableFuture.supplyAsync(
                    () -> Cli.run("submit", file, "--cluster", seed, "--out", run, "--quiet"));
            Path obstacle = Awaitility.await()
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(5))
                    .ignoreExceptions()
                    .until(() -> obstacle(states), Objects::nonNull);

            assertThat(submitted.join().code()).isEqualTo(ExitCodes.UNFINISHED);
            assertThat(submitted.join().err())
                    .contains("the run failed: the state of the run could not be kept in")
                    .contains("laconic resume " + run + " continues the run");

            assertThat(Cli.run("resume", run).code()).isEqualTo(ExitCodes.BAD_INPUT);
            Files.delete(obstacle);
            Cli resumed = Cli.run("resume", run);
            assertThat(resumed.code()).as(resumed.err()).isZero();
            Path whole = directory.resolve("whole");
            assertThat(Cli.run("run", file, "--out", whole, "--quiet").code()).isZero();
            assertThat(digest(run)).isEqualTo(digest(whole));
            assertThat(run.resolve("checkpoint")).doesNotExist();
        } finally {
            worker.leave();
            server.leave();
            worker.await();
            server.await();
        }
    }
}
