package laconic.job.training;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.process.Modules;
import laconic.process.Pin;
import laconic.process.Script;

/**
 * The hashes of a Python file. The kind of line ending and a byte order mark make no difference.
 *
 * @param name relative to the script's folder, or to the folder of a module's outermost package
 * @param digest of all lines; it decides whether two files are equal
 * @param lines a short hash of each line, to find the first that differs; empty beyond {@link #LINES_MAX}
 */
public record SourceFile(String name, String digest, String lines) {

    private static final int LINE_DIGITS = 4;

    /** With these limits the hashes of all files fit into a control message. */
    private static final int LINES_MAX = 25_000;

    private static final int FILES_MAX = 500;

    /** UTF-8's byte order mark, as single bytes. */
    private static final String MARK = "\u00ef\u00bb\u00bf";

    /** Matches {@code import NAMES}, and {@code from DOTS MODULE import NAMES}. */
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^[ \\t]*(?:from[ \\t]+(\\.*)([\\w.]*)[ \\t]+)?import\\b[ \\t]*(\\([^)]*|.*)");

    private static final Pattern NAME = Pattern.compile("(?:^|[(,])\\s*(\\w[\\w.]*)");

    /** The script, then the files that its import statements reach in its folder and in its project. Empty if the script is no file. */
    public static List<SourceFile> withImports(Script script) {
        Path folder = Modules.root(script.file(), script.module());
        Path project = Path.of(script.environment().getOrDefault(Pin.PROJECT, folder.toString()));
        List<SourceFile> sources = new ArrayList<>();
        int linesLeft = LINES_MAX;
        for (Path file : filesOf(script, project)) {
            List<String> lines = read(script.pinned(file));
            linesLeft -= lines.size();
            sources.add(new SourceFile(
                    (file.startsWith(folder) ? folder : Pin.real(folder))
                            .relativize(file)
                            .toString(),
                    Experiment.hash(String.join("\n", lines)),
                    linesLeft < 0 ? "" : hashes(lines)));
        }
        return sources;
    }

    /** A single file, under its whole path. */
    public static SourceFile of(Path file) {
        List<String> lines = read(file);
        return new SourceFile(file.toString(), Experiment.hash(String.join("\n", lines)), hashes(lines));
    }

    /** The files of {@link #withImports}. A module's folder is that of its outermost package, and its packages count as imported. */
    public static List<Path> filesOf(Script script, Path project) {
        Path folder = Modules.root(script.file(), script.module());
        Path own = Modules.ownFolder(script.file(), script.module());
        // Under a pin, a file without a copy has come later, or is the script's own output.
        Function<Path, Boolean> isThere =
                script.isPinned() ? file -> !script.pinned(file).equals(file) : Files::isRegularFile;
        Map<Path, Boolean> known = new HashMap<>();
        Predicate<Path> exists = file -> known.computeIfAbsent(file, isThere);
        List<Path> files = new ArrayList<>(exists.test(script.file()) ? List.of(script.file()) : List.of());
        for (int k = 0; k < Math.min(files.size(), FILES_MAX); k++) {
            Path file = files.get(k);
            String text = String.join("\n", read(script.pinned(file)));
            List<Path> imported = candidates(text, name -> baseOf(name, folder, project, exists), file.getParent());
            if (k == 0 && script.module() != null) {
                addModule(imported, folder, script.module());
            }
            for (Path each : imported) {
                boolean isOwn = each.startsWith(own) || own.equals(folder) && each.startsWith(project);
                if (isOwn && exists.test(each) && !files.contains(each)) {
                    files.add(each);
                }
            }
        }
        return files.subList(0, Math.min(files.size(), FILES_MAX));
    }

    /** The folder in which an absolute import begins: the script's, or that of a package of the project. */
    private static Path baseOf(String dotted, Path folder, Path project, Predicate<Path> exists) {
        List<Path> bases = List.of(folder, project, project.resolve("src"));
        for (Path base : bases) {
            List<Path> files = new ArrayList<>();
            addModule(files, base, dotted);
            if (files.stream().anyMatch(exists)) {
                return base;
            }
        }
        return folder;
    }

    private static List<String> read(Path file) {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            return text.substring(text.startsWith(MARK) ? MARK.length() : 0)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new BadInputException(file + " cannot be read: " + e, e);
        }
    }

    private static String hashes(List<String> lines) {
        return lines.stream()
                .map(line -> Experiment.hash(line).substring(0, LINE_DIGITS))
                .collect(Collectors.joining());
    }

    /** The files that a text's imports may mean. Absolute imports begin in their {@code bases}, and relative ones in {@code own}. */
    private static List<Path> candidates(String text, Function<String, Path> bases, Path own) {
        List<Path> files = new ArrayList<>();
        Matcher statement = IMPORT.matcher(text.replaceAll("#.*", "").replace("\\\n", " "));
        while (statement.find()) {
            int dots = statement.group(1) == null ? 0 : statement.group(1).length();
            String from = statement.group(2) == null ? "" : statement.group(2);
            Stream<String> named = NAME.matcher(statement.group(3)).results().map(name -> from + "." + name.group(1));
            for (String module : Stream.concat(Stream.of(from), named).toList()) {
                Path base = dots == 0
                        ? bases.apply(module)
                        : own.resolve("../".repeat(dots - 1)).normalize();
                addModule(files, base, module);
            }
        }
        return files;
    }

    private static void addModule(List<Path> files, Path base, String dotted) {
        Path at = base;
        for (String part : dotted.split("\\.")) {
            if (!part.isEmpty()) {
                files.add(at.resolve(part + ".py"));
                at = at.resolve(part);
                files.add(at.resolve("__init__.py"));
            }
        }
    }

    /** Whether the file is of a package of the project that does not lie beside the script. Another machine may have installed that. */
    public boolean mayBeInstalled() {
        return name.startsWith("src/") || name.startsWith("../");
    }

    /** A sentence for a file whose digest is not that of the server's. */
    public String difference(SourceFile servers) {
        int digit = Arrays.mismatch(lines.toCharArray(), servers.lines.toCharArray());
        boolean known = digit >= 0 && !lines.isEmpty() && !servers.lines.isEmpty();
        return name + " differs from the first machine's" + (name.equals(servers.name) ? "" : " " + servers.name)
                + (known ? " in line " + (digit / LINE_DIGITS + 1) : "");
    }
}
