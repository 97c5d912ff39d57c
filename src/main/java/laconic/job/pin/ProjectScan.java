package laconic.job.pin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.process.Pin;
import laconic.report.directory.RunDirectory;

/** Finds a project's Python files and small settings files. It ends soon in any folder, also beside a million files of data. */
final class ProjectScan {

    private static final int ENTRIES_MAX = 30_000;
    private static final int FILES_MAX = 5000;
    private static final long BYTES_MAX = 100 << 20;
    private static final long CODE_BYTES_MAX = 4 << 20;
    private static final long SETTINGS_BYTES_MAX = 256 << 10;

    /** For a slow disk. The likeliest folders come first. */
    private static final Duration TIME_MAX = Duration.ofSeconds(10);

    /** A folder with so many entries has data. Only those of them that are Python files count. */
    private static final int CROWD = 1000;

    /** The same endings are in {@code laconic/_pinned/copies.py}. */
    private static final Pattern SETTINGS = Pattern.compile("(?is).*\\.(ya?ml|json5?|jsonnet|toml|ini|cfg|conf|gin)");

    /** A script reads such a JSON file to go on where it was, so it needs the newest content. */
    private static final Pattern PROGRESS = Pattern.compile(
            "(?<![a-z])(cache|checkpoint|ckpt|log|result|history|progress|state)s?(?![a-z])|(^|/)(out|outputs?)/");

    /** The JSON files beside saved weights belong to those weights. */
    private static final Pattern WEIGHTS = Pattern.compile("(?s).*\\.(safetensors|ckpt|pth?|bin)");

    private static final Set<String> OF_TOOLS =
            Set.of("__pycache__", "node_modules", "site-packages", "dist-packages", "site-models");

    /** A package may have such a name, and so may a group of settings in a deeper folder. */
    private static final Set<String> OF_RUNS = Set.of("runs", "wandb", "mlruns", "lightning_logs", "multirun");

    /** @param share its part of the project, if all entries of a folder were of equal size. Code has a larger part than a class of images */
    private record Folder(Path path, double share, boolean isTop) {}

    private final Path project;
    private final Queue<Folder> waiting = new PriorityQueue<>(
            Comparator.comparingDouble(Folder::share).reversed().thenComparing(Folder::path));
    private final Set<Path> seen = new HashSet<>();
    private final List<Path> files = new ArrayList<>();
    private int entries;
    private long bytes;

    private ProjectScan(Path project) {
        this.project = project;
    }

    /** @param tops the folders in which the search begins */
    static List<Path> of(Path project, List<Path> tops) {
        ProjectScan scan = new ProjectScan(project);
        tops.forEach(top -> scan.waiting.add(new Folder(top, 1, true)));
        long end = System.nanoTime() + TIME_MAX.toNanos();
        while (!scan.waiting.isEmpty() && scan.entries < ENTRIES_MAX && scan.hasRoom() && System.nanoTime() - end < 0) {
            scan.visit(scan.waiting.remove());
        }
        return scan.files;
    }

    /** Whether the file is small, and is named as code or settings. */
    static boolean fits(Path file) {
        boolean isCode = isCode(file);
        return (isCode || SETTINGS.matcher(nameOf(file)).matches())
                && Files.isRegularFile(file)
                && file.toFile().length() <= (isCode ? CODE_BYTES_MAX : SETTINGS_BYTES_MAX);
    }

    private boolean hasRoom() {
        return files.size() < FILES_MAX && bytes < BYTES_MAX;
    }

    private void visit(Folder folder) {
        if (!seen.add(Pin.real(folder.path))) {
            return;
        }
        int limit = folder.isTop ? 10 * CROWD : CROWD;
        List<Path> paths = list(folder.path, limit);
        entries += paths.size() + 1;
        Set<String> names = paths.stream().map(ProjectScan::nameOf).collect(Collectors.toSet());
        if (!folder.isTop && isEnvironmentOrRun(folder.path, names)) {
            return;
        }
        boolean isCrowded = paths.size() == limit && !folder.isTop;
        boolean isSavedModel = !folder.isTop
                && paths.stream().noneMatch(ProjectScan::isCode)
                && names.stream().anyMatch(WEIGHTS.asMatchPredicate());
        for (Path path : paths) {
            if (nameOf(path).startsWith(".") || isCrowded && !isCode(path)) {
                continue;
            }
            if (fits(path)) {
                if (hasRoom() && !(isSavedModel && isJson(path)) && !isProgress(project, path)) {
                    files.add(path);
                    bytes += path.toFile().length();
                }
            } else if (!OF_TOOLS.contains(nameOf(path)) && Files.isDirectory(path)) {
                waiting.add(new Folder(path, folder.share / paths.size(), false));
            }
        }
    }

    private boolean isEnvironmentOrRun(Path folder, Set<String> names) {
        return names.contains("pyvenv.cfg")
                || names.contains("conda-meta")
                || names.contains(RunDirectory.EXPERIMENT)
                        && (names.contains("rounds.csv") || names.contains("script.txt"))
                || OF_RUNS.contains(nameOf(folder))
                        && project.equals(folder.getParent())
                        && !names.contains("__init__.py");
    }

    static boolean isProgress(Path project, Path file) {
        return isJson(file)
                && PROGRESS.matcher(project.relativize(file).toString().toLowerCase(Locale.ROOT))
                        .find();
    }

    private static List<Path> list(Path folder, int limit) {
        try (Stream<Path> paths = Files.list(folder)) {
            return paths.limit(limit).sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }

    private static boolean isJson(Path file) {
        return nameOf(file).endsWith(".json");
    }

    private static boolean isCode(Path file) {
        return nameOf(file).endsWith(".py");
    }

    private static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }
}
