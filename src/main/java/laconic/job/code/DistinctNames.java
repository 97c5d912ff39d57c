package laconic.job.code;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Names of files that can exist together, also on a file system that ignores letter case. */
final class DistinctNames {

    private final Set<String> files = new HashSet<>();
    private final Set<String> folders = new HashSet<>();

    /** False if the name is taken by a file or a folder, or if one of its folders is a file. */
    boolean add(String name) {
        String folded = FileNames.folded(name);
        List<String> above = FileNames.folders(folded);
        if (files.contains(folded) || folders.contains(folded) || above.stream().anyMatch(files::contains)) {
            return false;
        }
        files.add(folded);
        folders.addAll(above);
        return true;
    }
}
