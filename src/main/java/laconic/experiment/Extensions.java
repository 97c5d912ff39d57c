package laconic.experiment;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.compress.Compressor;
import laconic.method.Method;
import laconic.method.StreamRules;
import laconic.objective.Problem;

/** Loads the extensions on the class path and adds their methods, compressors and problems to the catalogue. */
public final class Extensions {

    /** The keys that Laconic itself reads from any method's section. */
    private static final List<Key<?>> COMMON = List.of(
            MethodKeys.STEP,
            MethodKeys.CONSTANT_STEP,
            MethodKeys.MOMENTUM,
            MethodKeys.NESTEROV,
            MethodKeys.SECOND_MOMENTUM,
            MethodKeys.WEIGHT_DECAY,
            MethodKeys.UP,
            MethodKeys.DOWN,
            MethodKeys.GOSSIP);

    /** The comment that names a type's extension in a generated experiment file. */
    private static final Pattern ORIGIN = Pattern.compile(" ?of the extension ([\\w.$]+)");

    private static Extensions found;

    private final List<Entry<Function<Settings, Compressor>>> compressors = new ArrayList<>();
    private final List<Entry<Problems.Builder>> problems = new ArrayList<>();
    private final List<Entry<MethodMaker>> methods = new ArrayList<>();
    private final Map<Entry<?>, String> origins = new IdentityHashMap<>();

    private final Map<String, Class<?>> classes = new HashMap<>();

    Extensions(Iterable<Extension> extensions) {
        for (Extension extension : extensions) {
            String name = extension.getClass().getName();
            classes.put(name, extension.getClass());
            for (Entry<Function<Settings, Compressor>> entry : extension.compressors()) {
                check(name, "compressor", entry, Compressors.ENTRIES, compressors);
                add(name, with(entry, CompressorKeys.BLOCKS, entry.builder()), compressors);
            }
            for (Entry<Extension.ProblemMaker> entry : extension.problems()) {
                check(name, "problem", entry, Problems.ENTRIES, problems);
                Problems.Builder builder = (settings, given) -> made(entry.name(), entry.builder(), settings, given);
                add(name, with(entry, SampleKeys.BATCH, builder), problems);
            }
            for (Entry<MethodMaker> entry : extension.methods()) {
                check(name, "method", entry, Methods.ENTRIES, methods);
                checkKeys(name, entry);
                Class<? extends Method> type = entry.builder().type();
                Function<Recipe, Method> maker = recipe -> made(entry, recipe);
                Entry<MethodMaker> checked = MethodMaker.entry(
                        type, entry.name(), entry.summary(), entry.source(), entry.keys(), entry.example(), maker);
                add(name, checked, methods);
            }
        }
    }

    private <B> void add(String extension, Entry<B> entry, List<Entry<B>> list) {
        list.add(entry);
        origins.put(entry, extension);
    }

    /** Loaded once per JVM. */
    public static synchronized Extensions all() {
        if (found == null) {
            try {
                found = new Extensions(ServiceLoader.load(Extension.class));
            } catch (ServiceConfigurationError | LinkageError e) {
                throw new BadInputException("an extension on the class path cannot be used: " + e.getMessage(), e);
            }
        }
        return found;
    }

    List<Entry<Function<Settings, Compressor>>> compressors() {
        return compressors;
    }

    List<Entry<Problems.Builder>> problems() {
        return problems;
    }

    List<Entry<MethodMaker>> methods() {
        return methods;
    }

    /** The comment that names the entry's extension; empty for a built-in entry. */
    String comment(Entry<?> entry) {
        String origin = origins.get(entry);
        return origin == null ? "" : "# of the extension " + origin + "\n";
    }

    public boolean has(Entry<?> entry) {
        return origins.containsKey(entry);
    }

    /** The extensions that an experiment's text names in its {@link #comment}s. */
    public Stream<Class<?>> usedBy(String experiment) {
        return ORIGIN.matcher(experiment)
                .results()
                .<Class<?>>map(origin -> classes.get(origin.group(1)))
                .filter(Objects::nonNull)
                .distinct();
    }

