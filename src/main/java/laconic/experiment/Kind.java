package laconic.experiment;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The type of a configuration value: what is allowed, how to parse it to an immutable {@code T}, and how to write it. */
public interface Kind<T> {

    /** Bits, or bits per second, with their unit. */
    Pattern RATE = Pattern.compile("(\\d+\\.?\\d*(?:[eE][+-]?\\d+)?)\\s*([kMG]?)bit(?:/s)?");

    /** The allowed values, as a phrase that follows "it must be". */
    String allowed();

    /** Parses a value. Throws {@link BadInputException} if it is not allowed. */
    T parse(ConfigValue value, Place place);

    /** HOCON that {@link #parse} turns into an equal value. */
    String text(T value);

    /** The keys of a section; empty if the value is no section. */
    default List<Key<?>> keys() {
        return List.of();
    }

    /** Whether a section of this kind may have such a key. */
    default boolean has(String key) {
        return keys().stream().anyMatch(each -> each.name().equals(key));
    }

    /** A kind of scalar values. {@code reader} returns null for a value that is not allowed. */
    static <T> Kind<T> of(String allowed, Function<ConfigValue, T> reader, Function<T, String> writer) {
        return parsed(
                allowed,
                (value, place) -> {
                    T parsed = reader.apply(value);
                    if (parsed == null) {
                        throw place.refuse(value, allowed);
                    }
                    return parsed;
                },
                writer);
    }

    /** A kind whose parser throws its own error for a value that is not allowed. */
    static <T> Kind<T> parsed(String allowed, BiFunction<ConfigValue, Place, T> parser, Function<T, String> writer) {
        return new Kind<>() {
            @Override
            public String allowed() {
                return allowed;
            }

            @Override
            public T parse(ConfigValue value, Place place) {
                return parser.apply(value, place);
            }

            @Override
            public String text(T value) {
                return writer.apply(value);
            }
        };
    }

    /** A finite number with a condition. */
    static Kind<Double> number(String allowed, DoublePredicate condition) {
        return of(
                allowed,
                value -> {
                    double number = numberOf(value);
                    return Double.isFinite(number) && condition.test(number) ? number : null;
                },
                Decimal::exact);
    }

    static Kind<Double> above(double bound) {
        return number("a number above " + Decimal.exact(bound), x -> x > bound);
    }

    static Kind<Double> atLeast(double bound) {
        return number("a number of at least " + Decimal.exact(bound), x -> x >= bound);
    }

    /** A number in (0, 1]. */
    static Kind<Double> share() {
        return number("a number in (0, 1]", x -> x > 0 && x <= 1);
    }

    /** A number in [0, 1). */
    static Kind<Double> probability() {
        return number("a number in [0, 1)", x -> x >= 0 && x < 1);
    }

    /** A whole number in [least, most]. */
    static Kind<Long> whole(long least, long most) {
        String allowed = most == Long.MAX_VALUE
                ? least == Long.MIN_VALUE ? "a whole number of 64 bits" : "a whole number of at least " + least
                : "a whole number from " + least + " to " + most;
        return of(allowed, value -> wholeOf(value, least, most), String::valueOf);
    }

    private static Long wholeOf(ConfigValue value, long least, long most) {
        Object raw = value.unwrapped();
        double number = numberOf(value);
        boolean exact = raw instanceof Long || raw instanceof Integer;
        long whole = exact ? ((Number) raw).longValue() : (long) number;
        return Double.isNaN(number) || !exact && whole != number || whole < least || whole > most ? null : whole;
    }

    /** A number of bits of at least 1, which may have a unit. */
    static Kind<Long> bits() {
        return of(
                "a whole number of at least 1, or with a unit, such as 10 Mbit",
                value -> {
                    Matcher matcher =
                            RATE.matcher(String.valueOf(value.unwrapped()).strip());
                    double bits =
                            matcher.matches() ? Double.parseDouble(matcher.group(1)) * scale(matcher.group(2)) : 0;
                    return bits >= 1 && bits < Long.MAX_VALUE
                            ? Long.valueOf((long) bits)
                            : wholeOf(value, 1, Long.MAX_VALUE);
                },
                String::valueOf);
    }

    /** Seconds above 0, which may have a unit. */
    static Kind<Double> seconds() {
        return of(
                "a number of seconds above 0, or with a unit, such as 10s or 2m",
                value -> {
                    Long nanos = nanos(value);
                    double seconds = nanos == null ? numberOf(value) : nanos / 1e9;
                    return seconds > 0 && seconds < Double.POSITIVE_INFINITY ? seconds : null;
                },
                Decimal::exact);
    }

    /** true or false, or HOCON's other words for them. */
    static Kind<Boolean> flag() {
        return of(
                "true or false",
                value -> switch (String.valueOf(value.unwrapped())) {
                    case "true", "on", "yes" -> true;
                    case "false", "off", "no" -> false;
                    default -> null;
                },
                String::valueOf);
    }

