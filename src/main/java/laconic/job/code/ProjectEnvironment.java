package laconic.job.code;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.process.ExitCodes;
import laconic.script.process.child.PythonPackage;
import laconic.store.TemporaryFolder;

/**
 * Provides a virtual environment with the packages that a project requires. The Python package {@code laconic._environment} does the work
 * and holds the lock, in a process that ends with its installer when this JVM's pipe to it closes.
 */
public final class ProjectEnvironment {

    /** The gigabytes of PyTorch take hours on a slow link, and pip prints nothing meanwhile. */
    private static final Duration LIMIT = Duration.ofHours(6);

    private static final long END_MILLIS = 5000;

    /** A file, because the command need not be Python itself. */
    private static final String LAUNCHER = """
            import sys
            sys.stdout.reconfigure(encoding="utf-8", errors="replace", line_buffering=True)
            sys.path.append(sys.argv.pop(1))
            import _python_version
            from _environment.command import main
            main()
            """;

    private ProjectEnvironment() {}

    /**
     * Returns the environment's Python, and installs first unless a complete environment has the same inputs. An interruption
     * ends the installer.
     *
     * @param environments the folder that has one environment for each set of inputs
     * @param extras the project's optional dependencies that this machine needs
     * @param notices gets the installer's lines, on another thread
     * @throws BadInputException if the project names no requirements, or if they cannot be installed
     */
    public static Path prepare(
            Path project, Path environments, List<String> basePython, List<String> extras, Consumer<String> notices)
            throws IOException, InterruptedException {
        return prepare(project, environments, basePython, extras, notices, Map.of(), LIMIT);
    }

    static Path prepare(
            Path project,
            Path environments,
            List<String> basePython,
            List<String> extras,
            Consumer<String> notices,
            Map<String, String> variables,
            Duration limit)
            throws IOException, InterruptedException {
        Path scratch = Files.createTempDirectory(TemporaryFolder.onDisk(), "environment-");
        try {
            Path launcher = Files.writeString(scratch.resolve("provide.py"), LAUNCHER);
            Path answer = scratch.resolve("answer");
            List<String> command = new ArrayList<>(basePython);
            for (Path each :
                    List.of(launcher, PythonPackage.path().resolve("laconic"), project, environments, answer)) {
                command.add(each.toAbsolutePath().toString());
            }
            command.addAll(extras);
            Process process = start(command, variables);
            String failure = "the packages of " + project + " cannot be installed: ";
            if (!endsInTime(process, notices, limit)) {
                throw new BadInputException(
                        failure + "the installer has not ended in " + limit.toMinutes() + " minutes");
            }
            int code = process.exitValue();
            if (!Files.exists(answer) || code != ExitCodes.DONE && code != ExitCodes.BAD_INPUT) {
                throw new BadInputException(failure + String.join(" ", basePython) + " ended with the code " + code);
            }
            if (code == ExitCodes.BAD_INPUT) {
                throw new BadInputException(Files.readString(answer));
            }
            return Path.of(Files.readString(answer));
        } finally {
            TemporaryFolder.remove(scratch);
        }
    }

    private static Process start(List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        // An installation runs the code of the packages that it builds.
        builder.environment().keySet().removeAll(List.of("LACONIC_TOKEN", "LACONIC_SECRET"));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new BadInputException(
                    command.get(0) + " cannot be started; LACONIC_PYTHON may name a Python 3.12 or newer", e);
        }
    }

    /** The process has ended afterwards in any case. */
    private static boolean endsInTime(Process process, Consumer<String> notices, Duration limit)
            throws IOException, InterruptedException {
        Thread reader = new Thread(() -> forward(process, notices), "laconic-installer-output");
        reader.setDaemon(true);
        reader.start();
        try {
            return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            process.getOutputStream().close();
            if (!process.waitFor(END_MILLIS, TimeUnit.MILLISECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
            reader.join(END_MILLIS);
        }
    }

    private static void forward(Process process, Consumer<String> notices) {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(notices);
        } catch (IOException | UncheckedIOException e) {
            // The process was killed, which closes the stream.
        }
    }
}
