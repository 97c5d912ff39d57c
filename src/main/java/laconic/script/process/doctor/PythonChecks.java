package laconic.script.process.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.script.process.child.ChildProcesses;
import laconic.script.process.child.ScriptStart;
import laconic.script.process.doctor.Check.Verdict;
import laconic.store.TemporaryFolder;
import org.slf4j.LoggerFactory;

/** Runs {@code laconic/doctor.py}, or asks about imports, with the Python, directory and environment that a run's script gets. */
public final class PythonChecks {

    private static final String PREFIX = "laconic-check ";
    private static final String REMEDY =
            "; a script needs Python 3.12 or newer with NumPy, and LACONIC_PYTHON can name another Python";

    private static final String DOCTOR = "from laconic.doctor import main\nmain()\n";

    /** Calls a function of {@code laconic/_script/imports.py}. It skips the package's {@code __init__.py}, which needs NumPy. */
    private static final String QUESTION = """
            import sys
            from importlib import util
            sys.modules["laconic"] = util.module_from_spec(util.find_spec("laconic"))
            from laconic._script import imports
            imports.%s()
            """;

    /** An old Python must be able to run this. */
    private static final String VERSION = """
            import json, sys
            from importlib import util
            sys.modules["laconic"] = util.module_from_spec(util.find_spec("laconic"))
            try:
                import laconic._python_version
            except SystemExit as refusal:
                print("laconic-answer " + json.dumps([str(refusal)]))
            """;

    private static final String ANSWER = "laconic-answer ";
    private static final Duration QUESTION_LIMIT = Duration.ofMinutes(1);

    /** @param code the exit code; null if the process was stopped at its time limit */
    private record Output(List<String> lines, Integer code) {}

    private PythonChecks() {}

    /** @param script null for none */
    public static List<Check> run(Scripts scripts, Script script, Duration limit)
            throws IOException, InterruptedException {
        String python = String.join(" ", scripts.python());
        List<String> arguments =
                script == null ? List.of() : List.of(script.file().toString());
        Optional<Output> output = execute(DOCTOR, script == null ? anyScript(scripts) : script, arguments, limit);
        return output.isEmpty()
                ? List.of(new Check("Python", Verdict.FAILED, python + " cannot be started" + REMEDY))
                : checks(python, output.get(), limit);
    }

    /**
     * A sentence with the packages that the script or Laconic is sure to import, and that the script's Python lacks. Nothing is imported.
     * Empty also if the script may find more than Python does now, or if Python gives no answer.
     */
    public static Optional<String> missingImports(Script script) {
        List<String> pairs = Files.isRegularFile(script.file())
                ? ask("print_missing", script, script.file().toString())
                : List.of();
        if (pairs.isEmpty()) {
            return Optional.empty();
        }
        List<String> missing = new ArrayList<>();
        StringJoiner importers = new StringJoiner(", ", " (", ")").setEmptyValue("");
        for (int k = 0; k + 1 < pairs.size(); k += 2) {
            missing.add(pairs.get(k));
            Path file = Path.of(pairs.get(k + 1));
            if (!file.equals(script.file())) {
                importers.add(ChildProcesses.nameOf(file, Path.of("")) + " imports " + pairs.get(k));
            }
        }
        return Optional.of(ChildProcesses.nameOf(script.file(), Path.of("")) + " needs " + String.join(", ", missing)
                + ", which " + String.join(" ", script.python()) + " lacks" + importers + "; install "
                + (missing.size() == 1 ? "that package" : "these packages")
                + ", or name another Python in LACONIC_PYTHON");
    }

    /** A sentence if the scripts' Python cannot be started, or is too old. Empty also if it gives no answer. */
    public static Optional<String> refusal(Scripts scripts) {
        return linesOf(VERSION, anyScript(scripts), List.of())
                .map(lines -> answerIn(lines).stream().findFirst())
                .orElseGet(() -> Optional.of(String.join(" ", scripts.python()) + " cannot be started" + REMEDY));
    }

    /** The file that {@code python -m} would run in the scripts' directory. Empty also if Python gives no answer. */
    public static Optional<Path> fileOfModule(Scripts scripts, String module) {
        return ask("print_file", anyScript(scripts), module).stream()
                .findFirst()
                .map(Path::of);
    }

