package laconic.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.experiment.BadInputException;
import laconic.job.pin.PinnedCode;
import laconic.job.pin.WrittenFiles;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.ModuleOption;
import laconic.process.ExitCodes;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.report.JsonLine;
import laconic.script.process.doctor.Check;
import laconic.script.process.doctor.MachineChecks;
import laconic.script.process.doctor.PythonChecks;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic doctor}: prints one line for each check of this machine, and fails if the machine is not ready for a script. */
@Command(name = "doctor", description = "Checks whether this machine is ready to train a script.")
final class DoctorCommand extends JsonCommand {

    private static final Duration PYTHON_LIMIT = Duration.ofMinutes(5);

    @Parameters(
            arity = "0..1",
            paramLabel = "SCRIPT",
            description =
                    "Also checks that this script compiles, finds its imports and calls Laconic. It does not run.")
    private Path script;

    @Option(
            names = ModuleOption.NAME,
            paramLabel = "MODULE",
            preprocessor = ModuleOption.class,
            description = ModuleOption.DESCRIPTION)
    private String module;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (script != null && !(ExperimentOptions.isScript(script.toString()) && Files.isRegularFile(script))) {
            throw new BadInputException(script + " is no script: name a file that exists and ends in .py");
        }
        Path file = script == null ? null : script.toAbsolutePath().normalize();
        Scripts scripts = Scripts.beside(file == null ? Path.of("") : file.getParent());
        Script checked = file == null ? null : scripts.script(file.toString(), module, List.of());
        long failed = print(MachineChecks.run());
        // The pin decides where the script's imports lead.
        try (PinnedCode code = checked == null ? null : PinnedCode.of(checked, WrittenFiles.NONE)) {
            failed += print(
                    PythonChecks.run(scripts, code == null ? null : checked.with(code.variables()), PYTHON_LIMIT));
        }
        if (!json) {
            out().println(
                            failed == 0
                                    ? "ready"
                                    : "not ready: " + failed + (failed == 1 ? " check" : " checks") + " failed");
        }
        return failed == 0 ? ExitCodes.DONE : ExitCodes.FAILED;
    }

    /** Returns how many of the checks have failed. */
    private long print(List<Check> checks) {
        for (Check check : checks) {
            String verdict = check.verdict().text();
            out().println(
                            json
                                    ? JsonLine.of(new TreeMap<>(
                                            Map.of("check", check.name(), "verdict", verdict, "text", check.text())))
                                    : String.format("%-6s  %-17s  %s", verdict, check.name(), check.text()));
        }
        out().flush();
        return checks.stream()
                .filter(check -> check.verdict() == Check.Verdict.FAILED)
                .count();
    }
}
