package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import laconic.objective.Problem;
import laconic.objective.ReferenceOptimum;

/**
 * Computes a problem's optimum f* once and caches it in {@code .laconic-optimum-HASH.json} beside the run directories. If the directory is
 * missing or not writable, nothing is cached.
 */
public final class OptimumCache {

    /** The optimum f*, NaN if unknown, with one sentence on what was reached or why it is unknown. */
    public record Found(double value, String note) {}

    private OptimumCache() {}

    /**
     * The optimum of a problem.
     *
     * @param directory of the cache; null for none
     * @param identity everything that the problem depends on
     */
    public static Found of(Problem problem, Path directory, String identity) {
        Path file =
                directory == null ? null : directory.resolve(".laconic-optimum-" + Experiment.hash(identity) + ".json");
        return read(file, identity).orElseGet(() -> {
            ReferenceOptimum optimum = ReferenceOptimum.of(problem);
            Found found = new Found(optimum.value(), optimum.note());
            if (file != null && optimum.known()) {
                write(file, found, identity);
            }
            return found;
        });
    }

    private static Optional<Found> read(Path file, String identity) {
        if (file == null || !Files.isReadable(file)) {
            return Optional.empty();
        }
        try {
            Config json = ConfigFactory.parseString(Files.readString(file));
            return json.getString("problem").equals(identity)
                    ? Optional.of(new Found(json.getDouble("optimum"), json.getString("note")))
                    : Optional.empty();
        } catch (IOException | ConfigException e) {
            return Optional.empty();
        }
    }

    private static void write(Path file, Found found, String identity) {
        String json = "{\"optimum\": " + found.value + ", \"note\": " + ConfigUtil.quoteString(found.note)
                + ", \"problem\": " + ConfigUtil.quoteString(identity) + "}\n";
        try {
            Path temporary = Files.createTempFile(file.getParent(), ".laconic-optimum-", ".tmp");
            Files.writeString(temporary, json);
            Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            // The cache is optional: the optimum is computed again next time.
        }
    }
}
