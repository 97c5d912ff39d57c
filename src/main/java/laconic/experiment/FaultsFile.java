package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the section {@code faults} of a file, for another experiment. */
public final class FaultsFile {

    private static final Pattern WORKER = Pattern.compile("(?<=worker-)\\d+");

    private FaultsFile() {}

    /**
     * The section as an override on one line. A file with the key {@code workers} is a scenario for a run of its own. Its workers are spread
     * evenly over this run's workers, without worker 0, which usually shares a machine with the server.
     */
    public static String override(Path file, int workers) {
        if (!Files.isRegularFile(file)) {
            throw new BadInputException("--faults " + file + " is no file; a file with a section faults is needed");
        }
        ConfigObject root = Hocon.read(file, List.of());
        String key = ExperimentKeys.FAULTS.name();
        ConfigValue section = root.get(key);
        if (section == null) {
            throw new BadInputException("--faults " + file + " has no section faults, such as faults { loss = 0.1 }");
        }
        int own = (int) WorkerRange.number(root, ExperimentKeys.WORKERS, workers);
        Settings settings = ExperimentKeys.FAULTS.kind().parse(section, Place.of(key, section.origin()));
        FaultsConfig faults = FaultsSection.read(settings, own);
        if (faults.serverCrashes() > 0) {
            throw settings.place().refuse("has a crash of the server, which only laconic simulate injects");
        }

        String text = oneLine(faults.text());
        if (root.containsKey(ExperimentKeys.WORKERS.name())) {
            text = WORKER.matcher(text)
                    .replaceAll(number -> Long.toString(
                            Math.min(workers - 1, 1 + Long.parseLong(number.group()) * (workers - 1) / own)));
        }
        return key + "=" + text;
    }

    static String oneLine(String section) {
        return section.replace("{\n ", "{")
                .replace("\n}", " }")
                .replace("\n ", ",")
                .replace("000000000ns", "s")
                .replace("000000ns", "ms");
    }
}
