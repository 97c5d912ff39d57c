package laconic.job.training;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.process.Modules;

/**
 * The hashes of a Python file. The kind of line ending makes no difference.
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

    /** Matches {@code import NAMES}, and {@code from DOTS MODULE import NAMES}. */
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^[ \\t]*(?:from[ \\t]+(\\.*)([\\w.]*)[ \\t]+)?import\\b[ \\t]*(\\([^)]*|.*)");

    private static final Pattern NAME = Pattern.compile("(?:^|[(,])\\s*(\\w[\\w.]*)");

    /** Matches the names of the folders with Python's libraries. */
    private static final String LIBRARIES = "(site|dist)-packages|python3\\.\\d+t?";

    /**
     * The script, then the files of its folder that import statements reach. Empty if the script is no file.
     *
     * @param module null for a plain script. A module's folder is that of its outermost package, and its packages count as imported
     */
    public static List<SourceFile> withImports(Path script, String module) {
        Path folder = Modules.root(script, module);
        // The libraries beside an installed package are not the script's.
        boolean isInstalled =
                module != null && String.valueOf(folder.getFileName()).matches(LIBRARIES);
        Path own = isInstalled ? folder.resolve(folder.relativize(script).getName(0)) : folder;
        List<Path> files = new ArrayList<>(Files.isRegularFile(script) ? List.of(script) : List.of());
        List<SourceFile> sources = new ArrayList<>();
        int linesLeft = LINES_MAX;
        for (int k = 0; k < Math.min(files.size(), FILES_MAX); k++) {
            Path file = files.get(k);
            List<String> lines = read(file);
            String text = String.join("\n", lines);
            linesLeft -= lines.size();
            sources.add(new SourceFile(
                    folder.relativize(file).toString(), Experiment.hash(text), linesLeft < 0 ? "" : hashes(lines)));
            List<Path> imported = candidates(text, folder, file.getParent());
            if (k == 0 && module != null) {
                addModule(imported, folder, module);
            }
            for (Path each : imported) {
                if (each.startsWith(own) && Files.isRegularFile(each) && !files.contains(each)) {
                    files.add(each);
                }
            }
        }
        return sources;
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new BadInputException(file + " cannot be read: " + e, e);
        }
    }

    private static String hashes(List<String> lines) {
        return lines.stream()
                .map(line -> Experiment.hash(line).substring(0, LINE_DIGITS))
                .collect(Collectors.joining());
    }

    /** The files that a text's imports may mean. Absolute imports begin in {@code folder}, and relative ones in {@code own}. */
    private static List<Path> candidates(String text, Path folder, Path own) {
        List<Path> files = new ArrayList<>();
        Matcher statement = IMPORT.matcher(text.replaceAll("#.*", "").replace("\\\n", " "));
        while (statement.find()) {
            int dots = statement.group(1) == null ? 0 : statement.group(1).length();
            Path base = dots == 0 ? folder : own.resolve("../".repeat(dots - 1)).normalize();
            String from = statement.group(2) == null ? "" : statement.group(2);
            addModule(files, base, from);
            NAME.matcher(statement.group(3))
                    .results()
                    .forEach(name -> addModule(files, base, from + "." + name.group(1)));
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

    /** A sentence for a file whose digest is not that of the server's. */
    public String difference(SourceFile servers) {
        int digit = Arrays.mismatch(lines.toCharArray(), servers.lines.toCharArray());
        boolean known = digit >= 0 && !lines.isEmpty() && !servers.lines.isEmpty();
        return name + " differs from the first machine's" + (name.equals(servers.name) ? "" : " " + servers.name)
                + (known ? " in line " + (digit / LINE_DIGITS + 1) : "");
    }
}
