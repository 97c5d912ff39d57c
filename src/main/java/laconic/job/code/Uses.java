package laconic.job.code;

import static laconic.job.code.FolderScan.TOP;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.job.code.FolderScan.Entry;

/** Turns {@link Mentions} into modules and settings files of the project, and learns from which folders the script imports. */
final class Uses {

    /** @param isExact false for one of several files that a pattern or a folder may mean */
    record Use(Entry file, boolean isExact) {}

    private static final Pattern IDENTIFIER = Pattern.compile("(?U)\\w+");
    private static final Pattern DOTTED =
            Pattern.compile("(?U)\\w++(?:[.:]\\w++)*+[.:](?:\\*.*)?|\\w++(?:[.:]\\w++)++");

    private final FolderScan scan;
    private final String script;
    private final Set<String> commandWords;

    /** The folders that may be on Python's path. */
    private final Set<String> roots = new LinkedHashSet<>();

    /** The folders of the imported modules. They need no {@code __init__.py}. */
    private final Set<String> importedFolders = new HashSet<>();

    private final Map<String, List<String>> settingsFolders = new HashMap<>();

    Uses(FolderScan scan, String script, Set<String> projects, Set<String> commandWords) {
        this.scan = scan;
        this.script = script;
        this.commandWords = commandWords;
        for (String project : projects) {
            roots.addAll(List.of(project, FolderScan.join(project, "src")));
        }
    }

    /** @param name of the file that has the mentions */
    List<Use> of(String name, Mentions mentions) {
        List<Use> uses = new ArrayList<>();
        Set<String> starts = startsOf(name);
        for (String word : mentions.words()) {
            if (word.contains("*") || word.matches("\\.\\w+")) {
                addMatches(word, starts, mentions.words(), uses);
            } else {
                addNamed(word, starts, mentions.changesPath(), uses);
            }
            if (DOTTED.matcher(word).matches()
                    && !isUsable(word)
                    && scan.find(TOP, word).isEmpty()) {
                addImport(name, word.replace(':', '.').replaceFirst("\\.(\\*.*)?$", ".*"), uses);
            }
        }
        for (String folder : mentions.settingsFolders()) {
            Stream.concat(FolderScan.above(name).stream(), starts.stream())
                    .flatMap(start -> scan.find(start, folder).filter(Entry::isFolder).stream())
                    .limit(1)
                    .flatMap(each -> scan.below(each.name()).stream())
                    .filter(each -> !each.isFolder() && FileKinds.isYaml(each.name()))
                    .forEach(each -> uses.add(new Use(each, false)));
        }
        mentions.imports().forEach(each -> addImport(name, each, uses));
        return uses;
    }

    /** The folders from which a path in this file may start. */
    private Set<String> startsOf(String name) {
        Set<String> starts = new LinkedHashSet<>(FolderScan.above(name));
        starts.add(FolderScan.parent(script));
        for (String start : List.copyOf(starts)) {
            starts.addAll(settingsFolders.computeIfAbsent(
                    start,
                    folder -> scan.in(folder, FileKinds::isCalledSettings).stream()
                            .filter(Entry::isFolder)
                            .map(Entry::name)
                            .toList()));
        }
        return starts;
    }

    /** A folder becomes a further start, as in {@code Path("presets") / "a.yaml"}. */
    private void addNamed(String word, Set<String> starts, boolean changesPath, List<Use> uses) {
        for (String start : List.copyOf(starts)) {
            Optional<Entry> named = scan.find(start, word);
            if (named.filter(Entry::isFolder).isPresent()) {
                starts.add(named.get().name());
                if (changesPath) {
                    roots.add(named.get().name());
                }
            } else if (named.isPresent() && isUsable(word)) {
                uses.add(new Use(named.get(), true));
            }
        }
    }

    /** {@code f"{name}.yaml"} says little. It means the files in a folder of settings, and those whose names are words nearby. */
    private void addMatches(String word, Set<String> starts, Set<String> words, List<Use> uses) {
        String glob = word.contains("*") ? word : "*" + word;
        if (!isUsable(glob)) {
            return;
        }
        boolean isVague = glob.matches("[*/._-]*\\.\\w+");
        for (String start : starts) {
            for (Entry each : Glob.matches(scan, start, glob)) {
                String stem = FileKinds.stem(each.name());
                boolean isMeant = !isVague
                        || FileKinds.isCalledSettings(start)
                        || words.contains(stem)
                        || commandWords.contains(stem);
                if (isMeant && !each.isFolder()) {
                    uses.add(new Use(each, false));
                }
            }
        }
    }

    private static boolean isUsable(String name) {
        return FileKinds.isPython(name) || FileKinds.isSettings(name);
    }

    private void addImport(String importer, String dotted, List<Use> uses) {
        String path = dotted.replaceFirst("^\\.+", "");
        int dots = dotted.length() - path.length();
        List<String> above = FolderScan.above(importer);
        if (dots == 0) {
            roots.forEach(root -> addModules(root, path, uses));
        } else if (dots <= above.size()) {
            addModules(above.get(dots - 1), path, uses);
        }
    }

    /** For {@code a.b.c}: the packages on the way, and the module at its end. A part with a star means each module of its package. */
    private void addModules(String root, String dotted, List<Use> uses) {
        String folder = root;
        for (String part : dotted.split("\\.")) {
            if (part.contains("*") && !folder.equals(root)) {
                importedFolders.add(folder);
                scan.in(folder, last -> last.endsWith(".py") && isIdentifier(FileKinds.stem(last))).stream()
                        .filter(each -> !each.isFolder())
                        .forEach(each -> uses.add(new Use(each, false)));
            }
            if (!isIdentifier(part)) {
                return;
            }
            for (String file : List.of(part + ".py", part + "/__init__.py")) {
                scan.find(folder, file).filter(each -> !each.isFolder()).ifPresent(module -> {
                    importedFolders.add(FolderScan.parent(module.name()));
                    uses.add(new Use(module, true));
                });
            }
            folder = FolderScan.join(folder, part);
        }
    }

    /** Whether the script could import a Python file that no text refers to. */
    boolean canImport(Entry file) {
        if (!isIdentifier(FileKinds.stem(file.name()))) {
            return false;
        }
        boolean isInPackage = file.isTracked() || importedFolders.contains(FolderScan.parent(file.name()));
        for (String folder : FolderScan.above(file.name())) {
            boolean isSource = FileNames.lastPart(folder).equals("src");
            if (roots.contains(folder) && (isInPackage || isSource || folder.equals(FolderScan.parent(file.name())))) {
                return true;
            }
            if (!isIdentifier(FileNames.lastPart(folder))) {
                return false;
            }
            isInPackage |= scan.isPackage(folder);
        }
        return false;
    }

    private static boolean isIdentifier(String word) {
        return IDENTIFIER.matcher(word).matches();
    }
}
