package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import laconic.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the locks of a shared disk against a second process. */
class LocksTest {

    @TempDir
    private Path state;

    private Path run;
    private Process holder;

    /** Holds both locks of a folder until its input ends. */
    public static void main(String[] arguments) throws IOException {
        LockFile lock = LockFile.acquire(Path.of(arguments[0])).orElseThrow();
        RunLocks.hold(Path.of(arguments[0]));
        System.out.println("held");
        System.in.readAllBytes();
        lock.close();
    }

    @BeforeEach
    void startHolder() throws IOException {
        run = WorkerFolders.in(state).of(1);
        holder = new ProcessBuilder(
                        ChildProcess.java(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ChildProcess.classPath(),
                        getClass().getName(),
                        run.toString())
                .start();
        assertThat(holder.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("held");
    }

    @AfterEach
    void killHolder() {
        holder.destroyForcibly().onExit().join();
    }

    @Test
    void onlyTheLockOfAnotherHostIsAwaited() throws IOException {
        Path file = run.resolve("lock");
        assertThat(LockFile.acquire(run, Duration.ZERO, said -> {})).isEmpty();
        Files.writeString(file, "");
        assertThat(LockFile.acquire(run, Duration.ZERO, said -> {}))
                .as("of an earlier release")
                .isEmpty();

        Files.writeString(file, ThisHost.name() + " another-boot");
        assertThatThrownBy(() -> LockFile.acquire(run, Duration.ZERO, said -> {}))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageStartingWith(file + " is locked by the host " + ThisHost.name() + ";");

        LockFile.acquire(run, Duration.ofMinutes(1), said -> killHolder())
                .orElseThrow()
                .removeFolder();
        assertThat(run).doesNotExist();
    }

    @Test
    void aRunIsHeldAsLongAsItsProcessLivesWhateverNumberThatHas() throws IOException {
        Files.writeString(run.resolve(RunRecord.FILE), "host=elsewhere\nprocess=1\n");
        assertThat(new RunRecord(run).isRunning()).isFalse();
        assertThat(RunLocks.isHeld(run)).isTrue();
        assertThat(RunLocks.isHeld(WorkerFolders.in(state).of(2))).isFalse();
        killHolder();
        assertThat(RunLocks.isHeld(run)).isFalse();
    }
}
