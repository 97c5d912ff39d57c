package laconic.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.experiment.BadInputException;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;
import laconic.research.batch.RankingMetric;

/**
 * The file {@code sweep.json}: a sweep's arguments, for resuming it, and the directories of its best runs.
 *
 * @param file the experiment, as {@link ExperimentOptions#file} has it
 * @param by as {@link RankingMetric#parse} takes it; null for the default
 * @param seeds with which the best are run again; null for none
 * @param experiments a hash of all experiments, to detect a changed file
 * @param best the directories of the best runs, one for each seed, by the names of their configurations
 */
record SweepFile(
        String file,
        List<String> set,
        List<String> over,
        List<String> tune,
        String by,
        String seeds,
        String experiments,
        Map<String, List<String>> best) {

    private static final String NAME = "sweep.json";
    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    /** @throws BadInputException if the directory has no sweep */
    static SweepFile read(Path directory) throws IOException {
        if (!isIn(directory)) {
            throw new BadInputException(directory + " is not the directory of a sweep: it has no " + NAME);
        }
        try {
            return JSON.readValue(Files.readAllBytes(directory.resolve(NAME)), SweepFile.class);
        } catch (JsonProcessingException e) {
            throw new BadInputException(directory.resolve(NAME) + " is damaged: " + e.getOriginalMessage(), e);
        }
    }

    static boolean isIn(Path directory) {
        return Files.isRegularFile(directory.resolve(NAME));
    }

    void write(Path directory) throws IOException {
        Files.write(directory.resolve(NAME), JSON.writeValueAsBytes(this));
    }

    SweepFile with(String hash, Map<String, List<String>> found) {
        return new SweepFile(file, set, over, tune, by, seeds, hash, found);
    }

    /** The best runs by their directories, under the names of their configurations. */
    Map<Path, Run> runs(Path directory) throws IOException {
        Map<Path, Run> runs = new LinkedHashMap<>();
        for (Map.Entry<String, List<String>> each : best.entrySet()) {
            for (String run : each.getValue()) {
                Path own = directory.resolve(run);
                runs.put(own, RunDirectory.read(own).named(each.getKey()));
            }
        }
        return runs;
    }
}
