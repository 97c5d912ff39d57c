package laconic.experiment;

import com.typesafe.config.ConfigValue;

/**
 * A typed configuration key of an experiment file or a member's file, with its default and description.
 *
 * @param required whether there is no default
 * @param fallback the default; null also stands for the word of {@link Kind#orWord}
 * @param meaning a one-line description
 */
public record Key<T>(String name, Kind<T> kind, boolean required, T fallback, String meaning) {

    /** A key with a default. */
    public static <T> Key<T> of(String name, Kind<T> kind, T fallback, String meaning) {
        return new Key<>(name, kind, false, fallback, meaning);
    }

    /** A key that must be given. */
    public static <T> Key<T> required(String name, Kind<T> kind, String meaning) {
        return new Key<>(name, kind, true, null, meaning);
    }

    /** A key whose value is null if it is absent. */
    public static <T> Key<T> optional(String name, Kind<T> kind, String meaning) {
        return new Key<>(name, kind, false, null, meaning);
    }

    public Key<T> defaulting(T other) {
        return new Key<>(name, kind, false, other, meaning);
    }

    /** The default as one line of HOCON; a dash if there is none. */
    public String defaultText() {
        return required ? "required" : absent(fallback) ? "–" : inLine(kind.text(fallback));
    }

    private static String inLine(String lines) {
        return lines.replaceAll("\\{\\s+", "{ ").replaceAll("\\s+}", " }").replaceAll("\\s*\n\\s*", ", ");
    }

    /** Whether a value is written by leaving the key out. */
    boolean absent(T value) {
        return value == null && !(kind instanceof OrWord);
    }

    record OrWord<T>(String word, Kind<T> other) implements Kind<T> {

        @Override
        public String allowed() {
            return other.allowed() + ", or " + word;
        }

        @Override
        public T parse(ConfigValue value, Place place) {
            if (word.equals(value.unwrapped())) {
                return null;
            }
            return Hocon.as(other, value).orElseThrow(() -> place.refuse(value, allowed()));
        }

        @Override
        public String text(T value) {
            return value == null ? word : other.text(value);
        }
    }
}
