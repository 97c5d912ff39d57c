package laconic.job.code;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import laconic.job.code.FolderScan.Entry;

/**
 * Finds the files from which uv or pip installs a project. Parses none of their formats: a word that is a path is enough.
 *
 * <p>Such a word brings only what an installer needs. So the rows that {@code MANIFEST.in} includes stay.
 */
final class Packaging {

    private static final Pattern ARCHIVE = Pattern.compile(".*\\.whl|.*-\\d+\\.\\d[^/]*\\.(tar\\.gz|zip)");
    private static final Pattern DOCUMENT = Pattern.compile(
            "(?i)(readme|licen[cs]e|copying|notice|authors|changelog|changes|history|version)([_-][\\w.-]+?)?(\\.(md|rst|txt))?");

    private static final Pattern EXCLUDES = Pattern.compile("[\\w-]*(exclude|ignore|omit|prune)");
    private static final Pattern HAS_ARCHIVES = Pattern.compile("find[-_]links|^\\s*-f|\\b(registry|url)\\s*=");
    private static final Pattern INCLUDES =
            Pattern.compile("^\\s*(-[rc]|--requirement|--constraint)|(?<![\\w-])file\\s*[=:]|^readme\\b|^license");
    private static final Pattern SHORT_OPTION = Pattern.compile("^\\s*-[rcfe]");
    private static final Pattern BRACKETED_GLOB = Pattern.compile("\\[[A-Z]{2}]");
    private static final Set<String> TEXT = Set.of("txt", "in", "md", "rst");

    private final FolderScan scan;
    private final Map<Entry, Reason> files = new LinkedHashMap<>();
    private final Set<String> projects = new LinkedHashSet<>();
    private final Queue<String> unread = new ArrayDeque<>();

    /** @param folders where a project's packaging files may be */
    Packaging(FolderScan scan, List<String> folders) throws IOException {
        this.scan = scan;
        folders.forEach(this::addProject);
        while (!unread.isEmpty()) {
            read(unread.remove());
        }
    }

    /** Some of these may be held back. */
    Map<Entry, Reason> files() {
        return files;
    }

    /** The given folders, the members of a workspace, and dependencies by path. */
    Set<String> projects() {
        return projects;
    }

    /** Git ignores such files because they are built, not because they are private. */
    static boolean isArchive(String name) {
        return ARCHIVE.matcher(name).matches();
    }

    private void addProject(String folder) {
        if (projects.add(folder)) {
            scan.in(folder, FileKinds::isPackaging).forEach(this::addPackaging);
            scan.in(FolderScan.join(folder, "requirements"), last -> last.endsWith(".txt"))
                    .forEach(this::addPackaging);
        }
    }

    private void addPackaging(Entry file) {
        if (!file.isFolder()
                && files.put(file, Reason.PACKAGING) != Reason.PACKAGING
                && file.omission().isEmpty()) {
            unread.add(file.name());
        }
    }

    /** Line by line, because a lock file may be large. */
    private void read(String name) throws IOException {
        boolean hasRequirements = Set.of("txt", "in").contains(FileKinds.suffix(name));
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(Files.newInputStream(scan.path(name)), StandardCharsets.UTF_8))) {
            String opening = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                // The lines of a list belong to the line that has its key.
                if (!line.isEmpty() && (hasRequirements || Character.isLetter(line.charAt(0)))) {
                    opening = line;
                }
                if (!line.contains("{ url = \"http")
                        && !EXCLUDES.matcher(opening).lookingAt()) {
                    readLine(name, Texts.withoutComments(line), opening + " " + line);
                }
            }
        }
    }

    private void readLine(String name, String line, String statement) {
        String bare = BRACKETED_GLOB
                .matcher(SHORT_OPTION.matcher(line).replaceFirst(""))
                .replaceAll("*")
                .replaceAll("\\$?\\{(PROJECT_ROOT|root:uri)}/|file://|#egg=\\S*", " ");
        for (String word : Texts.words(bare)) {
            // pip takes some paths from the file's folder, and others from the working folder.
            for (String folder : new LinkedHashSet<>(List.of(FolderScan.parent(name), FolderScan.TOP))) {
                List<Entry> named = word.contains("*")
                        ? Glob.matches(scan, folder, word)
                        : scan.find(folder, word).stream().toList();
                named.forEach(entry -> addNamed(entry, statement));
                if (!named.isEmpty()) {
                    break;
                }
            }
        }
    }

    private void addNamed(Entry entry, String statement) {
        String name = entry.name();
        if (entry.isFolder()) {
            if (HAS_ARCHIVES.matcher(statement).find()) {
                scan.in(name, Packaging::isArchive).stream()
                        .filter(each -> !each.isFolder())
                        .forEach(each -> files.putIfAbsent(each, Reason.NAMED_BY_PACKAGING));
            }
            if (scan.find(name, "pyproject.toml")
                    .or(() -> scan.find(name, "setup.py"))
                    .isPresent()) {
                addProject(name);
            }
            return;
        }
        boolean isDocument = DOCUMENT.matcher(FileNames.lastPart(name)).matches();
        boolean isIncluded = TEXT.contains(FileKinds.suffix(name))
                && INCLUDES.matcher(statement).find();
        if (isIncluded && statement.strip().startsWith("-")) {
            addPackaging(entry);
        } else if (isArchive(name) || isDocument || isIncluded) {
            files.putIfAbsent(entry, Reason.NAMED_BY_PACKAGING);
        }
    }
}
