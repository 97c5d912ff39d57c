package laconic.research.batch;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds short labels for a sweep's configurations from the values in which they differ, types first. */
final class RunLabels {

    private static final String TYPE = "type";

    private RunLabels() {}

    /** A label for each configuration, given as values by key. Different configurations get different labels. */
    static List<String> of(List<Map<String, String>> configurations) {
        List<Map<List<String>, String>> all =
                configurations.stream().map(RunLabels::flat).toList();
        List<List<String>> paths = all.stream()
                .flatMap(each -> each.keySet().stream())
                .distinct()
                .sorted(Comparator.comparing(
                                (List<String> path) -> !path.getLast().equals(TYPE))
                        .thenComparing(List::size)
                        .thenComparing(path -> String.join(".", path)))
                .toList();
        List<String> names =
                new ArrayList<>(configurations.stream().map(each -> "").toList());
        for (List<String> path : paths) {
            List<String> before = List.copyOf(names);
            for (int i = 0; i < names.size(); i++) {
                String value = all.get(i).get(path);
                boolean distinguishes = false;
                for (int j = 0; j < names.size(); j++) {
                    distinguishes |= before.get(i).equals(before.get(j))
                            && !String.valueOf(value)
                                    .equals(String.valueOf(all.get(j).get(path)));
                }
                if (distinguishes && value != null) {
                    String text = path.getLast().equals(TYPE) ? value : path.getLast() + " " + value;
                    names.set(i, before.get(i).isEmpty() ? text : before.get(i) + ", " + text);
                }
            }
        }
        return names;
    }

    /** Flattens sections into single values by path. */
    private static Map<List<String>, String> flat(Map<String, String> values) {
        Map<List<String>, String> flat = new LinkedHashMap<>();
        values.forEach((key, text) -> {
            Config config = ConfigFactory.parseString(key + " = " + text);
            config.entrySet()
                    .forEach(each -> flat.put(
                            ConfigUtil.splitPath(each.getKey()),
                            each.getValue().unwrapped().toString()));
        });
        return flat;
    }
}
