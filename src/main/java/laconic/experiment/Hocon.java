package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses HOCON text, applies {@code path=value} overrides and resolves substitutions. Errors become a {@link BadInputException}. */
public final class Hocon {

    /** The parser's error for a decimal comma, as in {@code step = 0,3}. */
    private static final Pattern COMMA = Pattern.compile("Key '(\\d+)' may not be followed by token");

    /** The extensions of data files, which are no experiments. */
    private static final Pattern DATA = Pattern.compile("(?i)\\.(csv|tsv|txt|libsvm|svm|npz|gz)$");

    /** Braces, dots and key terminators; also strings and comments, in which these characters mean nothing. */
    private static final Pattern TOKEN =
            Pattern.compile("\"\"\"[\\s\\S]*?\"\"\"|\"(?:[^\"\\\\\n]|\\\\.)*+\"|#.*|//.*|[{}\\[\\].,=:\n]");

    private static final Pattern REFERENCE = Pattern.compile("\\$|(?<![\\w-])include(?![\\w-])");

    /** The deepest nesting of sections; the parser needs memory for each level. Experiments have six. */
    private static final int DEPTH_MAX = 100;

    private static final Pattern UNCLOSED =
            Pattern.compile("(?i)expecting (a close|close brace).* end of file|List should have", Pattern.DOTALL);

    private Hocon() {}

    static ConfigObject read(Path file, List<String> overrides) {
        ConfigParseOptions options = options(file.toString()).setAllowMissing(false);
        try {
            return resolved(
                    () -> parsed(
                            () -> ConfigFactory.parseFile(file.toAbsolutePath().toFile(), options),
                            file.toString(),
                            text(file)),
                    overrides);
        } catch (BadInputException e) {
            if (DATA.matcher(file.toString()).find() && Files.exists(file)) {
                throw new BadInputException(
                        file + " is no experiment; if it holds data, laconic data " + file + " proposes one", e);
            }
            throw e;
        }
    }

    static ConfigObject parse(String text, String source, List<String> overrides) {
        return resolved(() -> parsed(() -> ConfigFactory.parseString(text, options(source)), source, text), overrides);
    }

    /** Whether a text has no include and no substitution, and so reads nothing of this machine. That holds for an experiment's own text. */
    public static boolean isSelfContained(String text) {
        return !text.contains("\"\"\"")
                && !REFERENCE.matcher(TOKEN.matcher(text).replaceAll(" ")).find();
    }

    public static ConfigValue value(String text, String source) {
        try {
            return parsed(() -> ConfigFactory.parseString("value = " + text, options(source)), source, text)
                    .root()
                    .get("value");
        } catch (ConfigException e) {
            throw new Place("", source).refuse(lastPart(e), e);
        }
    }

    /** Parses a value as a kind; empty if it is not allowed. */
    static <T> Optional<T> as(Kind<T> kind, ConfigValue value) {
        try {
            return Optional.of(kind.parse(value, Place.of("", value.origin())));
        } catch (BadInputException e) {
            return Optional.empty();
        }
    }

    /** Adds two checks: the parser has no depth limit, and reports an unclosed section or list far from its start. */
    private static Config parsed(Supplier<Config> parser, String source, String text) {
        checkDepth(text, source);
        try {
            return parser.get();
        } catch (ConfigException.Parse e) {
            if (UNCLOSED.matcher(e.getMessage()).find()) {
                refuseUnclosed(text, source, e);
            }
            throw e;
        }
    }

