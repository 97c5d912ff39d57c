package laconic.job.training;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;
import laconic.compat.StoredText;
import laconic.experiment.BadInputException;
import laconic.process.Script;
import laconic.report.directory.RunDirectory;
import laconic.store.FolderProbe;
import laconic.store.RunRecord;
import laconic.store.TemporaryFolder;

/** Creates and manages one run's output directory. It is created before any work, so that an unwritable path fails at once. */
public record RunFolder(Path path, boolean made, boolean fresh) {
    /** The default parent of run directories. */
    public static final Path RUNS = Path.of("runs");

    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    /**
     * Uses the directory that the user named, which must be empty or missing.
     *
     * @throws BadInputException if it is not empty or not writable
     */
    public static RunFolder at(Path path) {
        boolean exists = Files.exists(path);
        try {
            if (exists && !Files.isDirectory(path)) {
                throw new BadInputException("--out " + path + " is a file; a new or empty directory is needed");
            }
            if (exists && hasEntries(path)) {
                throw new BadInputException("--out " + path
                        + " is not empty; a new or empty directory is needed, because runs are never overwritten");
            }
            Files.createDirectories(path);
            Files.delete(Files.createTempFile(path, ".laconic-", ".tmp"));
            return new RunFolder(path, !exists, true);
        } catch (IOException e) {
            throw new BadInputException(
                    "the run directory " + path + " cannot be written to (" + e + "); a writable one is needed", e);
        }
    }

    private static boolean hasEntries(Path folder) throws IOException {
        try (Stream<Path> inside = Files.list(folder)) {
            return inside.anyMatch(each -> !each.getFileName().toString().startsWith(FolderProbe.PREFIX));
        }
    }

    public static RunFolder existing(Path path) {
        return new RunFolder(path, false, false);
    }

    /**
     * The directory of an interrupted run, or of a finished run that retained its state.
     *
     * @param longer whether the run is being extended
     * @throws BadInputException if it has no such run
     */
    public static RunFolder interrupted(Path path, boolean longer) {
        if (!Files.isRegularFile(path.resolve(RunDirectory.EXPERIMENT))) {
            throw new BadInputException(path + " is not a run directory: it has no experiment.conf");
        }
        RunFolder folder = existing(path);
        String reason = Files.isDirectory(folder.checkpoint()) ? "" : folder.stopReason();
        if (folder.hasEnded() && Files.isDirectory(folder.file(Script.STATES)) && folder.hasScriptEnded(reason)) {
            return folder;
        }
        if (StoredText.cause(reason).isByLeaving()) {
            throw new BadInputException(path
                    + " has no checkpoint: its scripts have ended; a run on several machines goes on with laconic join --continue"
                    + " or laconic runs --continue, and a new run can load the model");
        }
        if (folder.hasEnded() && !longer) {
            throw new BadInputException(
                    path + " has no checkpoint: its run has ended; --set stop.rounds=… gives it more");
        }
        if (!Files.isDirectory(folder.state())) {
            throw new BadInputException(path + " has no checkpoint: its run has ended, or was not one of laconic run"
                    + (longer
                            ? "; only what laconic run has kept (keep.state) goes on after its end, while problem.start = "
                                    + path.resolve("model.npz") + " begins a new run with its model"
                            : ""));
        }
        return folder;
    }

    /** Whether a longer or corrected script can take the run further, without a change of its experiment. */
    private boolean hasScriptEnded(String reason) {
        return StoredText.cause(reason).isByLeaving() || inSummary("outcome").equals("diverged");
    }

    /** The stop reason in the run's summary; empty if there is none. */
    String stopReason() {
        return inSummary("stop_reason");
    }

    private String inSummary(String field) {
        try {
            Path summary = file("summary.json");
            return Files.exists(summary)
                    ? new ObjectMapper().readTree(summary.toFile()).path(field).asText()
                    : "";
        } catch (IOException e) {
            throw new BadInputException(path + " has a summary.json that cannot be read: " + e.getMessage(), e);
        }
    }

    /** The folder of a finished run's retained state. */
    private Path end() {
        return path.resolve("end");
    }

    /** Whether the run has ended and retained its state. */
    boolean hasEnded() {
        return Files.isDirectory(end()) && !Files.isDirectory(checkpoint());
    }

    /** The folder of the state to resume from. */
    Path state() {
        return hasEnded() ? end() : checkpoint();
    }

    /** Retains the checkpoint as the run's final state. */
    void retainFinalState() throws IOException {
        Files.move(checkpoint(), end(), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Makes a finished run's state the checkpoint again. */
    public void reopen() throws IOException {
        if (hasEnded()) {
            Files.move(end(), checkpoint(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Deletes the states of training loops, which only resuming needs. */
    void deleteLoopStates() throws IOException {
        if (!Files.isDirectory(state()) && Files.isDirectory(file(Script.STATES))) {
            TemporaryFolder.remove(file(Script.STATES));
        }
    }

    /** Moves loop states that release 467f363 left in the run directory into their private folder. */
    void migrateLoopStates() throws IOException {
        try (DirectoryStream<Path> saved = Files.newDirectoryStream(path, "worker-*.state*")) {
            for (Path each : saved) {
                Path states = makePrivate(file(Script.STATES));
                Files.move(each, states.resolve(each.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Makes a folder that only its owner may read, unless it is there. */
    public static Path makePrivate(Path folder) throws IOException {
        return Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    public RunRecord record() {
        return new RunRecord(checkpoint());
    }

    /** Whether the directory has an unfinished run of {@code laconic join}. */
    public boolean isOfJoin() {
        return !record().command().members().isEmpty();
    }

    public Path checkpoint() {
        return path.resolve("checkpoint");
    }

    /** A new directory {@code runs/NAME-TIMESTAMP}. */
    public static RunFolder named(String name, Clock clock) {
        return named(RUNS, name, clock);
    }

    public static RunFolder named(Path runs, String name, Clock clock) {
        String stem = name + "-" + stamp(clock);
        Path path = runs.resolve(stem);
        for (int k = 2; Files.exists(path); k++) {
            path = runs.resolve(stem + "-" + k);
        }
        return at(path);
    }

    public static String stamp(Clock clock) {
        return STAMP.format(clock.instant().atZone(ZoneOffset.UTC));
    }

    Path scriptOutput() {
        return path.resolve(RunDirectory.SCRIPT_OUTPUT);
    }

    public Path file(String name) {
        return path.resolve(name);
    }

    /** The parent directory, which caches optima. */
    public Path parent() {
        return path.toAbsolutePath().getParent();
    }

    /** Deletes a directory that was created for a run that never began, if it contains only a script's output. */
    public void abandon() {
        try {
            if (fresh) {
                Files.deleteIfExists(scriptOutput());
            }
            if (made) {
                Files.delete(path);
            }
        } catch (IOException e) {
            // The directory is not empty or is gone: both are fine.
        }
    }

    /** Like {@link #abandon}, but also deletes the files that a recorder began for a refused run. */
    public void abandonRecorded() {
        try (Stream<Path> inside = Files.list(path)) {
            for (Path each : fresh ? inside.filter(Files::isRegularFile).toList() : List.<Path>of()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            // The directory has other files, and stays.
        }
        abandon();
    }
}
