package laconic.job.code;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The rules for the name of a file in a project. Both ends apply them. */
final class FileNames {

    static final String BYTECODE_FOLDER = "__pycache__";
    static final String RUNS_FOLDER = "runs";

    private static final int MAX_BYTES = 512;
    private static final int MAX_PART_BYTES = 255;

    /** What can mislead the reader of a terminal, and what stands for bytes that were no text. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}\\x{FFFD}]");

    private static final Pattern ABSOLUTE = Pattern.compile("/|[A-Za-z]:");

    /** The hidden files that a project may have. No folder may be hidden. */
    private static final Pattern HIDDEN_FILE = Pattern.compile("\\.python-version|\\.project-root|\\.env(\\..+)?");

    private static final Pattern CODE =
            Pattern.compile(".*\\.(py|pyi|sh|yaml|yml|toml|cfg|ini|conf)|(requirements|constraints).*\\.txt");

    private FileNames() {}

    /** Why the name is not allowed, as the end of a sentence about the name. */
    static Optional<String> fault(String name) {
        if (bytes(name) > MAX_BYTES) {
            return Optional.of("is longer than " + MAX_BYTES + " bytes");
        }
        if (UNPRINTABLE.matcher(name).find()) {
            return Optional.of("has an unprintable character");
        }
        if (name.contains("\\")) {
            return Optional.of("has a backslash");
        }
        if (ABSOLUTE.matcher(name).lookingAt()) {
            return Optional.of("is absolute");
        }
        List<String> parts = List.of(name.split("/", -1));
        if (folded(parts.get(0)).equals(RUNS_FOLDER)) {
            return Optional.of("is in " + RUNS_FOLDER + "/");
        }
        return parts.subList(0, parts.size() - 1).stream()
                .flatMap(part -> faultOfPart(part, false).stream())
                .findFirst()
                .or(() -> faultOfPart(parts.getLast(), true));
    }

    private static Optional<String> faultOfPart(String part, boolean isFile) {
        if (part.isEmpty()) {
            return Optional.of("has an empty part");
        }
        if (part.startsWith(".") && !(isFile && HIDDEN_FILE.matcher(part).matches())) {
            return Optional.of(part.equals("..") ? "has .. as a part" : "has a hidden part");
        }
        if (bytes(part) > MAX_PART_BYTES) {
            return Optional.of("has a part longer than " + MAX_PART_BYTES + " bytes");
        }
        // Python would run such bytecode in place of the source that a site has reviewed.
        return folded(part).equals(BYTECODE_FOLDER) ? Optional.of("is in " + BYTECODE_FOLDER) : Optional.empty();
    }

    static boolean isCodeOrSettings(String name) {
        return CODE.matcher(folded(lastPart(name))).matches();
    }

    static String lastPart(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** The folders above a name, the outermost first: {@code a} and {@code a/b} for {@code a/b/c}. */
    static List<String> folders(String name) {
        List<String> folders = new ArrayList<>();
        for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            folders.add(name.substring(0, slash));
        }
        return folders;
    }

    /** Equal for names that some file systems do not tell apart. */
    static String folded(String name) {
        return Normalizer.normalize(name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
    }

    /** Any name, made safe for a terminal. */
    static String printable(String name) {
        String start = name.length() > MAX_BYTES ? name.substring(0, 60) + "..." : name;
        return UNPRINTABLE.matcher(start).replaceAll("?");
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
