package laconic.job.code;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import laconic.job.code.FolderScan.Entry;

/** Finds the entries of a project that a word with stars may mean, such as {@code configs/*.yaml}. */
final class Glob {

    private Glob() {}

    /** Any text may be given. Only what the search has found can match. */
    static List<Entry> matches(FolderScan scan, String folder, String word) {
        int slash = word.lastIndexOf('/', word.indexOf('*'));
        return scan.find(folder, word.substring(0, slash + 1))
                .filter(Entry::isFolder)
                .map(start -> below(scan, start.name(), word.substring(slash + 1)))
                .orElse(List.of());
    }

    private static List<Entry> below(FolderScan scan, String folder, String glob) {
        try {
            PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + glob.replace("**/", "**"));
            int start = FolderScan.join(folder, "").length();
            String end = glob.replaceFirst(".*[*?\\]}]", "");
            return scan.below(folder).stream()
                    .filter(entry -> entry.name().endsWith(end) && entry.bar().orElse(null) != Omission.NAME)
                    .filter(entry -> matcher.matches(Path.of(entry.name().substring(start))))
                    .toList();
        } catch (IllegalArgumentException noGlob) {
            return List.of();
        }
    }
}