    /** A file's text; empty if it is unreadable, which the parser then reports. */
    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private static void checkDepth(String text, String source) {
        ArrayDeque<Integer> outer = new ArrayDeque<>();
        int depth = 0;
        int dots = 0;
        int line = 1;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            char first = token.group().charAt(0);
            if (first == '.') {
                dots++;
            } else if (first == '{' || first == '[') {
                outer.push(depth);
                depth += dots + 1;
                dots = 0;
            } else if (first == '}' || first == ']') {
                depth = outer.isEmpty() ? 0 : outer.pop();
            }
            if (depth + dots > DEPTH_MAX) {
                throw new Place("", source + ", line " + line)
                        .refuse("more than " + DEPTH_MAX + " sections within each other, which is the most allowed");
            }
            if (first != '.' && first != '"') {
                dots = 0;
            }
            line += lines(token);
        }
    }

    private static int lines(Matcher token) {
        return (int) token.group().chars().filter(c -> c == '\n').count();
    }

    private static ConfigParseOptions options(String source) {
        return ConfigParseOptions.defaults().setOriginDescription(source);
    }

    private static ConfigObject resolved(Supplier<Config> parsed, List<String> overrides) {
        try {
            Config config = parsed.get();
            for (String override : overrides) {
                config = overridden(config, override);
            }
            return substituted(config);
        } catch (ConfigException e) {
            throw new BadInputException(e.origin() == null ? null : Place.of("", e.origin()), lastPart(e), e, null);
        }
    }

    private static ConfigObject substituted(Config config) {
        try {
            SubstitutionLimit.check(config);
            return config.resolve().root();
        } catch (StackOverflowError e) {
            throw Place.whole(config.root()).refuse("one substitution leads to another too many times", e);
        }
    }

    /** Names the bracket that is open at the end, or at a closing bracket of the other kind. Returns if there is none. */
    private static void refuseUnclosed(String text, String source, ConfigException cause) {
        record Open(char opening, char closing, int line) {}
        ArrayDeque<Open> open = new ArrayDeque<>();
        int line = 1;
        for (Matcher token = TOKEN.matcher(text); token.find(); line += lines(token)) {
            char first = token.group().charAt(0);
            if (first == '{' || first == '[') {
                open.push(new Open(first, first == '{' ? '}' : ']', line));
            } else if (first == '}' || first == ']') {
                if (!open.isEmpty() && open.peek().closing != first) {
                    break;
                }
                open.poll();
            }
        }
        if (open.peek() instanceof Open(char opening, char closing, int at)) {
            throw new Place("", source + ", line " + at)
                    .refuse("this " + opening + " has no closing " + closing, cause);
        }
    }

    private static Config overridden(Config config, String override) {
        String source = Place.SET + override;
        int equals = override.indexOf('=');
        if (equals < 1) {
            throw new BadInputException(source + " is not of the form path=value");
        }
        String path = override.substring(0, equals).strip();
        String text = override.substring(equals + 1).strip();
        try {
            List<String> keys = ConfigUtil.splitPath(path);
            ConfigValue value = text.isEmpty() ? ConfigValueFactory.fromAnyRef("", source) : value(text, source);
            // The enclosing sections get the override's origin, too.
            for (int k = keys.size() - 1; k >= 0; k--) {
                value = ConfigValueFactory.fromMap(Map.of(keys.get(k), value), source);
            }
            return ((ConfigObject) value).toConfig().withFallback(config.withoutPath(path));
        } catch (ConfigException e) {
            throw new Place("", source).refuse(lastPart(e), e);
        }
    }

    /** The values of a text by their paths, without quotes; none where it cannot be read. */
    static Map<String, String> values(String text) {
        try {
            return ConfigFactory.parseString(text).entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey,
                            each -> each.getValue()
                                    .render(ConfigRenderOptions.concise())
                                    .replace("\"", "")));
        } catch (ConfigException e) {
            return Map.of();
        }
    }

    /** A parser's message without its leading location, reworded where it is unhelpful. */
    private static String lastPart(ConfigException e) {
        String message = e.getMessage().replaceAll("\\s+", " ");
        String prefix = e.origin() == null ? "" : e.origin().description() + ": ";
        String rest = message.startsWith(prefix) ? message.substring(prefix.length()) : message;
        Matcher comma = COMMA.matcher(rest);
        return comma.lookingAt()
                ? "a comma ends a value, and ," + comma.group(1) + " is none; decimals have a point, such as 0."
                        + comma.group(1)
                : rest;
    }
}
