package laconic.job.pin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import laconic.job.training.SourceFile;
import laconic.process.Pin;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import laconic.script.process.child.ScriptStart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JVM's half of the pin, and the notes that both halves share. {@code test_pinned.py} tests Python's half. */
class PinnedCodeTest {

    @TempDir
    Path project;

    @TempDir
    Path state;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(project.resolve(name).getParent());
        return Files.writeString(project.resolve(name), text);
    }

    private Script script(String name, String... arguments) {
        return Scripts.beside(project).script(name, List.of(arguments));
    }

    private WrittenFiles written() {
        return WrittenFiles.of(state, project);
    }

    private PinnedCode pin(String... further) throws IOException {
        return PinnedCode.of(project, script("train.py"), List.of(further), written());
    }

    /** What the script prints in one command. */
    private String run() throws Exception {
        Path output = Files.createTempFile(state, "output", "");
        try (PinnedCode code = pin()) {
            Process process =
                    ScriptStart.start(script("train.py").with(code.variables()), state.resolve("socket"), output);
            try {
                assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            } finally {
                process.destroyForcibly();
            }
        }
        return Files.readString(output).strip();
    }

    @Test
    void codeAndSettingsGetCopiesThatLastUntilTheEnd() throws IOException {
        List<String> pinned =
                List.of("train.py", "a/b/c.py", "conf/wandb/on.yaml", "conf/checkpoint/all.yaml", "a.txt");
        List<String> others = List.of(
                "rows.csv",
                ".hidden/a.py",
                "env/pyvenv.cfg",
                "env/a.py",
                "runs/a/summary.json",
                "trainer_state.json",
                "final/config.json",
                "final/model.safetensors");
        for (List<String> names : List.of(pinned, others)) {
            for (String name : names) {
                write(name, "old");
            }
        }
        write("large.json", "0".repeat(300_000));
        Files.createSymbolicLink(project.resolve("a/circle"), project);
        Files.createSymbolicLink(project.resolve("broken.py"), project.resolve("nothing"));
        Path folder;
        try (PinnedCode code = pin("a.txt", "missing.txt")) {
            for (String name : pinned) {
                write(name, "new");
                assertThat(code.copyOf(name).orElseThrow()).hasContent("old");
            }
            assertThat(others).allMatch(name -> code.copyOf(name).isEmpty());
            assertThat(code.copyOf("large.json")).isEmpty();
            folder = Path.of(code.variables().get(Pin.VARIABLE));
        }
        assertThat(folder).doesNotExist();
    }

    @Test
    void whatTheScriptImportsOrIsGivenIsPinnedWhereTheScanDoesNotLook() throws IOException {
        write("train.py", "from runs.first import model");
        write("runs/first/model.py", "");
        write("runs/first/base.yaml", "");
        for (int k = 0; k < 1100; k++) {
            write("labels/" + k + ".json", "");
        }
        Script script = script("train.py", "--config=runs/first/base.yaml", "\0");
        try (PinnedCode code = PinnedCode.of(project, script, List.of(), WrittenFiles.NONE)) {
            assertThat(code.copyOf("runs/first/model.py")).isPresent();
            assertThat(code.copyOf("runs/first/base.yaml")).isPresent();
            assertThat(code.copyOf("labels/7.json")).isEmpty();
        }
    }

    @Test
    void theJvmReadsThePinnedSourcesWithThoseOfSrc() throws IOException {
        write("train.py", "import json\nfrom shop import labels\nlaconic.sync(model)");
        write("src/shop/__init__.py", "");
        write("src/shop/labels.py", "FACTOR = 2");
        try (PinnedCode code = pin()) {
            Script script = script("train.py").with(code.variables());
            List<SourceFile> before = SourceFile.withImports(script);
            assertThat(before)
                    .extracting(SourceFile::name)
                    .containsExactly("train.py", "src/shop/__init__.py", "src/shop/labels.py");
            write("train.py", "laconic.serve(model)");
            write("json.py", "");
            Files.delete(project.resolve("src/shop/labels.py"));
            assertThat(SourceFile.withImports(script)).isEqualTo(before);
            assertThat(script.seemsToLoop()).isTrue();
        }
    }

    @Test
    void aContinuedRunBeginsWithTheSameFilesUnlessTheUserHasEditedThem() throws Exception {
        PythonScripts.assumePython("numpy");
        write("config.yaml", "1");
        write("train.py", """
                import os, pathlib, signal
                print(value := int(open("config.yaml").read()))
                with open("config.yaml", "w") as file:
                    file.write(str(value + 1))
                os.makedirs("out", exist_ok=True)
                pathlib.Path("out/aside").write_text(str(os.getpid()))
                os.replace("out/aside", "out/args.yaml")
                losses = open("losses.json", "w", buffering=1)
                print(os.getpid(), file=losses)
                os.kill(os.getpid(), signal.SIGKILL)
                """);
        assertThat(run()).isEqualTo("1");
        assertThat(written().names()).containsExactly("config.yaml", "losses.json", "out/args.yaml");
        assertThat(written().created()).containsExactly("losses.json", "out/args.yaml");
        try (PinnedCode code = pin("config.yaml")) {
            assertThat(code.copyOf("config.yaml").orElseThrow()).hasContent("1");
            assertThat(code.copyOf("out/args.yaml")).isEmpty();
        }

        write("config.yaml", "7");
        assertThat(written().names()).doesNotContain("config.yaml");
        assertThat(run()).isEqualTo("7");

        written().forgetOriginals();
        assertThat(written().names()).contains("config.yaml");
        assertThat(written().created()).doesNotContain("config.yaml");
        assertThat(run()).isEqualTo("8");
    }

    @Test
    void aFileThatWasOpenAtTheScriptsDeathKeepsItsOriginalUntilAnEdit() throws Exception {
        PythonScripts.assumePython("numpy");
        Path config = write("config.yaml", "1");
        write("train.py", "import os\nfile = open('config.yaml', 'w')\nos._exit(1)");
        assertThat(run()).isEmpty();
        try (PinnedCode code = pin()) {
            assertThat(code.copyOf("config.yaml").orElseThrow()).hasContent("1");
        }
        Files.setLastModifiedTime(
                Files.writeString(config, "2"), FileTime.from(Instant.now().plusSeconds(60)));
        try (PinnedCode code = pin()) {
            assertThat(code.copyOf("config.yaml").orElseThrow()).hasContent("2");
        }
    }

    @Test
    void aSettingsFileMaySayThatEachSiteHasItsOwnData() throws IOException {
        write("train.py", "laconic.sync(model, optimizer, data=settings.data)");
        for (String setting : List.of("data: own", "data: shared # data: own", "data_dir: own/rows")) {
            write("conf/site.yaml", setting);
            try (PinnedCode code = pin()) {
                assertThat(script("train.py").with(code.variables()).seemsToHaveOwnData())
                        .isEqualTo(setting.equals("data: own"));
            }
        }
    }
}
