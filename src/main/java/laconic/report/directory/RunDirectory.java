package laconic.report.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import laconic.node.Row;
import laconic.node.event.LoopProgress;

/** Reads a run's output directory into a {@link Run}, and names its files. */
public final class RunDirectory {

    /** What a script prints; of training loops, what worker 0 prints. */
    public static final String SCRIPT_OUTPUT = "script.txt";

    public static final String PROGRESS = "progress.csv";

    public static final String EXPERIMENT = "experiment.conf";

    /** The field of {@code summary.json} with the user's name for the automatic settings. Pages and figures show it as the method. */
    public static final String AUTOMATIC = "automatic";

    /** The names that the leaders have given to machines with equal names. */
    public static final String MACHINE_NAMES = "names.txt";

    private RunDirectory() {}

    /** Whether a run has begun there, and is under way or was killed. */
    public static boolean isUnfinished(Path directory) {
        return Files.exists(directory.resolve(EXPERIMENT)) && !Files.exists(directory.resolve("summary.json"));
    }

    /** The progress of the run's training loops, merged if it is long; without lines for any other run. */
    public static LoopProgress progress(Path directory) throws IOException {
        return ProgressCsv.read(directory.resolve(PROGRESS));
    }

    /**
     * Reads {@code rounds.csv}, {@code summary.json} and, where they exist, {@code experiment.conf}, {@code incidents.csv} and
     * {@code topology.json}.
     *
     * @throws InvalidRunException with one sentence naming the file and what is wrong in it
     */
    public static Run read(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new InvalidRunException(directory + " is not a run directory: there is no such directory");
        }
        List<Row> rounds = RoundsCsv.read(existing(directory, "rounds.csv", "the rows of the run"));
        Map<String, Object> summary =
                SummaryJson.read(existing(directory, "summary.json", "written when a run ends: has this one?"));
        Path experiment = directory.resolve(EXPERIMENT);
        Path incidents = directory.resolve("incidents.csv");
        Path topology = directory.resolve("topology.json");
        return new Run(
                (String) summary.get("name"),
                String.valueOf(summary.getOrDefault(AUTOMATIC, summary.get("method"))),
                ((Number) summary.get("seed")).longValue(),
                rounds,
                summary,
                Files.exists(experiment) ? Files.readString(experiment) : "",
                Files.exists(incidents) ? IncidentMark.read(incidents) : List.of(),
                Files.exists(topology) ? TopologyFile.read(topology) : null,
                List.of());
    }

    private static Path existing(Path directory, String name, String what) throws InvalidRunException {
        Path file = directory.resolve(name);
        if (!Files.isRegularFile(file)) {
            throw new InvalidRunException(directory + " has no " + name + " (" + what + ")");
        }
        return file;
    }

    /** The file with the output of a worker on a cluster. */
    public static String scriptOutputOf(int worker) {
        return worker == 0 ? SCRIPT_OUTPUT : SCRIPT_OUTPUT.replace(".", "-" + worker + ".");
    }

    /** The file with the line that a worker's script has not ended, such as a progress bar. It exists only while the run does. */
    public static String barOf(int worker) {
        return ".script-" + worker + ".bar";
    }

    /** The names of the machines or sites, as a stop has recorded them; empty if it has not. */
    public static List<String> workerNames(Path directory) {
        try {
            Object names = SummaryJson.read(directory.resolve("summary.json")).get("worker_names");
            return names instanceof List<?> all
                    ? all.stream()
                            .filter(Objects::nonNull)
                            .map(String::valueOf)
                            .distinct()
                            .toList()
                    : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }
}
