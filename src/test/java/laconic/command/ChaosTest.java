package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import laconic.ChildProcess;
import laconic.process.Timeouts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into a cluster of real processes: {@code mvn -Pchaos test}. That takes ten minutes, or {@code -Dlaconic.chaos=SECONDS}. No
 * other test may run beside this one, because it has deadlines, and its network namespaces have the names of theirs.
 */
@Tag("chaos")
class ChaosTest {

    private static final int UNABLE = 77;

    /** Other tests have ten minutes. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void aClusterUnderFaultsEndsAtThePlainMethodsModel(@TempDir Path directory) throws Exception {
        Path verdict = directory.resolve("verdict");
        ProcessBuilder program = new ProcessBuilder(
                        "src/test/system/faults/chaos.py",
                        "--seconds",
                        System.getProperty("laconic.chaos", "600"),
                        "--seed",
                        System.getProperty("laconic.chaos.seed", "1"),
                        "--laconic",
                        ChildProcess.laconicInShell())
                .redirectErrorStream(true)
                .redirectOutput(verdict.toFile());
        program.environment().remove(Timeouts.VARIABLE); // The deadlines hold for the users' time-outs.
        program.environment().put("PYTHONPATH", "src/test/system");
        Process script = program.start();
        try {
            int code = script.waitFor();
            assumeTrue(code != UNABLE, Files.readString(verdict));
            assertThat(code).as(Files.readString(verdict)).isZero();
        } finally {
            script.destroy();
        }
    }
}
