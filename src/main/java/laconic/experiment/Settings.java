package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The validated values of a configuration file or one of its sections, with their source locations; immutable. */
public final class Settings {

    /** An error message lists up to this many names; of more, only the nearest. */
    static final int LISTED_MAX = 10;

    /** Obsolete keys of earlier releases. They are accepted and ignored. */
    private static final Set<String> OBSOLETE = Set.of("evaluate.by");

    private final List<Key<?>> keys;
    private final Place place;
    private final Map<String, Object> values;
    private final Map<String, Place> places;
    private final Map<String, String> notes;

    private Settings(
            List<Key<?>> keys,
            Place place,
            Map<String, Object> values,
            Map<String, Place> places,
            Map<String, String> notes) {
        this.keys = keys;
        this.place = place;
        this.values = values;
        this.places = places;
        this.notes = notes;
    }

    /**
     * Reads a whole file, whose substitutions may come from the environment.
     *
     * @param owner names the keys' owner in messages, such as {@code a member}
     * @throws BadInputException for an invalid key or value, or a file that is unreadable or no HOCON
     */
    public static Settings read(Path file, List<Key<?>> keys, String owner) {
        ConfigObject root = Hocon.read(file, List.of());
        return read(root, Place.whole(root), keys, owner);
    }

    /** Like {@link #read(Path, List, String)} for a text, which messages call {@code source}. */
    public static Settings parse(String text, String source, List<Key<?>> keys, String owner) {
        ConfigObject root = Hocon.parse(text, source, List.of());
        return read(root, Place.whole(root), keys, owner);
    }

    /**
     * Reads a section.
     *
     * @param owner names the keys' owner in messages, such as {@code mcm} or {@code this section}
     * @throws BadInputException for an unknown key, a value that is not allowed, or a required key that is missing
     */
    static Settings read(ConfigObject object, Place place, List<Key<?>> keys, String owner) {
        return read(object, place, keys, owner, unknown -> "");
    }

