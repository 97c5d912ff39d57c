package laconic.report.page;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.experiment.Experiment;
import laconic.report.directory.ExperimentFile;
import laconic.report.directory.Run;

/** Labels runs that share a name with the few settings that distinguish them. */
final class RunDifferences {

    /** Keys that do not describe an experiment, or follow from its other keys. */
    private static final Set<String> PASSED_OVER = Set.of("name", "seed", "optimum");

    /** Matches a fraction of at least 15 significant digits. A person writes fewer, and so does a sweep down to 2^-20. */
    static final String LONG_FRACTION = "-?(?=[0-9]*\\.)[0.]*[1-9](?:\\.?[0-9]){14,}(?:[eE][+-]?[0-9]+)?";

    /** Digests and long fractions. They label a run only beside a shorter value. */
    private static final Pattern COMPUTED = Pattern.compile("[0-9a-f]{16}|" + LONG_FRACTION);

    /** A number that the program computed, with the note above it. */
    private static final Pattern NOTED = Pattern.compile("(?m)^\\s*# (?:theory|auto): .*\\R.*$");

    private static final Pattern SECTION = Pattern.compile("^(method|problem)\\.");

    private RunDifferences() {}

    /** The names, with settings appended where one name stands for different experiments. */
    static List<String> added(List<Run> runs, List<String> names) {
        List<String> distinguished = new ArrayList<>(names);
        for (String name : Set.copyOf(names)) {
            List<Integer> same = IntStream.range(0, names.size())
                    .filter(i -> names.get(i).equals(name))
                    .boxed()
                    .toList();
            List<Map<String, String>> settings = same.stream()
                    .map(i -> Experiment.values(withoutComputed(runs.get(i).experiment())))
                    .toList();
            for (String key : distinguishingKeys(
                    settings.stream().map(RunDifferences::typed).toList())) {
                for (int k = 0; k < same.size(); k++) {
                    distinguished.set(
                            same.get(k),
                            distinguished.get(same.get(k)) + ", "
                                    + SECTION.matcher(key).replaceFirst("") + " "
                                    + settings.get(k).getOrDefault(key, "unset"));
                }
            }
        }
        return distinguished;
    }

    /** An experiment's text without the values that notes mark as computed, and without those that the run has chosen. */
    static String withoutComputed(String experiment) {
        return NOTED.matcher(ExperimentFile.parse(experiment).experiment()).replaceAll("");
    }

    private static Map<String, String> typed(Map<String, String> all) {
        Map<String, String> settings = new TreeMap<>(all);
        settings.keySet().removeAll(PASSED_OVER);
        settings.values().removeIf(value -> COMPUTED.matcher(value).matches());
        return settings;
    }

    /** Greedily picks the settings that distinguish the most remaining runs. */
    private static List<String> distinguishingKeys(List<Map<String, String>> settings) {
        Set<String> keys = settings.stream()
                .flatMap(each -> each.keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> chosen = new ArrayList<>();
        long distinguished = 1;
        while (true) {
            Function<String, Long> kinds = key -> settings.stream()
                    .map(each -> each.get(key) + chosen.stream().map(each::get).toList())
                    .distinct()
                    .count();
            String best =
                    keys.stream().min(Comparator.comparing(kinds).reversed()).orElse(null);
            if (best == null || kinds.apply(best) == distinguished) {
                return chosen;
            }
            distinguished = kinds.apply(best);
            chosen.add(best);
        }
    }
}