    /** The extension that a {@link #comment} names; null for none. */
    static String named(List<String> comments) {
        return comments.stream()
                .map(ORIGIN::matcher)
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(1))
                .findFirst()
                .orElse(null);
    }

    private <B> void check(String extension, String what, Entry<?> entry, List<Entry<B>> builtIn, List<Entry<B>> own) {
        String named = "extension " + extension + ": " + what + " " + entry.name();
        if (!entry.name().matches("[a-z0-9-]+")) {
            throw new BadInputException(named + " must have a name of small letters, digits and dashes");
        }
        for (Entry<B> other : Stream.concat(builtIn.stream(), own.stream()).toList()) {
            if (other.name().equals(entry.name())) {
                String origin = origins.get(other);
                throw new BadInputException(named + " has a name that is taken, by "
                        + (origin == null ? "Laconic's own" : "extension " + origin)
                        + "; it must have another one");
            }
        }
    }

    private static void checkKeys(String extension, Entry<MethodMaker> entry) {
        Set<String> names = new HashSet<>(Set.of("type"));
        for (Key<?> key : entry.keys()) {
            String named = "extension " + extension + ": method " + entry.name() + ": key " + key.name();
            if (!key.name().matches("[a-z0-9-]+")) {
                throw new BadInputException(named + " must have a name of small letters, digits and dashes");
            }
            if (!names.add(key.name())) {
                throw new BadInputException(named + " is there already; it must have another name");
            }
            List<Key<?>> common = COMMON.stream()
                    .filter(each -> each.name().equals(key.name()))
                    .toList();
            if (!common.isEmpty() && common.stream().noneMatch(each -> each.kind() == key.kind())) {
                throw new BadInputException(
                        named + " means the same for all methods; it must be the one that MethodKeys has");
            }
        }
    }

    private static <A, B> Entry<B> with(Entry<A> entry, Key<?> key, B builder) {
        List<Key<?>> keys = Stream.concat(entry.keys().stream(), Stream.of(key)).toList();
        return new Entry<>(entry.name(), entry.kind(), entry.summary(), entry.source(), keys, entry.example(), builder);
    }

    private static Method made(Entry<MethodMaker> entry, Recipe recipe) {
        Method method;
        try {
            method = entry.builder().maker().apply(recipe);
        } catch (IllegalArgumentException e) {
            throw recipe.refuse("cannot be: " + e.getMessage());
        }
        Class<? extends Method> type = entry.builder().type();
        if (!type.isInstance(method)) {
            throw recipe.refuse("cannot be: its maker gives a "
                    + (method == null ? null : method.getClass().getName()) + "; it must be a " + type.getName());
        }
        String broken = StreamRules.broken(method, recipe.n());
        if (broken != null) {
            throw recipe.refuse("cannot run: " + broken);
        }
        return method;
    }

    private static Problems.Made made(
            String name, Extension.ProblemMaker maker, Settings settings, Problems.Given given) {
        Problem problem;
        try {
            problem = maker.make(settings, new Extension.Given(given.workers(), given.directory(), given.randomness()));
        } catch (IllegalArgumentException e) {
            throw settings.place().refuse("= " + name + " cannot be: " + e.getMessage());
        }
        if (problem.n() != given.workers() || !problem.type().equals(name)) {
            throw new IllegalStateException("the maker of problem " + name + " gave " + problem.type() + " for "
                    + problem.n() + " workers where " + given.workers() + " are due");
        }
        Long batch = settings.get(SampleKeys.BATCH);
        for (int i = 0; batch != null && i < problem.n(); i++) {
            if (problem.local(i).rows() == 0) {
                throw settings.place(SampleKeys.BATCH)
                        .refuse("= " + batch + " is not allowed; worker " + i + " has no samples: it must be full");
            }
        }
        return new Problems.Made(problem, settings);
    }
}