    /** Text that fits a pattern. */
    static Kind<String> text(String allowed, String pattern) {
        return of(
                allowed,
                value -> {
                    String text = String.valueOf(value.unwrapped());
                    return isScalar(value) && text.matches(pattern) ? text : null;
                },
                ConfigUtil::quoteString);
    }

    /** A constant of an enum, written in lower case with dashes. */
    static <E extends Enum<E>> Kind<E> choice(Class<E> type) {
        List<E> constants = List.of(type.getEnumConstants());
        String names = String.join(", ", constants.stream().map(Kind::name).toList());
        return of(
                (constants.size() > 1 ? "one of " : "") + names,
                value -> constants.stream()
                        .filter(constant -> name(constant).equals(value.unwrapped()))
                        .findFirst()
                        .orElse(null),
                Kind::name);
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Either {@code word}, which parses to null, or a value of another kind. */
    static <T> Kind<T> orWord(String word, Kind<T> other) {
        return new Key.OrWord<>(word, other);
    }

    /** A number, or the word {@code theory}, which parses to empty. */
    static Kind<OptionalDouble> orTheory(Kind<Double> number) {
        return of(
                number.allowed() + ", or theory",
                value -> "theory".equals(value.unwrapped())
                        ? OptionalDouble.empty()
                        : Hocon.as(number, value).map(OptionalDouble::of).orElse(null),
                value -> value.isEmpty() ? "theory" : number.text(value.getAsDouble()));
    }

    /** A time of at least 0 with its unit, in nanoseconds. */
    static Kind<Long> duration() {
        return of("a duration with its unit, such as 10ms or 2s", Kind::nanos, nanos -> nanos + "ns");
    }

    private static Long nanos(ConfigValue value) {
        double number = numberOf(value);
        if (value.valueType() == ConfigValueType.NUMBER && number == 0) {
            return 0L;
        }
        if (value.valueType() != ConfigValueType.STRING || !Double.isNaN(number)) {
            return null;
        }
        try {
            long nanos = value.atKey("value").getDuration("value", TimeUnit.NANOSECONDS);
            return nanos < 0 ? null : nanos;
        } catch (ConfigException e) {
            return null;
        }
    }

    /** Bits per second above 0. */
    static Kind<Double> rate() {
        return of(
                "bits per second, such as 10 Mbit or 1 Gbit, or unlimited",
                value -> {
                    String text = String.valueOf(value.unwrapped()).strip();
                    if (text.equals("unlimited")) {
                        return Double.POSITIVE_INFINITY;
                    }
                    Matcher matcher = RATE.matcher(text);
                    double rate =
                            matcher.matches() ? Double.parseDouble(matcher.group(1)) * scale(matcher.group(2)) : 0;
                    return rate > 0 && rate < Double.POSITIVE_INFINITY ? rate : null;
                },
                rate -> rate == Double.POSITIVE_INFINITY ? "unlimited" : Decimal.exact(rate) + " bit");
    }

    private static double scale(String prefix) {
        return switch (prefix) {
            case "k" -> 1e3;
            case "M" -> 1e6;
            case "G" -> 1e9;
            default -> 1;
        };
    }

    /** A list of one kind. Scalars may also be one comma-separated string, as from an environment variable. */
    static <T> Kind<List<T>> listOf(Kind<T> element) {
        String allowed = "a list of elements, each " + element.allowed();
        return parsed(
                allowed,
                (value, place) -> {
                    List<ConfigValue> given = new ArrayList<>();
                    if (value instanceof ConfigList list) {
                        given.addAll(list);
                    } else if (value.valueType() == ConfigValueType.STRING
                            && element.keys().isEmpty()) {
                        for (String text : ((String) value.unwrapped()).split(",")) {
                            given.add(
                                    ConfigValueFactory.fromAnyRef(text.strip()).withOrigin(value.origin()));
                        }
                    } else {
                        throw place.refuse(value, allowed);
                    }
                    List<T> parsed = new ArrayList<>();
                    for (ConfigValue each : given) {
                        Place at = Place.of(place.path() + "[" + parsed.size() + "]", each.origin());
                        parsed.add(element.parse(each, at));
                    }
                    return List.copyOf(parsed);
                },
                value -> "["
                        + String.join(", ", value.stream().map(element::text).toList()) + "]");
    }

    private static boolean isScalar(ConfigValue value) {
        return value.valueType() != ConfigValueType.OBJECT && value.valueType() != ConfigValueType.LIST;
    }

    /** The numeric value, also of a string, as environment substitutions are; else NaN. */
    private static double numberOf(ConfigValue value) {
        if (value.unwrapped() instanceof Number number) {
            return number.doubleValue();
        }
        boolean decimal = value.valueType() == ConfigValueType.STRING
                && ((String) value.unwrapped()).matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
        return decimal ? Double.parseDouble((String) value.unwrapped()) : Double.NaN;
    }
}
