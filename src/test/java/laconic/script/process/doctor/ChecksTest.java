package laconic.script.process.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import laconic.process.Scripts;
import laconic.script.process.doctor.Check.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks of {@code laconic doctor} on machines that are not ready. */
class ChecksTest {

    private static final long GIB = 1L << 30;

    @TempDir
    private Path directory;

    /** The checks of a Python that is this shell script. */
    private List<Check> of(String python, Duration limit) throws Exception {
        Path file = Files.writeString(directory.resolve("python"), python);
        return PythonChecks.run(new Scripts(List.of("sh", file.toString()), directory, false, null), null, limit);
    }

    @Test
    void aMissingPython() throws Exception {
        Scripts scripts = Scripts.only(directory.resolve("absent").toString(), directory);

        assertThat(PythonChecks.run(scripts, null, Duration.ofMinutes(1)))
                .singleElement()
                .matches(check -> check.verdict() == Verdict.FAILED)
                .matches(check -> check.text().matches(".*absent cannot be started.*LACONIC_PYTHON.*"));
    }

    @Test
    void aCrashKeepsTheChecksBeforeIt() throws Exception {
        List<Check> checks = of("""
                echo 'laconic-check {"name": "PyTorch", "verdict": "ok", "text": "2.0.0"}'
                echo Segmentation fault
                exit 139
                """, Duration.ofMinutes(1));

        assertThat(checks).extracting(Check::verdict).containsExactly(Verdict.OK, Verdict.FAILED);
        assertThat(checks.get(1).text())
                .contains("ended with exit code 139 in the check that follows 'PyTorch': Segmentation fault");
    }

    @Test
    void aPythonThatHangsIsStopped() throws Exception {
        assertThat(of("exec tail -f /dev/null", Duration.ofSeconds(1)))
                .singleElement()
                .matches(check -> check.verdict() == Verdict.FAILED)
                .matches(check -> check.text().contains("was stopped after 1 s"));
    }

    @Test
    void memoryIsWhatLinuxCallsAvailableWithinAContainersLimit() {
        List<String> machine = List.of("MemFree:   1024 kB", "MemAvailable:    4194304 kB");

        assertThat(MachineChecks.memory(machine, 8 * GIB))
                .isEqualTo(new Check("memory", Verdict.OK, "4.0 GiB free of 8.0 GiB"));
        assertThat(MachineChecks.memory(machine, GIB / 2).verdict()).isEqualTo(Verdict.FAILED);
        assertThat(MachineChecks.memory(List.of("MemAvailable: 1024 kB"), 8 * GIB)
                        .verdict())
                .isEqualTo(Verdict.FAILED);
    }

    @Test
    void plainKernelsAreNotedWithTheirCause() {
        assertThat(MachineChecks.java("amd64", true).verdict()).isEqualTo(Verdict.OK);
        assertThat(MachineChecks.java("amd64", false).text()).contains("a full JDK");
        assertThat(MachineChecks.java("aarch64", true).verdict()).isEqualTo(Verdict.NOTE);
        assertThat(MachineChecks.java("x86_64", false).text()).contains("no vector kernels on x86_64");
    }

    @Test
    void aDiskReplacesSmallSharedMemoryIfItHasRoom() {
        assertThat(MachineChecks.sharedMemory(Path.of("/dev/shm"), 2 * GIB).verdict())
                .isEqualTo(Verdict.OK);
        assertThat(MachineChecks.sharedMemory(Path.of("/tmp"), 2 * GIB).verdict())
                .isEqualTo(Verdict.NOTE);
        assertThat(MachineChecks.sharedMemory(Path.of("/tmp"), GIB / 2).verdict())
                .isEqualTo(Verdict.FAILED);
    }
}
