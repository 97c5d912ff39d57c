package laconic.job.code;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The hidden record of a folder's last reception, with one line for each file that has arrived. While a reception writes, the record has both versions of a
 * file, so that neither counts as a local edit after a crash.
 */
record Receipt(Set<Entry> entries) {

    record Entry(String name, String sha256, boolean isExecutable) {

        static Entry of(CodeFile file) {
            return new Entry(file.name(), file.sha256(), file.isExecutable());
        }

        String line() {
            return sha256 + (isExecutable ? " x" : " -") + " received " + name;
        }
    }

    static final String FILE = ".laconic-code";

    private static final Receipt NONE = new Receipt(Set.of());
    private static final Pattern LINE = Pattern.compile("(" + CodeFile.HASH_PATTERN + ") ([x-]) (received|local) (.+)");

    /** A damaged record counts as none. */
    static Receipt read(Path folder) {
        Path file = folder.resolve(FILE);
        try {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                return NONE;
            }
            Set<Entry> entries = new LinkedHashSet<>();
            for (String line : Files.readAllLines(file)) {
                Matcher parts = LINE.matcher(line);
                if (!parts.matches() || FileNames.fault(parts.group(4)).isPresent()) {
                    return NONE;
                }
                if (parts.group(3).equals("received")) { // Release 88ec26c3 has also listed the machine's own files.
                    entries.add(new Entry(
                            parts.group(4), parts.group(1), parts.group(2).equals("x")));
                }
            }
            return new Receipt(entries);
        } catch (IOException unreadable) {
            return NONE;
        }
    }

    /** Atomic. The folder of the {@link Parts} must exist. */
    void write(Path folder) throws IOException {
        Path aside = folder.resolve(Parts.FOLDER).resolve(FILE);
        Files.write(
                aside,
                entries.stream().map(Entry::line).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING);
        try (FileChannel written = FileChannel.open(aside, StandardOpenOption.WRITE)) {
            written.force(false);
        }
        Files.move(aside, folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /** This record, with files that are about to be written. */
    Receipt with(List<CodeFile> files) {
        Set<Entry> both = new LinkedHashSet<>(entries);
        files.forEach(file -> both.add(Entry.of(file)));
        return new Receipt(both);
    }

    /** The record of a folder that has exactly this project now. */
    Receipt of(Project project) {
        return new Receipt(project.files().stream()
                .filter(file -> hasReceived(file.name(), file.sha256()))
                .map(Entry::of)
                .collect(Collectors.toCollection(LinkedHashSet::new)));
    }

    Set<String> receivedNames() {
        return entries.stream().map(Entry::name).collect(Collectors.toSet());
    }

    boolean hasReceived(String name, String sha256) {
        return entries.contains(new Entry(name, sha256, false)) || entries.contains(new Entry(name, sha256, true));
    }

    boolean hasReceived(CodeFile file) {
        return entries.contains(Entry.of(file));
    }
}
