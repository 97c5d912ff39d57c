package laconic.job.code;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import laconic.report.directory.RunDirectory;

/**
 * Knows a project's files by their names and attributes, and what holds each of them back.
 *
 * <p>The search goes by depth, and passes over folders with very many entries. So it ends soon beside any amount of data. {@link #find} also
 * looks where the search has not been.
 */
final class FolderScan {

    /** The name of the project's own folder. */
    static final String TOP = "";

    static final int MAX_FOLDER_ENTRIES = 2000;
    private static final int MAX_ENTRIES = 30_000;

    private static final Set<String> RUN_FOLDERS = Set.of("site-models", "mlruns", "lightning_logs");
    private static final Set<String> INSTALLED = Set.of(FileNames.BYTECODE_FOLDER, "site-packages", "node_modules");

    /** A run directory has at least two of these. */
    private static final List<String> RUN_FILES = List.of(
            RunDirectory.EXPERIMENT, "rounds.csv", "incidents.csv", "progress.csv", "script.txt", "summary.json");

    /**
     * A file or a folder.
     *
     * @param isTracked for a folder: whether git tracks something in it
     * @param matchesIgnoreList also through a folder above
     * @param bar what holds the entry back, whatever git says
     */
    record Entry(
            String name,
            boolean isFolder,
            long size,
            boolean isTracked,
            boolean matchesIgnoreList,
            Optional<Omission> bar) {

        boolean isIgnored() {
            return matchesIgnoreList && !isTracked;
        }

        Optional<Omission> omission() {
            return bar.or(() -> isIgnored() ? Optional.of(Omission.IGNORED) : Optional.empty());
        }
    }

    private final Path root;
    private final Set<Path> leftOut;
    private final Set<String> written;
    private final SortedMap<String, Entry> found = new TreeMap<>();
    private final Set<String> wholeFolders = new HashSet<>();
    private final Map<String, Optional<Entry>> lookedUp = new HashMap<>();
    private final Map<String, IgnoreRules> rules = new HashMap<>();
    private int entries;

    /** All paths are real paths. */
    FolderScan(Path root, Set<Path> leftOut, Set<String> written, Git git) throws IOException {
        this.root = root;
        this.leftOut = leftOut;
        this.written = written;
        Entry top = new Entry(TOP, true, 0, false, false, Optional.empty());
        lookedUp.put(TOP, Optional.of(top));
        rules.put(TOP, IgnoreRules.of(root, git));
        Queue<Entry> folders = new ArrayDeque<>(List.of(top));
        while (!folders.isEmpty()) {
            Entry folder = folders.remove();
            for (Entry entry : search(folder)) {
                found.put(entry.name(), entry);
                if (entry.isFolder() && entry.omission().isEmpty()) {
                    folders.add(entry);
                }
            }
        }
    }

    static String parent(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    static String join(String folder, String name) {
        return folder.equals(TOP) ? name : folder + "/" + name;
    }

    /** The folders above a name, from its own folder up to the top. */
    static List<String> above(String name) {
        List<String> folders = new ArrayList<>(FileNames.folders(name).reversed());
        folders.add(TOP);
        return folders;
    }

    Path path(String name) {
        return root.resolve(name);
    }

    /** What the search has found in a folder, at any depth. */
    Collection<Entry> below(String folder) {
        return (folder.equals(TOP) ? found : found.subMap(folder + "/", folder + (char) ('/' + 1))).values();
    }

    /** The entries of one folder that have such a last part, also if the search has not been there. */
    List<Entry> in(String folder, Predicate<String> lastPart) {
        return list(folder, lastPart, MAX_FOLDER_ENTRIES).stream()
                .flatMap(path -> find(LocalFiles.name(root, path)).stream())
                .toList();
    }

    /** The entry that a path from some folder leads to, if that lies in the project. Any text may be given. */
    Optional<Entry> find(String folder, String relativePath) {
        try {
            Path path = root.resolve(folder).resolve(relativePath).normalize();
            return path.startsWith(root) ? find(LocalFiles.name(root, path)) : Optional.empty();
        } catch (InvalidPathException noPath) {
            return Optional.empty();
        }
    }

    Optional<Entry> find(String name) {
        if (found.containsKey(name) || !name.equals(TOP) && wholeFolders.contains(parent(name))) {
            return Optional.ofNullable(found.get(name));
        }
        if (!lookedUp.containsKey(name)) {
            lookedUp.put(name, find(parent(name)).filter(Entry::isFolder).flatMap(folder -> read(folder, path(name))));
        }
        return lookedUp.get(name);
    }

    boolean isPackage(String folder) {
        return Files.exists(path(folder).resolve("__init__.py"));
    }

    private List<Entry> search(Entry folder) {
        String name = folder.name();
        boolean holdsCode = name.equals(TOP) || FileNames.lastPart(name).equals("src") || isPackage(name);
        if (entries > MAX_ENTRIES && !holdsCode) {
            return List.of();
        }
        List<Path> paths = list(name, any -> true, MAX_FOLDER_ENTRIES + 1);
        entries += paths.size();
        if (paths.size() > MAX_FOLDER_ENTRIES) {
            Predicate<String> isCode =
                    last -> FileKinds.isPython(last) || FileKinds.isYaml(last) || !last.contains(".");
            return holdsCode ? read(folder, list(name, isCode, MAX_ENTRIES)) : List.of();
        }
        List<Entry> all = read(folder, paths);
        wholeFolders.add(name);
        return all;
    }

    private List<Entry> read(Entry folder, List<Path> paths) {
        return paths.stream().flatMap(path -> read(folder, path).stream()).toList();
    }

    private List<Path> list(String folder, Predicate<String> lastPart, int limit) {
        try (Stream<Path> paths = Files.list(path(folder))) {
            return paths.filter(path -> lastPart.test(path.getFileName().toString()))
                    .limit(limit)
                    .sorted()
                    .toList();
        } catch (IOException unreadableOrDeleted) {
            return List.of();
        }
    }

    private Optional<Entry> read(Entry folder, Path path) {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException missing) {
            return Optional.empty();
        }
        String name = LocalFiles.name(root, path);
        boolean isLink = attributes.isSymbolicLink();
        boolean isFolder = isLink ? Files.isDirectory(path) : attributes.isDirectory();
        IgnoreRules own = rulesIn(folder.name());
        boolean isTracked = own.tracks(path);
        boolean beginsAnew = folder.matchesIgnoreList() && folder.isTracked() && isRepository(folder);
        boolean matches = folder.matchesIgnoreList() && !beginsAnew || own.ignores(path, attributes.isDirectory());
        Optional<Omission> bar = folder.bar()
                .or(() -> byName(path, name, isFolder))
                .or(() -> isLink ? ofLink(path, name) : isFolder ? ofFolder(path, name) : ofFile(path, attributes))
                .or(() -> when(written.contains(name) && !isTracked, Omission.WRITTEN))
                .or(() -> when(Secrets.isNamedSo(name), Omission.CREDENTIALS));
        long size = isLink ? path.toFile().length() : attributes.size();
        return Optional.of(new Entry(name, isFolder, size, isTracked, matches, bar));
    }

