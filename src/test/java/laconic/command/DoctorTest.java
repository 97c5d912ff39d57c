package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code laconic doctor} with a real Python. {@code test_doctor.py} has the faults that its checks find. */
class DoctorTest {

    @TempDir
    private Path directory;

    @Tag("long")
    @Test
    void thisMachineIsReady() throws Exception {
        PythonScripts.assumePython("torch");

        Cli doctor = Cli.run("doctor");

        assertThat(doctor.code()).as(doctor.toString()).isZero();
        assertThat(doctor.out())
                .containsPattern("ok +cpu, float32 +4 million parameters: report \\S+ ms, merge \\S+ ms")
                .containsPattern("ok +cpu, bfloat16")
                .endsWith("\nready\n");
    }

    @Tag("long")
    @Test
    void aScriptIsCheckedButDoesNotRun() throws Exception {
        PythonScripts.assumePython("torch");
        Files.writeString(directory.resolve("own.py"), "open('ran', 'w')");
        Path script =
                Files.writeString(directory.resolve("train.py"), "import laconic, own\nimport absent\nlaconic.steps()");

        Cli doctor = Cli.run("doctor", "--json", script);

        assertThat(doctor.code()).as(doctor.toString()).isEqualTo(1);
        assertThat(doctor.out())
                .contains(
                        "{\"check\":\"script\",\"text\":\"train.py compiles, and uses laconic.steps\",\"verdict\":\"ok\"}")
                .contains("\"text\":\"train.py, line 2: ModuleNotFoundError: No module named 'absent'; install")
                .containsOnlyOnce("\"failed\"");
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void aMissingScriptIsBadInput() {
        Cli doctor = Cli.run("doctor", directory.resolve("absent.py"));

        assertThat(doctor.code()).isEqualTo(2);
        assertThat(doctor.out()).isEmpty();
        assertThat(doctor.err()).contains("absent.py is no script");
    }
}
