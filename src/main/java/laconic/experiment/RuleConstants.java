package laconic.experiment;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The constants that a rule of theory has read, such as L and ω. The run's summary shows them beside the rule. */
final class RuleConstants {

    private final Map<String, Double> bySymbol = new LinkedHashMap<>();

    /** Returns the value. */
    double add(String symbol, double value) {
        bySymbol.put(symbol, value);
        return value;
    }

    void clear() {
        bySymbol.clear();
    }

    boolean isEmpty() {
        return bySymbol.isEmpty();
    }

    /** A problem gives infinity for a constant that it does not have. */
    boolean hasUnknown() {
        return bySymbol.containsValue(Double.POSITIVE_INFINITY);
    }

    String text() {
        return bySymbol.entrySet().stream()
                .map(entry -> entry.getKey() + " = " + Decimal.exact(entry.getValue()))
                .collect(Collectors.joining(", "));
    }
}