    private boolean isRepository(Entry folder) {
        return IgnoreRules.isRepository(path(folder.name()));
    }

    private IgnoreRules rulesIn(String folder) {
        if (!rules.containsKey(folder)) {
            try {
                rules.put(folder, rulesIn(parent(folder)).inside(path(folder)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return rules.get(folder);
    }

    private Optional<Omission> byName(Path path, String name, boolean isFolder) {
        String last = FileNames.lastPart(name);
        if (last.startsWith(".") && (isFolder || !last.equals(FileKinds.MARKER) && !last.equals(".python-version"))) {
            return Optional.of(Omission.HIDDEN);
        }
        if (leftOut.contains(path) || name.equals(FileNames.RUNS_FOLDER)) {
            return Optional.of(Omission.RUN);
        }
        return when(INSTALLED.contains(last), Omission.ENVIRONMENT)
                .or(() -> FileNames.fault(name).map(fault -> Omission.NAME));
    }

    private Optional<Omission> ofFolder(Path path, String name) {
        if (!Files.isReadable(path) || !Files.isExecutable(path)) {
            return Optional.of(Omission.SPECIAL);
        }
        if (isEnvironment(path)) {
            return Optional.of(Omission.ENVIRONMENT);
        }
        if (isPackage(name)) {
            return Optional.empty();
        }
        String last = FileNames.lastPart(name);
        boolean isRun = RUN_FOLDERS.contains(last)
                || last.equals("wandb") && has(name, "latest-run|(offline-)?run-\\d{8}_.*")
                || present(path, RUN_FILES) > 1;
        return when(isRun, Omission.RUN)
                .or(() -> when(last.equals("build") && has(name, "lib|(lib|bdist)\\..+-.+"), Omission.ENVIRONMENT));
    }

    static boolean isEnvironment(Path folder) {
        return present(folder, List.of("pyvenv.cfg", "conda-meta")) > 0;
    }

    private static long present(Path folder, List<String> names) {
        return names.stream().map(folder::resolve).filter(Files::exists).count();
    }

    private boolean has(String folder, String pattern) {
        return !list(folder, last -> last.matches(pattern), 1).isEmpty();
    }

    private static Optional<Omission> ofFile(Path path, BasicFileAttributes attributes) {
        return when(!attributes.isRegularFile() || !Files.isReadable(path), Omission.SPECIAL);
    }

    /** A link may not give another kind to a file, or a way out to one that is held back. */
    private Optional<Omission> ofLink(Path link, String name) {
        try {
            Path target = link.toRealPath();
            if (!target.startsWith(root) || !Files.isRegularFile(target)) {
                return Optional.of(Omission.LINK);
            }
            boolean isFree = find(LocalFiles.name(root, target))
                    .filter(entry -> entry.omission().isEmpty())
                    .filter(entry -> FileKinds.suffix(entry.name()).equals(FileKinds.suffix(name)))
                    .isPresent();
            return when(!isFree, Omission.LINK);
        } catch (IOException brokenLink) {
            return Optional.of(Omission.LINK);
        }
    }

    private static Optional<Omission> when(boolean holds, Omission omission) {
        return holds ? Optional.of(omission) : Optional.empty();
    }
}