    /** For each module, the file that an import would run, or an empty text. Nothing is imported. Empty if Python gives no answer. */
    public static List<String> filesOfImports(Scripts scripts, List<String> modules) {
        return ask("print_origins", anyScript(scripts), String.join(" ", modules));
    }

    /** Stands for a plain script in the scripts' directory. */
    private static Script anyScript(Scripts scripts) {
        return new Script(scripts.python(), scripts.directory(), List.of(), scripts.directory(), Map.of(), null);
    }

    private static List<String> ask(String function, Script script, String argument) {
        return answerIn(
                linesOf(QUESTION.formatted(function), script, List.of(argument)).orElse(List.of()));
    }

    private static List<String> answerIn(List<String> lines) {
        for (String line : lines) {
            if (line.startsWith(ANSWER)) {
                try {
                    return List.of(new ObjectMapper().readValue(line.substring(ANSWER.length()), String[].class));
                } catch (IOException e) {
                    logNoAnswer(e);
                }
            }
        }
        return List.of();
    }

    /** Empty if the Python cannot be started. */
    private static Optional<List<String>> linesOf(String program, Script script, List<String> arguments) {
        try {
            return execute(program, script, arguments, QUESTION_LIMIT).map(Output::lines);
        } catch (IOException e) {
            logNoAnswer(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.of(List.of());
    }

    private static void logNoAnswer(IOException e) {
        LoggerFactory.getLogger(PythonChecks.class).debug("Python has not answered: {}", e.toString());
    }

    /** Runs a program with a script's Python, directory and module. Empty if that Python cannot be started. */
    private static Optional<Output> execute(String program, Script script, List<String> arguments, Duration limit)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(TemporaryFolder.inMemory(), "doctor-");
        try {
            Path launcher = Files.writeString(folder.resolve(Script.LAUNCHER), program);
            Map<String, String> module = script.module() == null ? Map.of() : Map.of(Script.MODULE, script.module());
            Script asking =
                    new Script(script.python(), launcher, arguments, script.directory(), script.environment(), null);
            return execute(asking.with(module), limit);
        } finally {
            TemporaryFolder.remove(folder);
        }
    }

    private static Optional<Output> execute(Script program, Duration limit) throws IOException, InterruptedException {
        Path output = program.file().resolveSibling("output");
        Process process;
        try {
            // Nothing listens on the socket. Its name makes the process end if this JVM is killed.
            process = ScriptStart.start(program, program.file().resolveSibling("socket"), output);
        } catch (IOException e) {
            return Optional.empty();
        }
        boolean ended;
        try {
            ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
        String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        return Optional.of(new Output(List.of(text.split("\\R")), ended ? process.exitValue() : null));
    }

    private static List<Check> checks(String python, Output output, Duration limit) throws IOException {
        boolean ended = output.code() != null;
        List<Check> checks = new ArrayList<>();
        String said = "";
        for (String line : output.lines()) {
            if (line.startsWith(PREFIX)) {
                checks.add(parse(line.substring(PREFIX.length())));
                said = "";
            } else if (!line.isBlank()) {
                said = ": " + line.strip();
            }
        }
        if (!ended || output.code() != 0 || checks.isEmpty()) {
            String how =
                    ended ? " ended with exit code " + output.code() : " was stopped after " + limit.toSeconds() + " s";
            String where = checks.isEmpty()
                    ? ""
                    : " in the check that follows '" + checks.getLast().name() + "'";
            String ofPython = said.contains("LACONIC_PYTHON") ? "" : REMEDY;
            String remedy = !ended
                    ? "; try again, because a first import can be slow"
                    : checks.isEmpty() ? ofPython : "; check that this library or device works without Laconic";
            checks.add(new Check("Python", Verdict.FAILED, python + how + where + said + remedy));
        }
        return checks;
    }

    private static Check parse(String line) throws IOException {
        JsonNode fields = new ObjectMapper().readTree(line);
        return new Check(
                fields.get("name").asText(),
                Verdict.valueOf(fields.get("verdict").asText().toUpperCase(Locale.ROOT)),
                fields.get("text").asText());
    }
}
