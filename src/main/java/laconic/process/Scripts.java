package laconic.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Resolves script names on this machine, and sets which scripts may run and with which Python. A script runs in its own directory,
 * and a module in this process's.
 *
 * @param python the command before the script, such as {@code python3}
 * @param directory against which names are resolved
 * @param closed whether scripts outside the directory are forbidden
 * @param output the file to which the scripts' output is appended; null for a temporary file
 * @param workers the workers of this machine; empty for all
 * @param replacement gives the script that runs in place of a named one
 * @param startFolder the run's folder with the initial model of a training loop. Before a run has one, a folder on the same disk. Null for none
 */
public record Scripts(
        List<String> python,
        Path directory,
        boolean closed,
        Path output,
        List<Integer> workers,
        UnaryOperator<Script> replacement,
        Path startFolder) {

    public Scripts(List<String> python, Path directory, boolean closed, Path output) {
        this(python, directory, closed, output, List.of(), UnaryOperator.identity(), statesBeside(output));
    }

    private static Path statesBeside(Path output) {
        return output == null ? null : output.resolveSibling(Script.STATES);
    }

    /** A copy with this {@link #startFolder}. Null changes nothing. */
    public Scripts keepingStartIn(Path folder) {
        return folder == null ? this : new Scripts(python, directory, closed, output, workers, replacement, folder);
    }

    /** A copy for a machine that has only these workers, in ascending order. */
    public Scripts forWorkers(List<Integer> numbers) {
        return new Scripts(python, directory, closed, output, numbers, replacement, startFolder);
    }

    /** A copy that passes each script through {@code named}, so that this machine's own command can replace it. */
    public Scripts replacing(UnaryOperator<Script> named) {
        return new Scripts(python, directory, closed, output, workers, named, startFolder);
    }

    /** A copy whose training loops outlive SIGTERM for a while, as {@link laconic.script.process.TrainingLoop#depart} needs it. */
    public Scripts departing() {
        return with(Map.of("LACONIC_DEPARTS", "1"));
    }

    /** A copy whose scripts get these environment variables. */
    public Scripts with(Map<String, String> variables) {
        return replacing(named -> replacement.apply(named).with(variables));
    }

    /** Allows only scripts in this directory. For names that come from other machines. */
    public static Scripts only(String python, Path directory) {
        return new Scripts(
                List.of(python.split(" +")), directory.toAbsolutePath().normalize(), true, null);
    }

    /** Allows any script that the local user names. The Python is {@code LACONIC_PYTHON}, or else {@code python3}. */
    public static Scripts beside(Path directory) {
        String python = System.getenv().getOrDefault("LACONIC_PYTHON", "python3");
        return new Scripts(
                List.of(python.split(" +")), directory.toAbsolutePath().normalize(), false, null);
    }

    /** A copy whose scripts print to this file. */
    public Scripts printingTo(Path file) {
        return new Scripts(python, directory, closed, file, workers, replacement, statesBeside(file));
    }

    public Script script(String name, List<String> arguments) {
        return script(name, null, arguments);
    }

    /**
     * Resolves a script's name. If the directory is closed, a path that leads out of it is reduced to its file name.
     *
     * @param module null for a plain script
     */
    public Script script(String name, String module, List<String> arguments) {
        Path file = directory.resolve(name).normalize();
        if (closed && !file.startsWith(directory)) {
            file = directory.resolve(file.getFileName());
        }
        Path working = module == null ? file.getParent() : Path.of("").toAbsolutePath();
        return replacement.apply(new Script(python, file, module, arguments, working, Map.of(), output));
    }
}
