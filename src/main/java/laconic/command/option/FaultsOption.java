package laconic.command.option;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import laconic.experiment.FaultsFile;
import laconic.job.training.ExperimentOptions;
import picocli.CommandLine.Option;

/** The option {@code --faults}. */
public final class FaultsOption {

    @Option(
            names = "--faults",
            paramLabel = "FILE",
            description =
                    "Injects the faults in this file's section faults. With a token, only the first machine needs this option.")
    private Path file;

    public boolean isGiven() {
        return file != null;
    }

    /** Puts the file's faults before the other overrides, so that {@code --set} can change one of them. */
    public ExperimentOptions addTo(ExperimentOptions experiment, IntSupplier workers) {
        if (file == null) {
            return experiment;
        }
        List<String> all = new ArrayList<>(experiment.overrides());
        all.add(0, FaultsFile.override(file, workers.getAsInt()));
        return ExperimentOptions.of(experiment.typed(), all);
    }
}
