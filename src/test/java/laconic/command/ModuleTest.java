package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.job.MemberRange;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.SourceFile;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import laconic.script.process.doctor.PythonChecks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** Tests {@code -m package.module}. */
class ModuleTest {

    /** A file of this project that has a module's name from the tests' working directory. */
    private static final String MODULE = "src.main.python.with_jar";

    private static final String SERVED = """
            import numpy as np
            import laconic
            from .network import gradient
            open("seen", "w").write(f"{__name__} {__spec__.name}")
            laconic.serve(gradient=gradient, start=np.ones(4), train=(np.arange(10),), batch_size=2)
            """;

    @TempDir
    private Path directory;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    private static ParseResult parse(String command) {
        CommandLine line = Main.commandLine();
        RunCommand.findScriptArguments(line, command.split(" "));
        return line.parseArgs(command.split(" ")).subcommand();
    }

    private static ExperimentOptions options(ParseResult parsed) {
        return (ExperimentOptions)
                parsed.commandSpec().mixins().get("experiment").userObject();
    }

    @ParameterizedTest
    @CsvSource({
        "run -m NAME",
        "join -m NAME",
        "join -mNAME",
        "join --set problem.module=NAME src/main/python/with_jar.py"
    })
    void theOptionStandsForAFileAndAnOverride(String command) {
        ParseResult parsed = parse(command.replace("NAME", MODULE) + " -m 0.9 --out x");

        assertThat(options(parsed).typed()).isEqualTo("src/main/python/with_jar.py");
        assertThat(options(parsed).overrides()).containsExactly("problem.module=" + MODULE);
        assertThat(parsed.matchedPositionalValue(1, List.<String>of())).containsExactly("-m", "0.9", "--out", "x");
        JoinTraining training = new JoinTraining(options(parsed), List.of("-x"), false, new MemberRange(2, 2));
        assertThat(training.continuingCommand("7")).endsWith("--from 7 -m " + MODULE + " -x");
        assertThat(training.training()).isEqualTo("-m " + MODULE + " -x");
    }

    @Test
    void aScriptKeepsItsOwnOptionOfThatName() {
        ParseResult parsed = parse("run train.py -m " + MODULE);

        assertThat(options(parsed).overrides()).isEmpty();
        assertThat(parsed.matchedPositionalValue(1, List.<String>of())).containsExactly("-m", MODULE);
    }

    @ParameterizedTest
    @CsvSource({
        "run -m absent.train, finds no such module",
        "doctor -m absent.py, leave out .py",
        "join -m shop/train.py, it takes a module's name",
        "simulate quickstart -m NAME, are both given",
        "submit --cluster 127.0.0.1:1 -m NAME, or use laconic join",
        "run --set problem.module=other src/main/python/with_jar.py --out OUT --quiet, must end in other.py"
    })
    void aMistakeGetsOneSentence(String command, String said) {
        String typed = command.replace("NAME", MODULE)
                .replace("OUT", directory.resolve("run").toString());

        Cli refused = Cli.run((Object[]) typed.split(" "));

        assertThat(refused.code()).as(refused.toString()).isEqualTo(2);
        assertThat(refused.err()).contains(said).hasLineCount(1);
    }

    @Test
    void aServedModuleRunsInItsRunsDirectoryAndItsFilePointsToTheOption() throws Exception {
        PythonScripts.assumePython("numpy");
        write("src/shop/network.py", "def gradient(x, rows): return 1.0, x");
        Path file = write("src/shop/train.py", SERVED);
        String keys =
                "workers=1, stop.rounds=2, method { type = sgd, step = 0.1 }, problem { type = process, script = \"%s\" }";
        Path plain = write("plain.conf", keys.formatted(file));
        Path module = write("module.conf", keys.formatted(file) + ", problem { module = shop.train, directory = . }");

        Cli failed = Cli.run("run", plain, "--out", directory.resolve("plain"));
        Cli run = Cli.run("run", module, "--out", directory.resolve("module"));

        assertThat(failed.err())
                .contains("give -m shop.train in place of the file, in the folder " + directory.resolve("src"));
        assertThat(run.code()).as(run.toString()).isZero();
        assertThat(directory.resolve("seen")).hasContent("__main__ shop.train");
    }

    @ParameterizedTest
    @CsvSource({"src, common.py", "site-packages,"})
    void theSourcesBeginAtTheOutermostPackage(String root, String beside) throws IOException {
        for (String name : List.of("common", "shop/__init__", "shop/data", "shop/network", "shop/unused")) {
            write(root + "/" + name + ".py", "");
        }
        Path file = write(root + "/shop/__main__.py", "import common, unused, shop.data\nfrom . import network");

        List<String> names =
                SourceFile.withImports(new Script(List.of(), file, "shop", List.of(), null, Map.of(), null)).stream()
                        .map(SourceFile::name)
                        .toList();

        assertThat(names)
                .filteredOn(name -> name.startsWith("shop/"))
                .containsExactly("shop/__main__.py", "shop/__init__.py", "shop/data.py", "shop/network.py");
        assertThat(names.contains("common.py")).isEqualTo(beside != null);
    }

    @Test
    void pythonFindsAModuleAndNamesWhatItLacks() throws Exception {
        PythonScripts.assumePython("sys");
        write("src/shop/__init__.py", "import absent_one\nraise SystemExit('this file has run')");
        Path file = write("src/shop/__main__.py", "import json, laconic, absent_two.part");
        Path python = write(
                "python",
                "PYTHONPATH=$PYTHONPATH:" + directory.resolve("src") + " exec " + String.join(" ", PythonScripts.PYTHON)
                        + " -S \"$@\""); // Without site-packages there is no NumPy.
        Scripts scripts = new Scripts(List.of("sh", python.toString()), directory, false, null);
        Script script = scripts.script(file.toString(), "shop", List.of());

        assertThat(PythonChecks.fileOfModule(scripts, "shop")).contains(file);
        assertThat(PythonChecks.missingImports(script).orElseThrow())
                .startsWith("__main__.py needs absent_one, absent_two, numpy, which sh ")
                .contains("lacks (__init__.py imports absent_one); ");
    }

    @Test
    void anOldPythonIsRefusedWithItsVersion() throws Exception {
        PythonScripts.assumePython("sys");
        Path old = write(
                "old.py",
                "import runpy, sys\nsys.version, sys.version_info = '3.11.7 (main)', (3, 11, 7)\n"
                        + "del sys.argv[0]\nrunpy.run_path(sys.argv[0])");
        List<String> python = new ArrayList<>(PythonScripts.PYTHON);
        python.add(old.toString());
        Scripts scripts = new Scripts(python, directory, false, null);

        assertThat(PythonChecks.refusal(scripts).orElseThrow())
                .matches("Laconic needs Python 3.12 or newer, and .+ is Python 3.11.7; LACONIC_PYTHON .+");
        assertThat(PythonChecks.refusal(new Scripts(PythonScripts.PYTHON, directory, false, null)))
                .isEmpty();
        assertThat(PythonChecks.refusal(new Scripts(List.of("no-python"), directory, false, null))
                        .orElseThrow())
                .startsWith("no-python cannot be started");
        assertThat(PythonChecks.run(scripts, null, Duration.ofMinutes(1))
                        .getLast()
                        .text())
                .containsOnlyOnce("LACONIC_PYTHON");
    }
}