    /** @param hint for an unknown key, the end of its message */
    static Settings read(
            ConfigObject object, Place place, List<Key<?>> keys, String owner, UnaryOperator<String> hint) {
        // In file order, so that the file's first mistake is reported.
        List<Map.Entry<String, ConfigValue>> given = object.entrySet().stream()
                .filter(entry -> entry.getValue().valueType() != ConfigValueType.NULL)
                .sorted(Comparator.comparingInt((Map.Entry<String, ConfigValue> entry) ->
                                entry.getValue().origin().lineNumber())
                        .thenComparing(Map.Entry::getKey))
                .toList();
        Map<String, Object> values = new LinkedHashMap<>();
        Map<String, Place> places = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> entry : given) {
            String name = entry.getKey();
            Place at = place.inside(name, entry.getValue().origin());
            if (OBSOLETE.contains(at.path())) {
                places.put(name, at);
                continue;
            }
            Key<?> key = keys.stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> at.refuse(
                                    "is not a key of " + owner + "; " + alternatives(name, keys) + hint.apply(name))
                            .ofUnknown(at.path()));
            values.put(name, key.kind().parse(entry.getValue(), at));
            places.put(name, at);
        }
        for (Key<?> key : keys) {
            if (!values.containsKey(key.name())) {
                if (key.required()) {
                    throw new Place(place.inside(key.name()), place.source())
                            .refuse("is missing; it must be " + key.kind().allowed());
                }
                values.put(key.name(), key.fallback());
            }
        }
        return new Settings(keys, place, values, places, Map.of());
    }

    static Settings defaults(List<Key<?>> keys, String path) {
        return read(com.typesafe.config.ConfigFactory.empty().root(), new Place(path, "the defaults"), keys, path);
    }

    private static String alternatives(String name, List<Key<?>> keys) {
        List<String> names = keys.stream().map(Key::name).toList();
        List<String> within = keys.stream()
                .filter(key -> key.kind().has(name))
                .map(key -> key.name() + "." + name)
                .toList();
        if (!within.isEmpty()) {
            return "take " + String.join(" or ", within);
        }
        return names.isEmpty()
                ? "it has none"
                : names.size() <= LISTED_MAX
                        ? "its keys are " + String.join(", ", names)
                        : "the nearest are " + nearest(name, names);
    }

    /** The suggestions for a misspelled name. */
    public static String nearest(String name, List<String> names) {
        return names.stream()
                .sorted(Comparator.comparingInt(each -> distance(name, each)))
                .limit(3)
                .collect(Collectors.joining(", "));
    }

    /** Levenshtein's distance. */
    private static int distance(String a, String b) {
        int[] row = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }

    /** The value of a key of this section. */
    @SuppressWarnings("unchecked")
    public <T> T get(Key<T> key) {
        if (!values.containsKey(key.name())) {
            throw new IllegalArgumentException(key.name() + " is not a key of section " + place.path());
        }
        return (T) values.get(key.name());
    }

    /** The value of an optional whole number, or {@code otherwise} if it is absent. */
    int intOr(Key<Long> key, int otherwise) {
        return get(key) == null ? otherwise : get(key).intValue();
    }

    /** Whether the file sets the value, rather than the default. */
    public boolean given(Key<?> key) {
        return places.containsKey(key.name());
    }

    /** The paths of the obsolete keys in the file. */
    public List<String> obsoleteKeys() {
        Stream<String> own = places.values().stream().map(Place::path).filter(OBSOLETE::contains);
        Stream<String> inside = values.values().stream()
                .filter(Settings.class::isInstance)
                .flatMap(section -> ((Settings) section).obsoleteKeys().stream());
        return Stream.concat(own, inside).toList();
    }

    /** Whether this section declares the key. */
    public boolean has(Key<?> key) {
        return values.containsKey(key.name());
    }

    /** The value's location; the section's location for a default. */
    public Place place(Key<?> key) {
        Place at = places.get(key.name());
        return at == null ? new Place(place.inside(key.name()), place.source()) : at;
    }

    Place place() {
        return place;
    }

    /** The key's value, or {@code otherwise} if the section lacks the key or its value. */
    <T> T getOr(Key<T> key, T otherwise) {
        return has(key) && get(key) != null ? get(key) : otherwise;
    }

    /** A copy with another value of a key, and a note on its origin (null for none). */
    public <T> Settings with(Key<T> key, T value, String note) {
        Map<String, Object> changed = new LinkedHashMap<>(values);
        changed.put(key.name(), value);
        Map<String, String> noted = new LinkedHashMap<>(notes);
        if (note != null) {
            noted.put(key.name(), note);
        }
        return new Settings(keys, place, changed, places, noted);
    }

    Settings without(Key<?> key) {
        List<Key<?>> rest = keys.stream().filter(each -> each != key).toList();
        return new Settings(rest, place, values, places, notes);
    }

    /** The notes on values that were computed, by key. */
    public Map<String, String> notes() {
        return notes;
    }

    /** A key's value as HOCON. */
    public String textOf(String name) {
        return keys.stream()
                .filter(key -> key.name().equals(name))
                .map(this::valueText)
                .findFirst()
                .orElseThrow();
    }

    private <T> String valueText(Key<T> key) {
        return key.kind().text(get(key));
    }

    String text() {
        return keys.stream().flatMap(this::line).collect(Collectors.joining());
    }

    private <T> Stream<String> line(Key<T> key) {
        T value = get(key);
        if (key.absent(value)) {
            return Stream.empty();
        }
        String text = valueText(key);
        String note = notes.get(key.name());
        return Stream.of((note == null ? "" : "# " + note + "\n") + key.name() + (text.startsWith("{") ? " " : " = ")
                + text + "\n");
    }

    /** The kind of a nested section with these keys. */
    public static Kind<Settings> kind(List<Key<?>> keys, String owner) {
        return new Kind<>() {
            @Override
            public String allowed() {
                return "a section { … }";
            }

            @Override
            public Settings parse(ConfigValue value, Place place) {
                if (!(value instanceof ConfigObject object)) {
                    String names = keys.stream().map(Key::name).collect(Collectors.joining(", "));
                    throw place.refuse(value, "a section { … } with the keys " + names);
                }
                return read(object, place, keys, owner);
            }

            @Override
            public String text(Settings value) {
                return braces(value.text());
            }

            @Override
            public List<Key<?>> keys() {
                return keys;
            }
        };
    }

    /** A section with keys that all have defaults. */
    public static Key<Settings> section(String name, List<Key<?>> keys, String meaning) {
        return Key.of(name, kind(keys, name), defaults(keys, name), meaning);
    }

    static String braces(String lines) {
        return lines.isEmpty() ? "{}" : "{\n" + lines.indent(2) + "}";
    }
}
