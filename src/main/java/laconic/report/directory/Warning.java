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
import laconic.method.ServerMethod;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.trial.Trial;

/**
 * Something that the reader of a run's result must know.
 *
 * @param text for people
 * @param nodes that have not counted to the end, where it is about such
 */
public record Warning(String text, List<Report.Absent> nodes) {

    private static final int NAMED_MAX = 10;
    private static final int PRINTED_MAX = 1 << 20;
    /** Those of which a user can do something; others are about the age of libraries. */
    private static final Pattern OF_PYTHON = Pattern.compile("(?m)^\\S.*:\\d+: (?:User|Runtime)Warning: (.*)$");

    private static final int OF_PYTHON_MAX = 3;

    /** About the run as a whole. */
    public Warning(String text) {
        this(text, List.of());
    }

    /** That nodes have not counted to the end, what that means for the trial's method, and what helps. */
    public static Warning absent(Trial trial, List<Report.Absent> nodes) {
        String kind = trial.experiment().gossips() ? "peer" : "worker";
        String named = nodes.stream()
                .limit(NAMED_MAX)
                .map(each -> kind + " " + each.node() + " since round " + each.since())
                .collect(Collectors.joining(", "));
        String more = nodes.size() > NAMED_MAX ? " and " + (nodes.size() - NAMED_MAX) + " more" : "";
        String who = nodes.size() + " of " + trial.n() + " " + kind + "s were missing at the end: " + named + more;
        return new Warning(who + ". " + meaning(trial), nodes);
    }

    /**
     * That nodes were asked for a step or an evaluation and had none.
     *
     * @param count how often
     * @param last the last time, which stands for all
     */
    public static Warning declined(Trial trial, long count, Report.Incident last) {
        String kind = trial.experiment().gossips() ? "Peer " : "Worker ";
        return new Warning(kind + last.node() + " had no answer in round " + last.round()
                + (count == 1 ? "" : " (the last of " + count + " such cases)") + ": "
                + last.detail().replaceFirst("\\.$", "") + ".");
    }

    /** What Python warned a script's author of, who does not see it otherwise: in the files to which a run's processes print. */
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

    private static String meaning(Trial trial) {
        if (!(trial.method() instanceof ServerMethod method)) {
            return "The model is the mean of the remaining peers and follows only their data. Peers that restart "
                    + "during the run rejoin it.";
        }
        String back = ". Restart missing workers during the run, or make rounds wait for them (participation.quorum, "
                + "participation.deadline)";
        if (trial.experiment().participation().lost() == Plan.Lost.LEAVE || !method.remembers()) {
            return "The model follows only the data of the other workers; loss and gap include all data" + back + ".";
        }
        return "The server still uses their last gradients, which can keep the model far from the optimum" + back
                + ", or train without their data (participation.lost = leave).";
    }
}
