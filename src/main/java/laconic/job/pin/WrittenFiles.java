package laconic.job.pin;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import laconic.experiment.Experiment;
import laconic.process.Pin;
import org.slf4j.LoggerFactory;

/**
 * The Python and settings files of a project that its scripts have written, such as {@code out/args.yaml}. Each has a note in the state
 * folder, from {@code laconic/_pinned/writes.py}. Every method reads the notes anew, and takes a damaged note for none.
 */
public final class WrittenFiles {

    /** Knows no file, and lets no script note one. */
    public static final WrittenFiles NONE = new WrittenFiles(null, Path.of(""));

    private static final String NOTE = ".note";
    private static final String ORIGINAL = ".original";

    /** In place of a stamp, until the script has closed the file. */
    private static final String OPEN = "open";

    /** A stamp has a file's size, and a checksum of so many of its first bytes. */
    private static final int STAMPED_BYTES = 1 << 20;

    /** A script that has died with an open file has written that file within this time. A later change is the user's. */
    private static final Duration WRITING = Duration.ofSeconds(2);

    /** @param replaces whether the file was pinned when the script wrote it */
    private record Note(Path path, boolean replaces, String stamp, Path file) {

        Path original() {
            return path.resolveSibling(path.getFileName().toString().replace(NOTE, ORIGINAL));
        }
    }

    /** Null if nothing lasts. */
    private final Path notes;

    private final Path project;

    private WrittenFiles(Path notes, Path project) {
        this.notes = notes;
        this.project = project;
    }

    /** @param stateFolder null for none */
    public static WrittenFiles of(Path stateFolder, Path projectFolder) {
        Path project = Pin.real(projectFolder);
        return new WrittenFiles(
                stateFolder == null
                        ? null
                        : stateFolder.toAbsolutePath().resolve("written").resolve(Experiment.hash(project.toString())),
                project);
    }

    /** All files that a script has written, and that the user has not edited since. The names are relative, with slashes. */
    public Set<String> names() {
        return namesOf(current());
    }

    /** Those of {@link #names} that have replaced no pinned file. They are outputs, and must not travel. */
    public Set<String> created() {
        return namesOf(current().filter(note -> !note.replaces));
    }

    /** For a finished run. The next run takes an overwritten file as it is on the disk. That file stays in {@link #names}. */
    public void forgetOriginals() {
        all().forEach(note -> note.original().toFile().delete());
    }

    /** The files of {@link #created}, and those beside a script outside the project's folder. */
    List<Path> outputs() {
        return current().filter(note -> !note.replaces).map(Note::file).toList();
    }

    Optional<Path> folder() {
        return Optional.ofNullable(notes);
    }

    /** What the overwritten files have had before. */
    Map<Path, Path> originals() {
        return current()
                .filter(note -> note.replaces && Files.isRegularFile(note.original()))
                .collect(Collectors.toMap(Note::file, Note::original, (first, second) -> first));
    }

    /** Deletes the notes of files that the user has edited or deleted. */
    void forgetEdited() {
        all().stream().filter(note -> !isCurrent(note)).forEach(note -> {
            note.original().toFile().delete();
            note.path.toFile().delete();
        });
    }

    private Set<String> namesOf(Stream<Note> some) {
        return some.map(Note::file)
                .filter(file -> file.startsWith(project))
                .map(file -> project.relativize(file).toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<Note> current() {
        return all().stream().filter(WrittenFiles::isCurrent);
    }

    private List<Note> all() {
        if (notes == null || !Files.isDirectory(notes)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(notes)) {
            return files.filter(file -> file.toString().endsWith(NOTE))
                    .flatMap(file -> read(file).stream())
                    .toList();
        } catch (IOException e) {
            LoggerFactory.getLogger(WrittenFiles.class).debug("{} cannot be read: {}", notes, e.toString());
            return List.of();
        }
    }

    private static Optional<Note> read(Path file) {
        try {
            String[] lines = Files.readString(file).split("\n", 3);
            return lines.length < 3
                    ? Optional.empty()
                    : Optional.of(new Note(file, lines[0].equals("replaced"), lines[1], Path.of(lines[2])));
        } catch (IOException | InvalidPathException damaged) {
            return Optional.empty();
        }
    }

    private static boolean isCurrent(Note note) {
        try {
            Path file = note.file;
            if (!Files.isRegularFile(file)) {
                return false;
            }
            if (!note.stamp.equals(OPEN)) {
                return note.stamp.equals(stampOf(file));
            }
            return !note.replaces || changed(file).isBefore(changed(note.path).plus(WRITING));
        } catch (IOException e) {
            return false;
        }
    }

    private static Instant changed(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toInstant();
    }

    private static String stampOf(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            CRC32 checksum = new CRC32();
            checksum.update(content.readNBytes(STAMPED_BYTES));
            return Files.size(file) + " " + checksum.getValue();
        }
    }
}
