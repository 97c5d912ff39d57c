package laconic.command;

import java.nio.file.Path;
import java.time.Clock;
import laconic.job.training.RunFolder;
import laconic.job.training.ShowOptions;
import picocli.CommandLine.Option;

/** The command-line options for a run's output directory and printed output. */
final class OutputOptions extends ShowOptions {

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "The run directory, new or empty; by default runs/NAME-TIMESTAMP.")
    private Path out;

    boolean namesFolder() {
        return out != null;
    }

    RunFolder folder(String name) {
        return out == null ? RunFolder.named(name, Clock.systemUTC()) : RunFolder.at(out);
    }
}
