package laconic.job.code;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** What a name says about a file of a project. */
final class FileKinds {

    static final String MARKER = ".project-root";

    private static final Set<String> JSON = Set.of("json", "json5", "jsonc", "jsonnet", "libsonnet");
    private static final Set<String> YAML = Set.of("yaml", "yml");
    private static final Set<String> OTHER_SETTINGS = Set.of("toml", "ini", "cfg", "conf", "gin");
    private static final Set<String> OF_PACKAGING = Set.of("", "txt", "in", "lock", "md", "rst", "whl");

    private static final Pattern PACKAGING = Pattern.compile(
            "pyproject\\.toml|uv\\.(lock|toml)|pylock(\\.[^.]+)?\\.toml|setup\\.(py|cfg)|MANIFEST\\.in|\\.python-version"
                    + "|(.+[._-])?(requirements|constraints)([._-].+)?\\.(txt|in)");

    private static final Pattern SETTINGS_PLACE = Pattern.compile(
            "(?i)(.*[._-])?(conf|config|configuration|cfg|setting|h?param|hyperparameter|arg|option|recipe|sweep)s?([._-].*)?");

    private FileKinds() {}

    /** In lower case, and without the dot. Empty for {@code LICENSE} and for {@code .env}. */
    static String suffix(String name) {
        int dot = name.lastIndexOf('.');
        return dot > name.lastIndexOf('/') + 1 ? name.substring(dot + 1).toLowerCase(Locale.ROOT) : "";
    }

    /** The last part without its suffix. */
    static String stem(String name) {
        String last = FileNames.lastPart(name);
        int dot = last.lastIndexOf('.');
        return dot > 0 ? last.substring(0, dot) : last;
    }

    static boolean isPython(String name) {
        return name.endsWith(".py") || name.endsWith(".pyi");
    }

    static boolean isJson(String name) {
        return JSON.contains(suffix(name));
    }

    static boolean isYaml(String name) {
        return YAML.contains(suffix(name));
    }

    /** By the format alone. {@link Rows} says whether such a file holds settings. */
    static boolean isSettings(String name) {
        return isJson(name) || isYaml(name) || OTHER_SETTINGS.contains(suffix(name));
    }

    static boolean isPackaging(String name) {
        return PACKAGING.matcher(FileNames.lastPart(name)).matches();
    }

    /** Whether a file or a folder is called as settings are, such as {@code configs} or {@code ds_config.json}. */
    static boolean isCalledSettings(String name) {
        return SETTINGS_PLACE.matcher(FileNames.lastPart(name)).matches();
    }

    static boolean mayHaveReason(String name) {
        return isPython(name) || isSettings(name) || OF_PACKAGING.contains(suffix(name));
    }
}
