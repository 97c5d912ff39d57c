package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses a HOCON file whose substitutions would expand too far, before the config library runs out of memory resolving them. */
final class SubstitutionLimit {

    /** The most characters that substitutions may add. */
    private static final int MAX = 1_000_000;

    private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"";

    /** A quoted string, or a substitution with its path. */
    private static final Pattern TOKEN = Pattern.compile(QUOTED + "|\\$\\{\\??((?:" + QUOTED + "|[^}\"])*+)}");

    private final ConfigObject root;
    /** Each value's expanded size; NaN while its own substitutions are being followed. */
    private final Map<ConfigValue, Double> sizes = new IdentityHashMap<>();

    private double added;

    private SubstitutionLimit(ConfigObject root) {
        this.root = root;
    }

    /** @throws BadInputException if they may add more than {@link #MAX} */
    static void check(Config unresolved) {
        if (!unresolved.isResolved()) {
            new SubstitutionLimit(unresolved.root()).size(unresolved.root());
        }
    }

    private double size(ConfigValue value) {
        Double known = sizes.putIfAbsent(value, Double.NaN);
        if (known != null) {
            return known;
        }
        double size = 0;
        Map<String, ConfigValue> section = section(value);
        if (section == null) {
            size = substituted(value);
        } else {
            for (Map.Entry<String, ConfigValue> each : section.entrySet()) {
                double part = size(each.getValue());
                size += each.getKey().length() + (Double.isNaN(part) ? 0 : part);
            }
        }
        sizes.put(value, size);
        return size;
    }

    /** A self-referential substitution means an earlier value, and so at most doubles the size. */
    private double substituted(ConfigValue value) {
        String text = value.render(ConfigRenderOptions.concise());
        double size = text.length();
        double factor = 1;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            ConfigValue target = token.group(1) == null ? null : find(ConfigUtil.splitPath(token.group(1)));
            double part = target == null ? 0 : size(target);
            factor *= Double.isNaN(part) ? 2 : 1;
            size += Double.isNaN(part) ? 0 : part;
        }
        added += size * factor - text.length();
        if (added > MAX) {
            throw Place.of("", value.origin())
                    .refuse("the substitutions may add more than " + MAX + " characters, which is the most allowed");
        }
        return size * factor;
    }

    /** The value at a path, or its first unresolved ancestor; null for none. */
    private ConfigValue find(List<String> path) {
        ConfigValue value = root;
        for (String key : path) {
            Map<String, ConfigValue> section = section(value);
            value = section == null ? value : section.get(key);
        }
        return value;
    }

    /** The entries of a section; null for any other value, and for a section that is merged with a substitution. */
    private static Map<String, ConfigValue> section(ConfigValue value) {
        try {
            return value instanceof ConfigObject section && section.size() >= 0 ? section : null;
        } catch (ConfigException.NotResolved e) {
            return null;
        }
    }
}
