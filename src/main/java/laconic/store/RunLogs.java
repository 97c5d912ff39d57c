package laconic.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.coding.DecodeException;

/**
 * The runs that a server keeps, each as a {@link RunLog}.
 *
 * @param directory of theirs
 */
public record RunLogs(Path directory) {

    /** What stays of a run that has ended. */
    public record Ended(String experiment, List<RunLog.LogRecord> told, StoredModels models) {}

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}");
    private static final Object BEGINNING = new Object();

    /** Makes the directory where it is missing, and sees that it can be written. */
    public void prepare() throws IOException {
        if (directory.toAbsolutePath().getParent() != null) {
            Files.createDirectories(directory.toAbsolutePath().getParent());
        }
        OwnedDirectory.make(directory);
        if (!Files.isWritable(directory)) {
            throw new AccessDeniedException(directory.toString());
        }
    }

    /** The runs that are kept with the times of their beginning, the oldest first. */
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
     * Begins the log of a new run, and removes the oldest where there are more than {@code runsMax} then. One run after the other:
     * the directory of one that is being made looks like what is left of one that was cut off.
     */
    public RunLog begin(RunHead head, int runsMax) throws IOException {
        synchronized (BEGINNING) {
            forgetOldest(runsMax - 1);
            return RunLog.create(directory, head);
        }
    }

    /** Removes all but the newest runs, and what was left where making or removing one was cut off; none that a process has open. */
    void forgetOldest(int runsMax) throws IOException {
        List<Path> runs = runs();
        List<Path> forgotten = new ArrayList<>(directories(path -> !Files.exists(path.resolve(RunHead.RUN))));
        forgotten.addAll(runs.subList(0, Math.max(0, runs.size() - runsMax)));
        for (Path old : forgotten) {
            try (OwnedDirectory own = OwnedDirectory.open(old)) {
                new StoredModels(old).retain(round -> false);
                own.delete(RunLog.FILES);
            } catch (CheckpointException inUse) {
                // It goes on.
            }
        }
    }

    /**
     * Reads a run that has ended, which somebody else may read or open meanwhile.
     *
     * @throws CheckpointException if there is none, it has not ended, or a file is damaged
     */
    public Ended ended(long session) throws IOException {
        Path path = existing(session);
        List<RunLog.LogRecord> told = RunRecords.reported(path.resolve(RunRecords.REPORTS));
        int end = told.stream().map(RunLog.LogRecord::done).toList().indexOf(RunLog.END);
        if (end < 0) {
            throw new CheckpointException(path + " has not the end of its run");
        }
        try {
            return new Ended(RunHead.read(path).experiment(), told.subList(0, end + 1), new StoredModels(path));
        } catch (DecodeException e) {
            throw new CheckpointException(path + ": " + e.getMessage());
        }
    }

    /** The directory of a run that is kept. */
    Path existing(long session) throws CheckpointException {
        Path path = directory.resolve(name(session));
        if (!Files.exists(path.resolve(RunHead.RUN))) {
            throw new CheckpointException(
                    "there is no run " + name(session) + " in " + directory + ": it has ended, or is another server's");
        }
        return path;
    }

    /** The name of a run's directory. */
    static String name(long session) {
        return HexFormat.of().toHexDigits(session);
    }
}
