package laconic.process;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A user's script, and how it is run.
 *
 * @param python the program and what comes before the script: {@code python3}, or {@code conda run -n torch python}
 * @param file the script, whose last statement is {@code laconic.serve(…)}, or which has a training loop with {@code laconic.sync} or {@code laconic.steps}
 * @param arguments that it gets
 * @param directory in which it runs
 * @param environment added to this process's own
 * @param output the file to which everything that it prints is appended; null for one that is deleted at the end
 */
public record Script(
        List<String> python,
        Path file,
        List<String> arguments,
        Path directory,
        Map<String, String> environment,
        Path output) {

    /** The folder beside the output in which training loops save their states. */
    public static final String STATES = "workers";

    /** The variable with a training loop's worker. */
    static final String RANK = "LACONIC_RANK";

    /** The variable with the number of processes that the launcher makes of a training loop. */
    private static final String GROUP = "LACONIC_PROCESSES";

    /** The file beside the socket that starts a training loop's script. */
    static final String LAUNCHER = "laconic_launch.py";

    private static final Pattern LOOPS = Pattern.compile("\\blaconic\\.(sync|steps|prepare)\\(");
    private static final Pattern SYNCS = Pattern.compile("\\blaconic\\.(sync|prepare)\\(");
    private static final Pattern SERVES = Pattern.compile("\\bserve\\(");

    public Script {
        python = List.copyOf(python);
        arguments = List.copyOf(arguments);
        environment = Map.copyOf(environment);
    }

    /** The same with further variables in its environment. */
    Script with(Map<String, String> further) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(further);
        return new Script(python, file, arguments, directory, all, output);
    }

    /** The same, of which each worker has so many processes. */
    public Script inGroupsOf(int processes) {
        return processes == 1 ? this : with(Map.of(GROUP, Integer.toString(processes)));
    }

    /** The processes of each worker. */
    int groupSize() {
        return Integer.parseInt(environment.getOrDefault(GROUP, "1"));
    }

    /** The same that prints to another file; null for one that is deleted at the end. */
    Script printingTo(Path other) {
        return new Script(python, file, arguments, directory, environment, other);
    }

    /** Whether the script seems to serve a model. If not, it has a training loop, perhaps in a file that it imports. */
    boolean seemsToServe() {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            return SERVES.matcher(text).find() && !LOOPS.matcher(text).find();
        } catch (IOException e) {
            return true; // Starting it will say why.
        }
    }

    /** Whether a file names {@code laconic.sync} or {@code laconic.prepare}. */
    public static boolean seemsToSync(Path file) {
        try {
            return SYNCS.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .find();
        } catch (IOException e) {
            return false; // Starting it will say why.
        }
    }

    /** Starts it; it will come to the socket. */
    Process start(Path socket, Path output) throws IOException {
        List<String> command = new ArrayList<>(python);
        String rank = environment.get(RANK);
        if (rank != null) {
            // A file, because the command need not be Python itself: it may be a profiler, or uv run.
            Path launcher = socket.resolveSibling(LAUNCHER);
            command.add(Files.writeString(launcher, "from laconic.launch import main\nmain()\n")
                    .toString());
        }
        command.add(file.toAbsolutePath().toString());
        arguments.forEach(each -> command.add(rank == null ? each : each.replace("$RANK", rank)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        Map<String, String> variables = builder.environment();
        // Threads that wait for work would else take the processor from this program, and from each other.
        variables.putIfAbsent("OMP_WAIT_POLICY", "passive");
        // Else the order of a set of strings, and so a numbering of classes, differs between the processes.
        variables.compute("PYTHONHASHSEED", (name, seed) -> seed != null && seed.matches("[0-9]+") ? seed : "0");
        variables.putAll(environment);
        variables.put("LACONIC_SOCKET", socket.toString());
        variables.put("PYTHONUNBUFFERED", "1"); // or the last words of a process that is killed would be lost
        variables.merge("PYTHONPATH", packages(), (others, ours) -> ours + File.pathSeparator + others);
        return builder.start();
    }

    /** Where the package {@code laconic} for Python is: in this program's own jar, from which Python can import. */
    static String packages() {
        try {
            return Path.of(Script.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .resolve("python")
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException("a class path holds no URI: " + e.getMessage(), e);
        }
    }
}
