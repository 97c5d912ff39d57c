package laconic.job.mirror;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import laconic.job.training.RunFolder;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/**
 * This machine's list of the files that the script has saved under {@code run.writes_files}, and its copies of other machines' files. The
 * script with that duty writes the list, and puts the copies in place: see {@code _loop/saved_files.py}.
 *
 * <p>The list is a stored format. Its first line begins with its version. Each further line has a file's key, size, time and path, and a
 * text for the script, between tabs. Only the writer's own list has paths. A copy has its key as its name, and the original's time.
 */
public record FileCopies(Path folder) {
    private static final String LIST = "list";
    private static final String STANDBY = "standby";

    record Listed(String key, long size, long millis, String path, String rest) {
        static Optional<Listed> parse(String line) {
            String[] fields = line.split("\t", 5);
            return line.matches("[0-9a-f]{32}(\t\\d{1,18}){2}\t[^\t]*\t.*")
                    ? Optional.of(new Listed(
                            fields[0], Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3], fields[4]))
                    : Optional.empty();
        }

        String lineWithoutPath() {
            return String.join("\t", key, Long.toString(size), Long.toString(millis), "", rest);
        }

        boolean isIn(Path file) {
            return file.toFile().lastModified() == millis && file.toFile().length() == size;
        }
    }

    private String text() throws IOException {
        try {
            return new String(Files.readAllBytes(folder.resolve(LIST)), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private static List<Listed> entries(String list) {
        return list.lines().skip(1).flatMap(line -> Listed.parse(line).stream()).toList();
    }

    private static long version(String list) {
        String first = list.split("\\s", 2)[0];
        return first.matches("\\d{1,18}") ? Long.parseLong(first) : 0;
    }

    private static String withoutPaths(String list) {
        return list.lines().findFirst().orElse("")
                + entries(list).stream()
                        .map(each -> "\n" + each.lineWithoutPath())
                        .collect(Collectors.joining());
    }

    /** The list for other machines; empty for none. */
    String list() throws IOException {
        return withoutPaths(text());
    }

    /** Takes another machine's list, if that is newer. Returns whether it was. */
    synchronized boolean adopt(String list) throws IOException {
        boolean isNewer = version(list) > version(text());
        if (isNewer) {
            Files.move(
                    Files.writeString(folder.resolve(LIST + ".tmp"), withoutPaths(list)),
                    folder.resolve(LIST),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        return isNewer;
    }

    /** The other machines' files of which this machine has no copy, or an older one. */
    List<Listed> lacking() throws IOException {
        return entries(text()).stream()
                .filter(each -> each.path.isEmpty() && !each.isIn(folder.resolve(each.key)))
                .toList();
    }

    /** Where this machine has the listed version of a file. */
    Optional<Path> find(String key, long millis) throws IOException {
        return entries(text()).stream()
                .filter(each -> each.key.equals(key) && each.millis == millis)
                .flatMap(each -> source(each).stream())
                .findFirst();
    }

    private Optional<Path> source(Listed entry) {
        return Optional.of(entry.path.isEmpty() ? folder.resolve(entry.key) : Path.of(entry.path))
                .filter(entry::isIn);
    }

    /** Moves a folder's files over older copies. Once none is lacking, deletes the copies that the list no longer has. */
    synchronized void take(Path arrived) throws IOException {
        for (Listed each : lacking()) {
            Path file = arrived.resolve(each.key);
            Path copy = folder.resolve(each.key);
            if (each.isIn(file) || file.toFile().lastModified() > copy.toFile().lastModified()) {
                Files.move(file, copy, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        List<String> listed = entries(text()).stream().map(Listed::key).toList();
        for (String name :
                !listed.isEmpty() && lacking().isEmpty() ? folder.toFile().list() : new String[0]) {
            if (name.matches("[0-9a-f]{32}") && !listed.contains(name)) {
                Files.deleteIfExists(folder.resolve(name));
            }
        }
    }

    /** Adds the list and its files to a backup. */
    public void addTo(Parcel parcel, String prefix) throws IOException {
        String list = text();
        if (!entries(list).isEmpty()) {
            parcel.add(prefix + LIST, withoutPaths(list).getBytes(StandardCharsets.UTF_8));
        }
        entries(list).forEach(each -> source(each).ifPresent(file -> parcel.add(prefix + each.key, file, each.millis)));
    }

    /** Takes the list and the files of a backup's folder, as far as they are newer. */
    public void takeFrom(Path backup) throws IOException {
        String list = new FileCopies(backup).text();
        if (!list.isEmpty()) {
            Files.createDirectories(folder);
            adopt(list);
            take(backup);
        }
    }

    /** The scripts take part only while the folder exists. */
    public void prepare() throws IOException {
        RunFolder.makePrivate(folder);
        Files.deleteIfExists(folder.resolve(STANDBY));
    }

    synchronized void discard() throws IOException {
        TemporaryFolder.remove(folder);
    }

    /** Tells the scripts that copies arrive here. On a full disk none arrive, and the scripts do not wait. */
    void markStandby() {
        try {
            Files.writeString(folder.resolve(STANDBY), "");
        } catch (IOException e) {
            return;
        }
    }
}
