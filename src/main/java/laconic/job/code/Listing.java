package laconic.job.code;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Puts names and sizes of files into short texts. */
final class Listing {

    /** The files in one folder at the project's top, with those of its subfolders. */
    record Folder(String name, int files, long bytes) {

        Folder plus(Folder other) {
            return new Folder(name, files + other.files, bytes + other.bytes);
        }

        String text() {
            return name + " (" + amount(files, bytes) + ")";
        }
    }

    private static final int MAX_LINES = 40;
    private static final int MAX_NAMES = 8;
    private static final String TOP = "./";

    private Listing() {}

    static String size(long bytes) {
        if (bytes < 1000) {
            return bytes + " B";
        }
        String text = bytes < 999_950
                ? String.format(Locale.ROOT, "%.1f kB", bytes / 1e3)
                : String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
        return text.replace(".0 ", " ");
    }

    static String amount(int files, long bytes) {
        return files + (files == 1 ? " file, " : " files, ") + size(bytes);
    }

    /** The first few names, and the number of the others. */
    static String names(Collection<String> names) {
        String first = names.stream().limit(MAX_NAMES).map(FileNames::printable).collect(Collectors.joining(", "));
        return names.size() > MAX_NAMES ? first + " and " + (names.size() - MAX_NAMES) + " more" : first;
    }

    /** Every file of a small project. Of a larger one, the files at its top if they are few, and a sum for each folder. */
    static List<String> summary(Project project) {
        if (project.files().size() <= MAX_LINES) {
            return project.lines();
        }
        List<CodeFile> top = project.files().stream()
                .filter(file -> !file.name().contains("/"))
                .toList();
        boolean isTopListed = top.size() <= MAX_LINES;
        List<String> lines = new ArrayList<>(isTopListed ? new Project(top).lines() : List.of());
        for (Folder folder : folders(
                project.files().stream().collect(Collectors.toMap(CodeFile::name, file -> (long) file.size())))) {
            if (!isTopListed || !folder.name().equals(TOP)) {
                String count = folder.files() == 1 ? "1 file" : folder.files() + " files";
                lines.add(String.format("%9s  %s (%s)", size(folder.bytes()), folder.name(), count));
            }
        }
        return lines;
    }

    static String largestFolders(Map<String, Long> sizes, Comparator<Folder> order) {
        return folders(sizes).stream()
                .sorted(order.reversed())
                .limit(3)
                .map(Folder::text)
                .collect(Collectors.joining(", "));
    }

    private static Collection<Folder> folders(Map<String, Long> sizes) {
        Map<String, Folder> folders = new TreeMap<>();
        sizes.forEach((name, size) -> {
            String folder = name.contains("/") ? name.substring(0, name.indexOf('/') + 1) : TOP;
            folders.merge(folder, new Folder(folder, 1, size), Folder::plus);
        });
        return folders.values();
    }
}
