package laconic.app;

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
import laconic.experiment.BadInputException;
import laconic.node.Report;
import laconic.process.Script;
import laconic.report.directory.RunDirectory;
import laconic.store.TemporaryFolder;

/** The directory of one run, made before any work so that a place that cannot be written to is found at once. */
record RunFolder(Path path, boolean made, boolean fresh) {
    /** Where run directories are made that nobody has named. */
    static final Path RUNS = Path.of("runs");

    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    /**
     * The directory that the user asked for, which must be empty or not exist.
     *
     * @throws BadInputException if it holds something or cannot be written to
     */
    static RunFolder at(Path path) {
        boolean exists = Files.exists(path);
        try {
            if (exists && !Files.isDirectory(path)) {
                throw new BadInputException("--out " + path + " is a file; a new or empty directory is needed");
            }
            if (exists) {
                try (Stream<Path> inside = Files.list(path)) {
                    if (inside.findAny().isPresent()) {
                        throw new BadInputException("--out " + path
                                + " is not empty; a new or empty directory is needed, because runs are never"
                                + " overwritten");
                    }
                }
            }
            Files.createDirectories(path);
            Files.delete(Files.createTempFile(path, ".laconic-", ".tmp"));
            return new RunFolder(path, !exists, true);
        } catch (IOException e) {
            throw new BadInputException(
                    "the run directory " + path + " cannot be written to (" + e + "); a writable one is needed", e);
        }
    }

    /** A directory that is there and goes on being written to. */
    static RunFolder existing(Path path) {
        return new RunFolder(path, false, false);
    }

    /**
     * The directory of a run that was interrupted, or has ended and kept its state.
     *
     * @param longer whether it is to end later than it was
     * @throws BadInputException if it holds none
     */
    static RunFolder interrupted(Path path, boolean longer) {
        if (!Files.isRegularFile(path.resolve("experiment.conf"))) {
            throw new BadInputException(path + " is not a run directory: it has no experiment.conf");
        }
        RunFolder folder = new RunFolder(path, false, false);
        String reason = Files.isDirectory(folder.checkpoint()) ? "" : folder.stopReason();
        if (reason.contains(Report.Finished.LEFT)) {
            throw new BadInputException(
                    path + " cannot go on: " + reason + "; for more epochs start a new run, which can load its model");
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

    /** Why the run has ended, as its summary says it; empty where it has none. */
    String stopReason() {
        try {
            Path summary = file("summary.json");
            return Files.exists(summary)
                    ? new ObjectMapper()
                            .readTree(summary.toFile())
                            .path("stop_reason")
                            .asText()
                    : "";
        } catch (IOException e) {
            throw new BadInputException(path + " has a summary.json that cannot be read: " + e.getMessage(), e);
        }
    }

    /** Where the state of the run's end stays. */
    private Path end() {
        return path.resolve("end");
    }

    /** Whether the run has ended, and its state is there. */
    boolean hasEnded() {
        return Files.isDirectory(end()) && !Files.isDirectory(checkpoint());
    }

    /** Where the state is that the run can go on from. */
    Path state() {
        return hasEnded() ? end() : checkpoint();
    }

    /** The run has ended, and its state stays. */
    void keepEnd() throws IOException {
        Files.move(checkpoint(), end(), StandardCopyOption.ATOMIC_MOVE);
    }

    /** A run that has ended goes on. */
    void reopen() throws IOException {
        if (hasEnded()) {
            Files.move(end(), checkpoint(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** What training loops have saved is for going on only. */
    void forgetLoops() throws IOException {
        if (!Files.isDirectory(state()) && Files.isDirectory(file(Script.STATES))) {
            TemporaryFolder.remove(file(Script.STATES));
        }
    }

    /** Moves the states that release 467f363 has left in the run directory itself into their private folder. */
    void gatherLoops() throws IOException {
        try (DirectoryStream<Path> saved = Files.newDirectoryStream(path, "worker-*.state*")) {
            for (Path each : saved) {
                Files.move(
                        each,
                        makePrivate(file(Script.STATES)).resolve(each.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Makes a folder that only its owner may read, unless it is there. */
    static Path makePrivate(Path folder) throws IOException {
        return Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Where the run's state is kept until it has ended. */
    Path checkpoint() {
        return path.resolve("checkpoint");
    }

    /** A new directory {@code runs/NAME-TIMESTAMP}. */
    static RunFolder named(String name, Clock clock) {
        String stem = name + "-" + STAMP.format(clock.instant().atZone(ZoneOffset.UTC));
        Path path = RUNS.resolve(stem);
        for (int k = 2; Files.exists(path); k++) {
            path = RUNS.resolve(stem + "-" + k);
        }
        return at(path);
    }

    /** Where everything goes that a script prints. */
    Path scriptOutput() {
        return path.resolve(RunDirectory.SCRIPT_OUTPUT);
    }

    Path file(String name) {
        return path.resolve(name);
    }

    /** The directory that it lies in, where optima are kept. */
    Path parent() {
        return path.toAbsolutePath().getParent();
    }

    /** Takes the directory back where it was made for what never began, and holds nothing but a script's output. */
    void abandon() {
        try {
            if (fresh) {
                Files.deleteIfExists(scriptOutput());
            }
            if (made) {
                Files.delete(path);
            }
        } catch (IOException e) {
            // It holds something or is gone: both are fine.
        }
    }

    /** Likewise, with the files that a recorder has begun for a run that was refused. */
    void abandonRecorded() {
        try (Stream<Path> inside = Files.list(path)) {
            for (Path each : fresh ? inside.filter(Files::isRegularFile).toList() : List.<Path>of()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            // It holds something else, and stays.
        }
        abandon();
    }
}
