package laconic.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Which scripts may be run on this machine, and how. A script runs in its own directory.
 *
 * @param python the program and what comes before the script, such as {@code python3}
 * @param directory where they are
 * @param closed whether none outside the directory may be run
 * @param output the file to which everything that they print is appended; null for one that is deleted with the process
 * @param workers of this machine; empty for all
 */
public record Scripts(List<String> python, Path directory, boolean closed, Path output, List<Integer> workers) {

    public Scripts(List<String> python, Path directory, boolean closed, Path output) {
        this(python, directory, closed, output, List.of());
    }

    /** The same for a machine that has only these workers, ascending. */
    public Scripts forWorkers(List<Integer> numbers) {
        return new Scripts(python, directory, closed, output, numbers);
    }

    /** Those that others may name: only what is in this directory. */
    public static Scripts only(String python, Path directory) {
        return new Scripts(
                List.of(python.split(" +")), directory.toAbsolutePath().normalize(), true, null);
    }

    /** Those that the user of this machine names, with the Python that {@code LACONIC_PYTHON} says, or {@code python3}. */
    public static Scripts beside(Path directory) {
        String python = System.getenv().getOrDefault("LACONIC_PYTHON", "python3");
        return new Scripts(
                List.of(python.split(" +")), directory.toAbsolutePath().normalize(), false, null);
    }

    /** The same, whose output goes elsewhere. */
    public Scripts printingTo(Path file) {
        return new Scripts(python, directory, closed, file, workers);
    }

    /** A script by its name; where the directory is closed, what is named by a path out of it is sought in it. */
    public Script script(String name, List<String> arguments) {
        Path file = directory.resolve(name).normalize();
        if (closed && !file.startsWith(directory)) {
            file = directory.resolve(file.getFileName());
        }
        return new Script(python, file, arguments, file.getParent(), Map.of(), output);
    }
}
