package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;

/**
 * The location of a configuration value, for error messages: its key's path, and its file and line or command-line option.
 *
 * @param path such as {@code method.up.levels}; empty for the whole file
 * @param source such as {@code a9a.conf, line 7}
 */
public record Place(String path, String source) {

    private static final int SHOWN = 60;

    /** Begins the origin of an override. The config library has only a text for an origin. */
    static final String SET = "--set ";

    /** The config library's prefix for the origin of a section that is merged from several sources. */
    private static final String MERGED = "merge of ";

    static Place of(String path, ConfigOrigin origin) {
        return new Place(path, source(origin));
    }

    /** A whole file, without a line. */
    static Place whole(ConfigObject root) {
        return new Place("", source(root.origin()).replaceFirst(", line \\d+$", ""));
    }

    /** File and line of an origin, whose own description is {@code file: line}. */
    static String source(ConfigOrigin origin) {
        int line = origin.lineNumber();
        String file = origin.description().replaceFirst(": \\d+(-\\d+)?$", "");
        if (file.startsWith(MERGED)) {
            return file.substring(MERGED.length());
        }
        // Nobody sees the lines of an override, or of the experiment that is made for a script.
        return line > 0 && !file.startsWith(SET) && !file.endsWith(".py") ? file + ", line " + line : file;
    }

    static boolean isOverride(ConfigOrigin origin) {
        return origin.description().startsWith(SET);
    }

    Place inside(String key, ConfigOrigin origin) {
        return of(inside(key), origin);
    }

    /** The path=value that has set this value; empty if a file has. */
    public String override() {
        return source.startsWith(SET) ? source.substring(SET.length()) : "";
    }

    String inside(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    BadInputException refuse(ConfigValue value, String allowed) {
        return refuse("= " + shown(value) + " is not allowed; it must be " + allowed);
    }

    /** An exception whose message is the source, the path and {@code rest}. */
    public BadInputException refuse(String rest) {
        return refuse(rest, null);
    }

    public BadInputException refuse(String rest, Throwable cause) {
        return new BadInputException(this, rest, cause, null);
    }

    /** The path, and then {@code rest}. */
    public String before(String rest) {
        return path.isEmpty() ? rest : path + " " + rest;
    }

    /** A value as written, truncated if it is long. */
    static String shown(ConfigValue value) {
        String text = value.valueType() == ConfigValueType.STRING
                ? (String) value.unwrapped()
                : value.render(com.typesafe.config.ConfigRenderOptions.concise());
        String line = text.replaceAll("\\s+", " ");
        return line.length() > SHOWN ? line.substring(0, SHOWN) + "…" : line.isEmpty() ? "\"\"" : line;
    }
}
