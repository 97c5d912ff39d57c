package laconic.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;

/** Manages a server's state directory, which has one {@link RunLog} per run: lists, creates and prunes them. */
public record RunLogs(Path directory) {

    /** What stays of a run that has ended. */
    public record Ended(String experiment, Path reports, StoredModels models) {

        /** The caller reads them up to the {@link RunLog#END}, and closes them. */
        public ReportHistory history() throws IOException {
            return new ReportHistory(reports, List.of());
        }
    }

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}");
    private static final Object BEGINNING = new Object();

    /** Creates the directory if it is missing, and checks that it is writable. */
    public void prepare() throws IOException {
        if (directory.toAbsolutePath().getParent() != null) {
            Files.createDirectories(directory.toAbsolutePath().getParent());
        }
        OwnedDirectory.make(directory);
        if (!Files.isWritable(directory)) {
            throw new AccessDeniedException(directory.toString());
        }
    }

    /** The stored runs with their start times, the oldest first. */
    public Map<Long, Instant> sessions() throws IOException {
        Map<Long, Instant> sessions = new LinkedHashMap<>();
        for (Path path : runs()) {
            sessions.put(
                    HexFormat.fromHexDigitsToLong(path.getFileName().toString()),
                    Files.getLastModifiedTime(path.resolve(RunHead.RUN)).toInstant());
        }
        return sessions;
    }

    private List<Path> runs() throws IOException {
        return directories(path -> Files.exists(path.resolve(RunHead.RUN)));
    }

    private List<Path> directories(Predicate<Path> which) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(
                            path -> NAME.matcher(path.getFileName().toString()).matches() && which.test(path))
                    .sorted(Comparator.comparing(
                            path -> path.resolve(RunHead.RUN).toFile().lastModified()))
                    .toList();
        }
    }

    /**
     * Begins a new run's log, and removes the oldest runs beyond {@code runsMax}. Runs are created one at a time, because a directory under
     * construction looks like the remains of an interrupted one.
     */
    public RunLog begin(RunHead head, int runsMax) throws IOException {
        synchronized (BEGINNING) {
            deleteOldest(runsMax - 1);
            return RunLog.create(directory, head);
        }
    }

    /** Removes all but the newest runs, and the remains of interrupted creations or removals. Skips unfinished runs. */
    void deleteOldest(int runsMax) throws IOException {
        List<Path> runs = runs();
        List<Path> forgotten = new ArrayList<>(directories(path -> !Files.exists(path.resolve(RunHead.RUN))));
        forgotten.addAll(runs.subList(0, Math.max(0, runs.size() - runsMax)));
        forgotten.removeIf(old -> runs.contains(old) && Files.exists(old.resolve(RunRecords.LOG)));
        for (Path old : forgotten) {
            Optional<LockFile> lock = LockFile.ifFree(old);
            if (lock.isPresent()) { // Else the run is still active.
                try (OwnedDirectory own = new OwnedDirectory(old, lock.get())) {
                    new StoredModels(old).retain(round -> false);
                    own.delete(RunLog.FILES);
                }
            }
        }
    }

    /**
     * Reads a finished run. Others may read or open it at the same time.
     *
     * @throws CheckpointException if there is none, it has not ended, or a file is damaged
     */
    public Ended ended(long session) throws IOException {
        Path path = existing(session);
        Path reports = path.resolve(RunRecords.REPORTS);
        try (ReportHistory history = new ReportHistory(reports, List.of())) {
            RunLog.LogRecord one = history.next();
            while (one != null && one.done() != RunLog.END) {
                one = history.next();
            }
            if (one == null) {
                throw new CheckpointException(path + " has not the end of its run");
            }
        }
        try {
            return new Ended(RunHead.read(path).experiment(), reports, new StoredModels(path));
        } catch (DecodeException e) {
            throw new CheckpointException(path + ": " + e.getMessage());
        }
    }

    Path existing(long session) throws CheckpointException {
        Path path = directory.resolve(name(session));
        if (!Files.exists(path.resolve(RunHead.RUN))) {
            throw new CheckpointException(
                    "there is no run " + name(session) + " in " + directory + ": it has ended, or is another server's");
        }
        return path;
    }

    static String name(long session) {
        return HexFormat.of().toHexDigits(session);
    }

    public boolean hasFolder(long session) {
        return Files.isDirectory(directory.resolve(name(session)));
    }

    /** @throws CheckpointException if the run's head or term is damaged or missing */
    public RunHead head(long session) throws IOException {
        Path path = directory.resolve(name(session));
        try {
            RunHead.term(path);
            return RunHead.read(path);
        } catch (NoSuchFileException e) {
            throw new CheckpointException(e.getFile() + " is missing");
        } catch (DecodeException e) {
            throw new CheckpointException(path + ": " + e.getMessage());
        }
    }

    /** Whether a server would refuse this run's log or reports. */
    public boolean isDamaged(long session) throws IOException {
        Path path = existing(session);
        return RunRecords.isDamaged(path.resolve(RunRecords.LOG))
                || RunRecords.isDamaged(path.resolve(RunRecords.REPORTS));
    }

    /** Takes a run's log and reports from another directory, and names those that were damaged. The head and the term stay. */
    public void replaceBy(RunLogs other, long session) throws IOException {
        for (String name : List.of(RunRecords.REPORTS, RunRecords.LOG)) {
            Path file = existing(session).resolve(name);
            if (RunRecords.isDamaged(file)) {
                DamagedFiles.name(file);
            }
            Files.move(other.existing(session).resolve(name), file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Whether a server could continue this run. Call it when no server has the run open. */
    public boolean hasState(long session) {
        return Files.exists(directory.resolve(name(session)).resolve(RunRecords.LOG));
    }

    /** Whether this run has ended, and has kept its last state. */
    public boolean hasLast(long session) {
        return Files.exists(directory.resolve(name(session)).resolve(RunRecords.LAST));
    }

    /** Moves that state into a folder, for {@link RunLog#adopt}. */
    public void moveLast(long session, Path folder) throws IOException {
        OwnedDirectory.make(folder);
        for (String name : List.of(RunHead.TERM, RunRecords.LAST)) {
            Files.move(existing(session).resolve(name), folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    void deleteOldLast() throws IOException {
        List<Path> ended = WorkerFolders.newestFirst(directory, RunRecords.LAST);
        for (Path old : ended.stream().skip(WorkerFolders.ENDED_MAX).toList()) {
            Files.deleteIfExists(old.resolve(RunRecords.LAST));
        }
    }
}
