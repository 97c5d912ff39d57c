package laconic.command;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import laconic.experiment.Experiment;
import laconic.job.pin.PinnedCode;
import laconic.job.pin.WrittenFiles;
import laconic.store.WorkerFolders;

/** Pins the code of a run whose workers are all on this machine. */
final class LocalCode {

    @FunctionalInterface
    interface Run {
        /** Returns the exit code. The variables are for the scripts. */
        int with(Map<String, String> variables) throws Exception;
    }

    private LocalCode() {}

    static int run(Experiment experiment, BooleanSupplier isFinished, Run run) throws Exception {
        if (!experiment.hasScript()) {
            return run.with(Map.of());
        }
        WrittenFiles written = WrittenFiles.of(stateFolder(), Path.of(""));
        try (PinnedCode code = PinnedCode.of(experiment.scriptIn(experiment.scripts()), written)) {
            int exitCode = run.with(code.variables());
            if (isFinished.getAsBoolean()) {
                written.forgetOriginals();
            }
            return exitCode;
        }
    }

    /** Null for none. */
    private static Path stateFolder() {
        String named = System.getenv("LACONIC_STATE");
        return named == null ? WorkerFolders.ofUser().root().getParent() : named.isEmpty() ? null : Path.of(named);
    }
}
