package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A catalogue entry, such as a method or compressor, with the settings from the section whose {@code type} names it. */
public record Part<B>(Entry<B> entry, Settings settings) {
    private static final Kind<String> NAME = Kind.text("the name of a part", "[A-Za-z0-9-]+");

    /** The section's {@code type}. */
    public String name() {
        return entry.name();
    }

    public Part<B> with(Settings changed) {
        return new Part<>(entry, changed);
    }

    /** The section's lines, the type first. */
    public String text() {
        return Extensions.all().comment(entry) + "type = " + entry.name() + "\n" + settings.text();
    }

    static <B> Part<B> plain(Entry<B> entry) {
        return new Part<>(entry, Settings.defaults(entry.keys(), entry.name()));
    }

    static <B> Kind<Part<B>> kind(List<Entry<B>> entries) {
        return kind(() -> entries, part -> {}, "");
    }

    /**
     * A section whose type is one of the given parts, to which extensions may add theirs.
     *
     * @param parts evaluated lazily, so that a part may nest parts of the same list
     * @param check throws where a part's settings contradict each other
     */
    static <B> Kind<Part<B>> kind(Supplier<List<Entry<B>>> parts, Consumer<Part<B>> check) {
        return kind(parts, check, ", and LACONIC_CLASSPATH adds your own");
    }

    private static <B> Kind<Part<B>> kind(Supplier<List<Entry<B>>> parts, Consumer<Part<B>> check, String more) {
        return new Kind<>() {
            @Override
            public String allowed() {
                return "{ type = … } with one of the types " + names();
            }

            private String names() {
                return parts.get().stream().map(Entry::name).collect(Collectors.joining(", "));
            }

            @Override
            public Part<B> parse(ConfigValue value, Place place) {
                if (!(value instanceof ConfigObject object)) {
                    throw place.refuse(value, allowed());
                }
                ConfigValue type = object.get("type");
                if (type == null) {
                    throw place.refuse("has no type; it must be " + allowed());
                }
                Place at = place.inside("type", type.origin());
                String name = NAME.parse(type, at).toLowerCase(Locale.ROOT); // Papers write EF21, not ef21.
                for (Entry<B> entry : parts.get()) {
                    if (entry.name().equals(name)) {
                        Part<B> part = new Part<>(
                                entry,
                                Settings.read(
                                        object.withoutKey("type"), place, entry.keys(), entry.name(), this::elsewhere));
                        check.accept(part);
                        return part;
                    }
                }
                String extension = Extensions.named(type.origin().comments());
                if (extension != null) {
                    throw at.refuse("= " + name + " is of the extension " + extension
                            + ", which is not on the class path here; LACONIC_CLASSPATH must name its jar");
                }
                List<String> names = parts.get().stream().map(Entry::name).toList();
                throw names.size() <= Settings.LISTED_MAX
                        ? at.refuse(type, "one of " + names())
                        : at.refuse("= " + name + " is not allowed; the nearest are " + Settings.nearest(name, names)
                                + "; laconic list has all " + names.size() + more);
            }

            /** Where a key belongs that the chosen type lacks; empty if it is unknown everywhere. */
            private String elsewhere(String key) {
                if (has(key)) {
                    return "; other types have it, such as "
                            + typesWith(key).limit(3).collect(Collectors.joining(", "));
                }
                return isAmong(ExperimentKeys.ALL, key) ? "; " + key + " belongs outside all sections" : "";
            }

            private Stream<String> typesWith(String key) {
                return parts.get().stream()
                        .filter(entry -> isAmong(entry.keys(), key))
                        .map(Entry::name);
            }

            @Override
            public boolean has(String key) {
                return typesWith(key).findAny().isPresent();
            }

            @Override
            public String text(Part<B> value) {
                return Settings.braces(value.text());
            }
        };
    }

    private static boolean isAmong(List<Key<?>> keys, String name) {
        return keys.stream().anyMatch(each -> each.name().equals(name));
    }
}
