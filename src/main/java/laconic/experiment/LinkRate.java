package laconic.experiment;

import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The option {@code --link}: a fault {@code bandwidth} for all workers and the whole run.
 *
 * @param bitsPerSecond in each direction; infinite for no limit
 */
public record LinkRate(double bitsPerSecond) {

    public static final LinkRate UNLIMITED = new LinkRate(Double.POSITIVE_INFINITY);

    public static LinkRate parse(String text) {
        return new LinkRate(Hocon.as(Kind.rate(), ConfigValueFactory.fromAnyRef(text))
                .orElseThrow(() -> new BadInputException(
                        "--link " + text + " is not allowed; it takes a rate such as 500kbit or 2Mbit, or unlimited")));
    }

    public boolean isLimited() {
        return Double.isFinite(bitsPerSecond);
    }

    /** The overrides that add this limit to the experiment's own faults. */
    public List<String> overrides(Experiment experiment) {
        if (!isLimited()) {
            return List.of();
        }
        List<Integer> workers = IntStream.range(0, experiment.workers()).boxed().toList();
        FaultsConfig all = experiment.faults().with(new FaultsConfig.Limit(workers, bitsPerSecond, 0, Long.MAX_VALUE));
        return List.of(ExperimentKeys.FAULTS.name() + "=" + FaultsFile.oneLine(all.text()));
    }
}
