package laconic.job.code;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads files of code and of settings as text, in whatever state they are. */
final class Texts {

    /** No module or settings file that is larger travels by itself. */
    static final int MAX_BYTES = 5_000_000;

    /** A text in quotes, within one line. */
    static final String QUOTED = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\\\n]++|\\\\.)*+'";

    /** Such as <code>${oc.env:KEY}</code>. */
    static final Pattern VARIABLE = Pattern.compile("\\$\\{[^{}\\n]*+}");

    private static final Pattern QUOTED_OR_COMMENT =
            Pattern.compile("(" + QUOTED + ")|(?m:(?<!\\S)(?:#|//).*|^[ \\t]*;.*)");

    private static final Pattern WORD = Pattern.compile("[^\\s\"'`,;:=()\\[\\]{}<>]+");

    private Texts() {}

    /** The file's start, without a byte order mark. */
    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).replaceFirst("^\\x{FEFF}", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String withoutComments(String settings) {
        return QUOTED_OR_COMMENT.matcher(settings).replaceAll("$1");
    }

    /** What may be a path in settings or in a command: {@code conf/a.yaml} in {@code --config=conf/a.yaml}. */
    static List<String> words(String text) {
        return WORD.matcher(text).results().map(word -> word.group()).toList();
    }
}
