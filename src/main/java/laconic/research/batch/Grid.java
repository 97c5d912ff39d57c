package laconic.research.batch;

import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import laconic.experiment.BadInputException;
import laconic.experiment.Decimal;
import laconic.experiment.Hocon;

/** A sweep's parameter grid: every combination of the keys' values, the last key varying fastest. Each key has at least one value. */
public record Grid(Map<String, List<String>> axes) {

    private static final int POINTS_MAX = 10_000;
    private static final Pattern POWERS = Pattern.compile("2\\^(-?\\d{1,3})(?:\\.\\.2\\^(-?\\d{1,3}))?");
    private static final Pattern WHOLE = Pattern.compile("(-?\\d{1,9})\\.\\.(-?\\d{1,9})");

    /**
     * Parses {@code key=v1,v2,…} of the option {@code name}. A value may be a section in braces, an integer range {@code 1..5}, or powers
     * of two {@code 2^-6..2^3}. Equal values, such as 0.5 and 0.50, count once. Repeating a key adds values.
     */
    public static Grid parse(String name, List<String> options) {
        Map<String, List<String>> axes = new LinkedHashMap<>();
        Map<String, Map<ConfigValue, String>> all = new HashMap<>();
        for (String option : options) {
            int equals = option.indexOf('=');
            String key = equals < 1 ? "" : option.substring(0, equals).strip();
            Map<ConfigValue, String> values = all.computeIfAbsent(key, any -> new LinkedHashMap<>());
            for (String part : split(option.substring(equals + 1))) {
                for (String value : expanded(part.strip(), name + " " + option)) {
                    if (key.isEmpty() || value.isEmpty()) {
                        throw new BadInputException(name + " " + option + " is not of the form key=value,value,…");
                    }
                    values.putIfAbsent(Hocon.value(value, name + " " + option), value);
                }
            }
            axes.put(key, List.copyOf(values.values()));
            if (axes.values().stream().mapToDouble(List::size).reduce(1, (a, b) -> a * b) > POINTS_MAX) {
                throw new BadInputException(name + " " + option + " makes more than " + POINTS_MAX + " runs");
            }
        }
        return new Grid(axes);
    }

    public List<Map<String, String>> points() {
        List<Map<String, String>> points = List.of(Map.of());
        for (Map.Entry<String, List<String>> axis : axes.entrySet()) {
            points = points.stream()
                    .flatMap(point ->
                            axis.getValue().stream().map(value -> Study.with(point, Map.of(axis.getKey(), value))))
                    .toList();
        }
        return points;
    }

    /** Splits at commas outside braces, brackets and quotes. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int depth = 0;
        boolean quoted = false;
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            quoted ^= c == '"';
            depth += quoted ? 0 : c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
            if (c == ',' && depth == 0 && !quoted) {
                parts.add(text.substring(from, i));
                from = i + 1;
            }
        }
        parts.add(text.substring(from));
        return parts;
    }

    private static List<String> expanded(String value, String option) {
        Matcher powers = POWERS.matcher(value);
        Matcher whole = WHOLE.matcher(value);
        boolean power = powers.matches();
        if (!power && !whole.matches()) {
            return List.of(value);
        }
        Matcher range = power ? powers : whole;
        int from = Integer.parseInt(range.group(1));
        int to = range.group(2) == null ? from : Integer.parseInt(range.group(2));
        if (from > to || to - from >= POINTS_MAX) {
            throw new BadInputException(option + ": " + value + " must go up, by less than " + POINTS_MAX + " values");
        }
        return IntStream.rangeClosed(from, to)
                .mapToObj(k -> power ? Decimal.exact(Math.scalb(1.0, k)) : Integer.toString(k))
                .toList();
    }
}
