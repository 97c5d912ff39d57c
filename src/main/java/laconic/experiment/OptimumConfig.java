package laconic.experiment;

/**
 * What the gap is measured against.
 *
 * @param sought whether it is computed
 * @param value f*, NaN where it is not known
 */
public record OptimumConfig(boolean sought, double value) {

    static final OptimumConfig AUTO = new OptimumConfig(true, Double.NaN);
    public static final OptimumConfig NONE = new OptimumConfig(false, Double.NaN);

    /** Whether there is none and none is sought. */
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
