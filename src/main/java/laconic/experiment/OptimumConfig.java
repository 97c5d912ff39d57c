package laconic.experiment;

/** The experiment's key {@code optimum}: whether f*, the reference for the gap, is to be computed, or its value (NaN if unknown). */
public record OptimumConfig(boolean sought, double value) {

    static final OptimumConfig AUTO = new OptimumConfig(true, Double.NaN);
    public static final OptimumConfig NONE = new OptimumConfig(false, Double.NaN);

    boolean none() {
        return !sought && Double.isNaN(value);
    }

    static Kind<OptimumConfig> kind() {
        Kind<Double> number = Kind.number("a number", x -> true);
        return Kind.of(
                "auto, none, or a number",
                value -> switch (String.valueOf(value.unwrapped())) {
                    case "auto" -> AUTO;
                    case "none" -> NONE;
                    default ->
                        Hocon.as(number, value)
                                .map(known -> new OptimumConfig(false, known))
                                .orElse(null);
                },
                value -> value.sought ? "auto" : value.none() ? "none" : number.text(value.value));
    }
}
