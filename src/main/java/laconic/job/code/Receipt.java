package laconic.job.code;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The hidden record of a folder's last reception, with one line for each file. While a reception writes, the record has both versions of a
 * file, so that neither counts as a local edit after a crash.
 */
record Receipt(Set<Entry> entries) {

    /** @param isReceived false for a file that this machine had already; a reception never replaces or deletes such a file */
    record Entry(String name, String sha256, boolean isExecutable, boolean isReceived) {

        static Entry of(CodeFile file, boolean isReceived) {
            return new Entry(file.name(), file.sha256(), file.isExecutable(), isReceived);
        }

        String line() {
            return sha256 + (isExecutable ? " x " : " - ") + (isReceived ? "received " : "local ") + name;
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
                boolean isExecutable = parts.group(2).equals("x");
                boolean isReceived = parts.group(3).equals("received");
                entries.add(new Entry(parts.group(4), parts.group(1), isExecutable, isReceived));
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
        files.forEach(file -> both.add(Entry.of(file, true)));
        return new Receipt(both);
    }

    /** The record of a folder that has exactly this project now. */
    Receipt of(Project project) {
        Set<Entry> own = new LinkedHashSet<>();
        project.files().forEach(file -> own.add(Entry.of(file, hasReceived(file.name(), file.sha256()))));
        return new Receipt(own);
    }

    Set<String> receivedNames() {
        return entries.stream().filter(Entry::isReceived).map(Entry::name).collect(Collectors.toSet());
    }

    boolean hasReceived(String name, String sha256) {
        return entries.contains(new Entry(name, sha256, false, true))
                || entries.contains(new Entry(name, sha256, true, true));
    }

    boolean hasReceived(CodeFile file) {
        return entries.contains(Entry.of(file, true));
    }

    /** What is new, changed or removed in the offer. */
    List<String> changes(Project offered) {
        if (entries.isEmpty()) {
            return List.of();
        }
        Map<String, Entry> earlier = new TreeMap<>();
        entries.forEach(entry -> earlier.putIfAbsent(entry.name(), entry));
        List<String> added = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        for (CodeFile file : offered.files()) {
            Entry entry = earlier.remove(file.name());
            if (entry == null) {
                added.add(file.name());
            } else if (!entry.equals(Entry.of(file, entry.isReceived()))) {
                changed.add(file.name());
            }
        }
        List<String> lines = new ArrayList<>();
        addLine(lines, "new", added);
        addLine(lines, "changed", changed);
        addLine(lines, "removed", List.copyOf(earlier.keySet()));
        return lines;
    }

    private static void addLine(List<String> lines, String label, List<String> names) {
        if (!names.isEmpty()) {
            lines.add(label + ": " + Listing.names(names));
        }
    }
}
