package laconic.report.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import laconic.experiment.trial.Trial;
import laconic.method.ServerMethod;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.event.Count;

/** A warning about a run's result, for the terminal and the summary. {@code nodes} lists the absent nodes that it concerns, if any. */
public record Warning(String text, List<Report.Absent> nodes) {

    private static final int NAMED_MAX = 10;
    private static final int PRINTED_MAX = 1 << 20;
    /** The Python warnings that a user can act on. Other categories concern outdated libraries, and a killed loader leaves semaphores. */
    private static final Pattern OF_PYTHON =
            Pattern.compile("(?m)^\\S.*:\\d+: (?:User|Runtime)Warning: (?!resource_tracker: .* leaked semaphore)(.*)$");

    private static final int OF_PYTHON_MAX = 3;

    public Warning(String text) {
        this(text, List.of());
    }

    /**
     * Warns of nodes that dropped out before the end, with the effect on the trial's method and a remedy.
     *
     * @param came the number of nodes that have ever taken part
     */
    public static Warning absent(Trial trial, List<Report.Absent> nodes, int came) {
        return new Warning(missing(trial, nodes, came) + " " + meaning(trial, nodes.size()), nodes);
    }

    /**
     * As {@link #absent}, for workers at their own pace.
     *
     * @param areReplaced whether the others have taken all steps of the absent workers
     */
    public static Warning absentOfDealt(Trial trial, List<Report.Absent> nodes, int came, boolean areReplaced) {
        return new Warning(
                missing(trial, nodes, came) + (areReplaced ? " The others have trained in their place." : ""), nodes);
    }

    private static String missing(Trial trial, List<Report.Absent> nodes, int came) {
        String kind = trial.experiment().gossips() ? "peer" : "worker";
        String named = nodes.stream()
                .limit(NAMED_MAX)
                .map(each -> kind + " " + each.node() + " since round " + each.since())
                .collect(Collectors.joining(", "));
        String more = nodes.size() > NAMED_MAX ? " and " + (nodes.size() - NAMED_MAX) + " more" : "";
        return nodes.size() + " of " + Count.of(came, kind) + (nodes.size() == 1 ? " was" : " were")
                + " missing at the end: " + named + more + ".";
    }

    /**
     * Warns that nodes declined a step or an evaluation.
     *
     * @param count how often
     * @param last the last such incident, shown as the example
     */
    public static Warning declined(Trial trial, long count, Report.Incident last) {
        String kind = trial.experiment().gossips() ? "Peer " : "Worker ";
        return new Warning(kind + last.node() + " had no answer in round " + last.round()
                + (count == 1 ? "" : " (the last of " + count + " such cases)") + ": "
                + last.detail().replaceFirst("\\.$", "") + ".");
    }

    /** Collects Python's warnings from the scripts' output files, where the author would miss them. */
    public static List<Warning> ofScript(Path directory) throws IOException {
        Map<String, Path> warned = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "script*.txt")) {
            for (Path printed : files) {
                warnings(printed).forEach(each -> warned.merge(each, printed, (a, b) -> a.compareTo(b) < 0 ? a : b));
            }
        }
        return warned.entrySet().stream()
                .map(each -> new Warning("Python warning in the script: " + each.getKey() + " ("
                        + each.getValue().getFileName() + " has all of it)"))
                .toList();
    }

    private static List<String> warnings(Path printed) throws IOException {
        try (InputStream in = Files.newInputStream(printed)) {
            Matcher warned = OF_PYTHON.matcher(new String(in.readNBytes(PRINTED_MAX), StandardCharsets.UTF_8));
            return warned.results()
                    .map(each -> each.group(1))
                    .distinct()
                    .limit(OF_PYTHON_MAX)
                    .toList();
        }
    }

    private static String meaning(Trial trial, int absent) {
        if (!(trial.method() instanceof ServerMethod method)) {
            return "The model is the mean of the remaining peers and follows only their data. Peers that restart "
                    + "during the run rejoin it.";
        }
        boolean areEnough = trial.n() - absent >= trial.experiment().workersMin(); // as after laconic join --continue
        String back = areEnough
                ? ""
                : ". Restart missing workers during the run, or make rounds wait for them (participation.quorum, "
                        + "participation.deadline)";
        if (trial.experiment().participation().lost() == Plan.Lost.LEAVE || !method.remembers()) {
            return "The model follows only the data of the other workers; loss and gap include all data" + back + ".";
        }
        return "The server still uses their last gradients, which can keep the model far from the optimum" + back
                + (areEnough ? ". Train" : ", or train") + " without their data (participation.lost = leave).";
    }
}
