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
import java.util.concurrent.TimeUnit;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.script.process.child.ScriptStart;
import laconic.script.process.doctor.Check.Verdict;
import laconic.store.TemporaryFolder;

/** Runs {@code laconic/doctor.py} with the Python, directory and environment that a run's script gets, and reads its checks. */
public final class PythonChecks {

    private static final String PREFIX = "laconic-check ";
    private static final String REMEDY =
            "; a script needs Python 3.9 or newer with NumPy, and LACONIC_PYTHON can name another Python";

    private PythonChecks() {}

    /** @param script null for none */
    public static List<Check> run(Scripts scripts, Path script, Duration limit)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(TemporaryFolder.inMemory(), "doctor-");
        try {
            Path launcher =
                    Files.writeString(folder.resolve(Script.LAUNCHER), "from laconic.doctor import main\nmain()\n");
            List<String> arguments =
                    script == null ? List.of(folder.toString()) : List.of(folder.toString(), script.toString());
            return run(new Script(scripts.python(), launcher, arguments, scripts.directory(), Map.of(), null), limit);
        } finally {
            TemporaryFolder.remove(folder);
        }
    }

    private static List<Check> run(Script doctor, Duration limit) throws IOException, InterruptedException {
        String python = String.join(" ", doctor.python());
        Path output = doctor.file().resolveSibling("output");
        Process process;
        try {
            // Nothing listens on the socket. Its name makes the process end if this JVM is killed.
            process = ScriptStart.start(doctor, doctor.file().resolveSibling("socket"), output);
        } catch (IOException e) {
            return List.of(new Check("Python", Verdict.FAILED, python + " cannot be started" + REMEDY));
        }
        boolean ended;
        try {
            ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
        List<Check> checks = new ArrayList<>();
        String said = "";
        for (String line : new String(Files.readAllBytes(output), StandardCharsets.UTF_8).split("\\R")) {
            if (line.startsWith(PREFIX)) {
                checks.add(parse(line.substring(PREFIX.length())));
                said = "";
            } else if (!line.isBlank()) {
                said = ": " + line.strip();
            }
        }
        if (!ended || process.exitValue() != 0 || checks.isEmpty()) {
            String how = ended
                    ? " ended with exit code " + process.exitValue()
                    : " was stopped after " + limit.toSeconds() + " s";
            String where = checks.isEmpty()
                    ? ""
                    : " in the check that follows '"
                            + checks.get(checks.size() - 1).name() + "'";
            String remedy = !ended
                    ? "; try again, because a first import can be slow"
                    : checks.isEmpty() ? REMEDY : "; check that this library or device works without Laconic";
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
