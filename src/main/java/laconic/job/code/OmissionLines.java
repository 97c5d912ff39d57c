package laconic.job.code;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import laconic.job.code.FolderScan.Entry;

/** Says in a few lines what stays, and why. */
final class OmissionLines {

    private static final int MAX_WARNINGS = 4;

    private OmissionLines() {}

    static List<String> of(FolderScan scan, DefaultFiles defaults, AskedFiles asked, Set<String> travelling) {
        Set<String> openFolders = new HashSet<>(Set.of(FolderScan.TOP));
        travelling.forEach(name -> openFolders.addAll(FileNames.folders(name)));
        Map<Omission, List<String>> staying = new EnumMap<>(Omission.class);
        // A folder from which nothing travels has one name. Folders and large files are the likely data, so they come
        // first.
        scan.below(FolderScan.TOP).stream()
                .filter(entry -> openFolders.contains(FolderScan.parent(entry.name())))
                .filter(entry -> !openFolders.contains(entry.name()) && !travelling.contains(entry.name()))
                .filter(entry -> !asked.covers(entry.name()))
                .sorted(Comparator.comparingLong(entry -> entry.isFolder()
                        ? Long.MIN_VALUE + FileNames.folders(entry.name()).size()
                        : -entry.size()))
                .forEach(entry -> staying.computeIfAbsent(defaults.omission(entry), any -> new ArrayList<>())
                        .add(entry.isFolder() ? entry.name() + "/" : entry.name()));
        asked.omissions().forEach((name, omission) -> {
            if (!travelling.contains(name)) {
                staying.computeIfAbsent(omission, any -> new ArrayList<>()).add(name);
            }
        });
        List<String> lines = new ArrayList<>();
        staying.forEach((omission, names) -> lines.add("left out (" + omission.words() + "): " + Listing.names(names)));
        lines.addAll(warnings(defaults));
        return lines;
    }

    /** Modules come first, because a script seldom runs without one. */
    private static List<String> warnings(DefaultFiles defaults) {
        List<String> lines = new ArrayList<>();
        List<Entry> missed = defaults.missed().keySet().stream()
                .sorted(Comparator.comparing(file -> !FileKinds.isPython(file.name())))
                .toList();
        for (Entry file : missed.subList(0, Math.min(MAX_WARNINGS, missed.size()))) {
            lines.add(FileNames.printable(defaults.missed().get(file)) + " may need " + FileNames.printable(file.name())
                    + ", which stays (" + defaults.omission(file).words() + "); if the others should have it, "
                    + DefaultFiles.remedy(file.name()));
        }
        if (missed.size() > MAX_WARNINGS) {
            lines.add("the script may also need these files, which stay: "
                    + Listing.names(
                            missed.stream().skip(MAX_WARNINGS).map(Entry::name).toList()));
        }
        return lines;
    }
}
