package laconic.job.code;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the files that may travel, by names and attributes alone. Does not enter a folder that is left out. */
final class FolderScan {

    /** A site may have many more files of data than a project may share. But the scan must end soon. */
    static final int MAX_ENTRIES = 100_000;

    private static final Set<String> RUN_FOLDERS = Set.of("site-models", "wandb", "mlruns", "lightning_logs");

    /** A run directory has at least two of these. */
    private static final List<String> RUN_FILES =
            List.of("experiment.conf", "rounds.csv", "incidents.csv", "progress.csv", "script.txt", "summary.json");

    private final Path root;
    private final Set<Path> leftOut;
    private final SortedMap<String, Long> sizes = new TreeMap<>();
    private final SortedMap<String, Omission> omissions = new TreeMap<>();
    private final List<Path> omittedCode = new ArrayList<>();
    private int entries;

    /** All paths are real paths. */
    FolderScan(Path root, Set<Path> leftOut) throws IOException {
        this.root = root;
        this.leftOut = leftOut;
        scan(root, IgnoreRules.around(root));
    }

    /** By name, the files and the links to files that may travel. */
    SortedMap<String, Long> sizes() {
        return sizes;
    }

    /** A folder's name ends with a slash. */
    SortedMap<String, Omission> omissions() {
        return omissions;
    }

    /** The files of code or settings among the omissions. */
    List<Path> omittedCode() {
        return omittedCode;
    }

    boolean isComplete() {
        return entries <= MAX_ENTRIES;
    }

    private void scan(Path folder, IgnoreRules outer) throws IOException {
        IgnoreRules rules = outer.inside(folder);
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder)) {
            for (Path path : paths) {
                if (!isComplete()) {
                    return;
                }
                visit(path, rules);
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private void visit(Path path, IgnoreRules rules) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException deletedMeanwhile) {
            return;
        }
        String name = LocalFiles.name(root, path);
        boolean isFolder = attributes.isDirectory();
        Optional<Omission> omission = byPlace(path, name, isFolder, rules)
                .or(() -> isFolder ? ofFolder(path, name) : ofFile(path, name, attributes))
                .or(() -> FileNames.fault(name).map(fault -> Omission.NAME))
                .or(() -> Files.isReadable(path) ? Optional.empty() : Optional.of(Omission.SPECIAL));
        if (omission.isPresent()) {
            omissions.put(isFolder ? name + "/" : name, omission.get());
            if (FileNames.isCodeOrSettings(name) && Files.isRegularFile(path) && Files.isReadable(path)) {
                omittedCode.add(path);
            }
            return;
        }
        entries++;
        if (isFolder) {
            scan(path, rules);
        } else {
            sizes.put(name, Files.size(path));
        }
    }

    private Optional<Omission> byPlace(Path path, String name, boolean isFolder, IgnoreRules rules) {
        if (FileNames.lastPart(name).startsWith(".")) {
            return Optional.of(Omission.HIDDEN);
        }
        if (leftOut.contains(path)) {
            return Optional.of(Omission.RUN);
        }
        return rules.ignores(path, isFolder) ? Optional.of(Omission.IGNORED) : Optional.empty();
    }

    private static Optional<Omission> ofFolder(Path path, String name) {
        String last = FileNames.lastPart(name);
        if (name.equals(FileNames.RUNS_FOLDER) || RUN_FOLDERS.contains(last) || present(path, RUN_FILES.stream()) > 1) {
            return Optional.of(Omission.RUN);
        }
        if (last.equals(FileNames.BYTECODE_FOLDER) || present(path, Stream.of("pyvenv.cfg", "conda-meta")) > 0) {
            return Optional.of(Omission.ENVIRONMENT);
        }
        return Files.isExecutable(path) ? Optional.empty() : Optional.of(Omission.SPECIAL);
    }

    private static long present(Path folder, Stream<String> names) {
        return names.map(folder::resolve).filter(Files::exists).count();
    }

    private Optional<Omission> ofFile(Path path, String name, BasicFileAttributes attributes) {
        if (Secrets.isNamedSo(name)) {
            return Optional.of(Omission.KEY);
        }
        if (attributes.isSymbolicLink()) {
            return leadsToSmallFileInside(path) ? Optional.empty() : Optional.of(Omission.LINK);
        }
        if (!attributes.isRegularFile()) {
            return Optional.of(Omission.SPECIAL);
        }
        return attributes.size() > Project.MAX_FILE_BYTES ? Optional.of(Omission.LARGE) : Optional.empty();
    }

    private boolean leadsToSmallFileInside(Path link) {
        try {
            Path target = link.toRealPath();
            return target.startsWith(root)
                    && Files.isRegularFile(target)
                    && Files.size(target) <= Project.MAX_FILE_BYTES;
        } catch (IOException brokenLink) {
            return false;
        }
    }
}
