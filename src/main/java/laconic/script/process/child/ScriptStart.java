package laconic.script.process.child;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.process.Pin;
import laconic.process.Script;

/** Starts a {@link Script}'s process, with Laconic's Python package on its path. */
public final class ScriptStart {

    private static final String LOOP = "from laconic.launch import main\nmain()\n";
    private static final String SERVED = "from laconic._script.modules import run\nrun()\n";

    private ScriptStart() {}

    /** Starts the script, which will connect to the socket. */
    public static Process start(Script script, Path socket, Path output) throws IOException {
        List<String> command = new ArrayList<>(script.python());
        String rank = script.environment().get(Script.RANK);
        if (rank != null || script.module() != null || script.isPinned()) {
            // The launcher is a file, because the command need not be Python itself: it may be a profiler, or uv run.
            Path launcher = socket.resolveSibling(Script.LAUNCHER);
            command.add(
                    Files.writeString(launcher, rank != null ? LOOP : SERVED).toString());
        }
        command.add(script.file().toAbsolutePath().toString());
        script.arguments().forEach(each -> command.add(rank == null ? each : each.replace("$RANK", rank)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(script.directory().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        Map<String, String> variables = builder.environment();
        // Otherwise idle OpenMP threads spin, and take the CPU from this JVM and from each other.
        variables.putIfAbsent("OMP_WAIT_POLICY", "passive");
        // Otherwise the order of a set of strings, and so a numbering of classes, differs between the processes.
        variables.compute("PYTHONHASHSEED", (name, seed) -> seed != null && seed.matches("[0-9]+") ? seed : "0");
        // Libraries such as experiment trackers record a script's environment.
        variables.keySet().removeAll(List.of("LACONIC_TOKEN", "LACONIC_SECRET"));
        // A script may run this command. Its own pin is not that of this script.
        variables.keySet().removeIf(name -> name.startsWith(Pin.VARIABLE));
        Path models = script.output() == null
                ? Path.of("site-models")
                : script.output().resolveSibling("site-models");
        variables.putIfAbsent("LACONIC_SITE_MODELS", models.toAbsolutePath().toString());
        variables.compute(Script.MODULE, (name, inherited) -> script.module());
        variables.putAll(script.environment());
        variables.put("LACONIC_SOCKET", socket.toString());
        variables.put("PYTHONUNBUFFERED", "1"); // Otherwise a killed process's last output is lost.
        variables.merge(
                "PYTHONPATH", PythonPackage.path().toString(), (others, ours) -> ours + File.pathSeparator + others);
        return builder.start();
    }
}
