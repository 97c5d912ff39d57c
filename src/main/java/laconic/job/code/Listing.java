package laconic.job.code;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Puts names and sizes of files into short texts. */
final class Listing {

    /** Beyond so many files with one reason, the list has a sum for each folder. */
    private static final int MAX_LINES = 40;

    private static final int MAX_NAMES = 8;

    private Listing() {}

    static String size(long bytes) {
        if (bytes < 1000) {
            return bytes + " B";
        }
        String text = bytes < 999_950
                ? String.format(Locale.ROOT, "%.1f kB", bytes / 1e3)
                : bytes < 999_950_000
                        ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
                        : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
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

    /** One line for each file, or for each folder of many files, with the reason for which it travels. */
    static List<String> lines(Project project) {
        List<String> lines = new ArrayList<>();
        project.files().stream()
                .collect(Collectors.groupingBy(CodeFile::reason, TreeMap::new, Collectors.toList()))
                .forEach((reason, files) ->
                        groups(files).forEach((name, group) -> lines.add(line(name, group, reason))));
        return lines;
    }

    /** Cuts the names to as many parts as give a short list. */
    private static Map<String, List<CodeFile>> groups(List<CodeFile> files) {
        int depth = files.stream()
                .mapToInt(file -> FileNames.folders(file.name()).size())
                .max()
                .orElse(0);
        Map<String, List<CodeFile>> groups = groups(files, depth + 1);
        while (groups.size() > MAX_LINES && depth > 0) {
            groups = groups(files, depth--);
        }
        return groups;
    }

    private static Map<String, List<CodeFile>> groups(List<CodeFile> files, int parts) {
        Map<String, List<CodeFile>> groups = new TreeMap<>();
        for (CodeFile file : files) {
            List<String> folders = FileNames.folders(file.name());
            String name = folders.size() < parts ? file.name() : folders.get(parts - 1) + "/";
            groups.computeIfAbsent(name, any -> new ArrayList<>()).add(file);
        }
        return groups;
    }

    private static String line(String name, List<CodeFile> files, Reason reason) {
        String remark = name.endsWith("/")
                ? " (" + files.size() + (files.size() == 1 ? " file)" : " files)")
                : files.getFirst().isExecutable() ? " (executable)" : "";
        return "%9s  %-32s  %s"
                .formatted(size(new Project(files).bytes()), FileNames.printable(name) + remark, reason.words());
    }
}
