package laconic.research.batch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;

/**
 * Plans a hyperparameter search: which runs find each configuration's best values of the tuned keys. A tuned range is extended while its
 * boundary value is best. Fresh seeds may then validate the result.
 */
public final class Study {

    private static final int GROWN_MAX = 6;
    private static final int NAME_MAX = 90;

    /** A configuration: a unique name, and the values of the keys in which configurations differ. */
    public record Configuration(String name, Map<String, String> values) {}

    private final List<Configuration> configurations;
    private final Grid tuned;
    private final List<String> seeds;
    private final SeedRange others;
    private final Function<Map<String, String>, Experiment> reader;
    /** The tuned keys that a configuration does not have, by its name. */
    private final Map<String, Set<String>> lacking = new LinkedHashMap<>();

    /** The file names in use, in lower case, because some file systems ignore case. */
    private final Map<String, String> named = new HashMap<>();

    /**
     * @param over keys whose values make configurations, and seeds
     * @param tuned keys to tune for each configuration
     * @param others seeds with which the best values are run again; null for none
     * @param reader reads the experiment with these overrides
     */
    public Study(Grid over, Grid tuned, SeedRange others, Function<Map<String, String>, Experiment> reader) {
        Map<String, List<String>> rest = new LinkedHashMap<>(over.axes());
        List<String> given = rest.remove(Combination.SEED);
        this.seeds = given == null ? List.of() : given;
        this.tuned = tuned;
        this.others = others;
        this.reader = reader;
        List<Map<String, String>> all = new Grid(rest).points();
        List<String> names = RunLabels.of(all);
        configurations = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            String name = names.get(i).isEmpty() ? reader.apply(all.get(i)).methodName() : names.get(i);
            configurations.add(new Configuration(name, all.get(i)));
        }
        for (String key : tuned.axes().keySet()) {
            if (over.axes().containsKey(key) || key.equals(Combination.SEED)) {
                throw new BadInputException("--tune " + key + " contradicts --over: "
                        + (key.equals(Combination.SEED) ? "seeds are averaged" : "a key is either tuned or compared"));
            }
        }
        for (Configuration each : configurations) {
            lacking.put(each.name, unknown(each));
        }
        for (String key : keys()) { // A key that no configuration has is an error.
            if (lacking.values().stream().allMatch(each -> each.contains(key))) {
                lacking.values().forEach(each -> each.remove(key));
            }
        }
        if (others != null) {
            checkOthers();
        }
    }

    private Set<String> unknown(Configuration configuration) {
        Map<String, String> values = with(configuration.values, tuned.points().get(0));
        Set<String> unknown = new LinkedHashSet<>();
        for (String key = refused(values); key != null; key = refused(values)) {
            values.remove(key);
            unknown.add(key);
        }
        return unknown;
    }

    /** The tuned key that the experiment rejects as unknown; null for none. */
    private String refused(Map<String, String> values) {
        try {
            reader.apply(values);
            return null;
        } catch (BadInputException e) { // Other errors are reported when the runs begin.
            return keys().stream()
                    .filter(values::containsKey)
                    .filter(key -> (key + ".").startsWith(e.unknownKey() + "."))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** The tuned keys that a configuration does not have: it runs without them. */
    public Set<String> lacking(Configuration configuration) {
        return lacking.get(configuration.name);
    }

    /** Refuses validation seeds that were also used for tuning. */
    private void checkOthers() {
        if (tuned.axes().isEmpty()) {
            throw new BadInputException("--seeds " + others + " is for what --tune has found; --over seed=" + others
                    + " runs everything with these seeds");
        }
        List<String> own = seeds.isEmpty()
                ? List.of(Long.toString(reader.apply(points().get(0).values()).seed()))
                : seeds;
        own.stream().filter(this::isOther).findFirst().ifPresent(seed -> {
            throw new BadInputException("--seeds " + others + " has seed " + seed
                    + ", with which --tune chooses; take others, so that none judges its own choice");
        });
    }

    public List<Configuration> configurations() {
        return configurations;
    }

    public List<String> keys() {
        return List.copyOf(tuned.axes().keySet());
    }

    /** The seeds with which the best values are run again; null for none. */
    public SeedRange others() {
        return others;
    }

    private boolean isOther(String seed) {
        return others != null
                && seed != null
                && others.each().anyMatch(other -> Long.toString(other).equals(seed));
    }

    /** The initial runs, ordered so that every configuration gets a result early. */
    public List<Sweep.Point> points() {
        Set<Sweep.Point> points = new LinkedHashSet<>();
        for (String seed : seeds.isEmpty() ? List.of("") : seeds) {
            for (Map<String, String> values : tuned.points()) {
                for (Configuration each : configurations) {
                    Map<String, String> own = with(each.values, values);
                    own.keySet().removeAll(lacking(each));
                    points.add(point(each, own, seed));
                }
            }
        }
        return List.copyOf(points);
    }

    static Map<String, String> with(Map<String, String> values, Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(values);
        all.putAll(more);
        return all;
    }

    private Sweep.Point point(Configuration configuration, Map<String, String> values, String seed) {
        String label = label(configuration, values);
        return new Sweep.Point(
                configuration.name,
                file(label, values),
                file(label + (seed.isEmpty() ? "" : " seed " + seed), values),
                seed.isEmpty() ? values : with(values, Map.of(Combination.SEED, seed)));
    }

    /** Converts text to an experiment or file name. Adds a number if other values already use the name. */
    private String file(String text, Map<String, String> values) {
        String name = text.replaceAll("[^A-Za-z0-9._]+", "-").replaceAll("^[._-]+|-$", "");
        String own = name.isEmpty()
                ? "run"
                : name.length() <= NAME_MAX
                        ? name
                        : name.substring(0, NAME_MAX) + "-" + Integer.toHexString(text.hashCode());
        String what = text + values;
        String free = own;
        for (int k = 2; !what.equals(named.computeIfAbsent(free.toLowerCase(Locale.ROOT), any -> what)); k++) {
            free = own + "-" + k;
        }
        return free;
    }

    /** A label with the tuned values, such as {@code ef21, step 0.5}. */
    public String label(Configuration configuration, Map<String, String> values) {
        return Stream.concat(
                        Stream.of(configuration.name),
                        keys().stream()
                                .filter(values::containsKey)
                                .map(key -> key.replaceFirst(".*\\.", "") + " " + values.get(key)))
                .collect(Collectors.joining(", "));
    }

    /** A configuration's tuning over the finished runs; null if none of them is of this configuration. */
    public Tuning tuning(Configuration configuration, List<RunOutcome> outcomes, RankingMetric by) {
        List<Combination> own = Combination.of(outcomes.stream()
                .filter(each -> each.values().entrySet().containsAll(configuration.values.entrySet()))
                .filter(each -> !isOther(each.values().get(Combination.SEED)))
                .toList());
        List<String> keys = keys().stream()
                .filter(key -> !lacking(configuration).contains(key))
                .toList();
        Comparator<Combination> order = (one, other) -> 0;
        for (String key : keys) {
            order = order.thenComparingDouble(each -> Tuning.number(each, key));
        }
        return own.isEmpty() ? null : new Tuning(own.stream().sorted(order).toList(), keys, by);
    }

    /** Further runs that extend a range whose boundary value is best; none once the range has grown enough. */
    public List<Sweep.Point> extensionRuns(List<RunOutcome> outcomes, RankingMetric by) {
        List<Sweep.Point> points = new ArrayList<>();
        for (Configuration each : configurations) {
            Tuning tuning = tuning(each, outcomes, by);
            for (Tuning.Edge edge : tuning.edges()) {
                long tried = tuning.tried().stream()
                        .map(other -> other.values().get(edge.key()))
                        .distinct()
                        .count();
                if (tried < tuned.axes().get(edge.key()).size() + GROWN_MAX && allowed(edge.next())) {
                    for (String seed : seeds.isEmpty() ? List.of("") : seeds) {
                        points.add(point(each, edge.next(), seed));
                    }
                }
            }
        }
        return points;
    }

    /** The validation runs: each configuration's best values with the fresh seeds. */
    public List<Sweep.Point> validation(List<RunOutcome> outcomes, RankingMetric by) {
        List<Sweep.Point> points = new ArrayList<>();
        if (others != null) {
            others.each()
                    .forEach(seed -> configurations.forEach(each -> points.add(
                            point(each, tuning(each, outcomes, by).best().values(), Long.toString(seed)))));
        }
        return points;
    }

    /** The validation result of one combination; null if it was not run. */
    public Combination validation(Combination best, List<RunOutcome> outcomes) {
        List<RunOutcome> runs = outcomes.stream()
                .filter(each -> isOther(each.values().get(Combination.SEED)))
                .filter(each ->
                        Combination.without(each.values(), Combination.SEED).equals(best.values()))
                .toList();
        return runs.isEmpty() ? null : Combination.of(runs).get(0);
    }

    private boolean allowed(Map<String, String> values) {
        try {
            reader.apply(values);
            return true;
        } catch (BadInputException e) {
            return false;
        }
    }
}
