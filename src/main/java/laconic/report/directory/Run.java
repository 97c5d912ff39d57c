package laconic.report.directory;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.compat.StoredText;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.node.Column;
import laconic.node.Report.Finished.Cause;
import laconic.node.Row;

/**
 * A finished run as read from its directory: evaluated rounds, summary, experiment text and incidents.
 *
 * @param rounds those that were evaluated, at least one
 * @param summary the fields of {@code summary.json} in file order
 * @param experiment the resolved experiment file, empty where there is none
 * @param marks its incidents, in no order
 * @param peers the gossip topology; null with a server, or if unknown
 * @param validations a trainer's own evaluations as rows, if {@link ValidationCurve} has added them
 */
public record Run(
        String name,
        String method,
        long seed,
        List<Row> rounds,
        Map<String, Object> summary,
        String experiment,
        List<IncidentMark> marks,
        TopologyFile peers,
        List<Row> validations) {

    public static final String TOTAL_BITS = "total_bits";
    public static final String BITS_PER_WORKER = "bits_per_worker";
    public static final String TOTAL_BYTES = "total_bytes";
    public static final String BYTES_PER_WORKER = "bytes_per_worker";
    public static final String EPOCHS = "epochs";
    public static final String AUTOMATIC = "automatic settings";

    private static final Pattern SCRIPT = Pattern.compile("\\btype = process\\b");

    /** A run without incidents and topology. */
    public Run(
            String name, String method, long seed, List<Row> rounds, Map<String, Object> summary, String experiment) {
        this(name, method, seed, rounds, summary, experiment, List.of(), null, List.of());
    }

    public Run named(String other) {
        return new Run(other, method, seed, rounds, summary, experiment, marks, peers, validations);
    }

    Run withValidations(List<Row> rows) {
        return new Run(name, method, seed, rounds, summary, experiment, marks, peers, rows);
    }

    /** A copy whose rows are the trainer's own evaluations. It needs at least one. */
    public Run validated() {
        return new Run(name, method, seed, validations, summary, experiment);
    }

    /** The method as the user knows it. The automatic settings are more than the method that they run. */
    public String methodLabel() {
        Map<String, String> keys =
                hasScript() ? Experiment.values(ExperimentFile.parse(experiment).experiment()) : Map.of();
        if (!"auto".equals(keys.get("local.steps")) || keys.containsKey("preset")) {
            return method;
        }
        return keys.containsKey("topology.type") ? AUTOMATIC + " with gossip" : AUTOMATIC;
    }

    /** False if the column {@code loss} only repeats a script's training loss. */
    public boolean hasEvaluatedLoss() {
        return rounds.stream().anyMatch(row -> !Double.isNaN(Row.evaluatedLoss(row)));
    }

    /** A copy with only the last row and the summary. */
    public Run ended() {
        return new Run(name, method, seed, List.of(rounds.get(rows() - 1)), summary, "");
    }

    /** Why the run has ended. */
    public Cause cause() {
        return StoredText.cause(String.valueOf(summary.get("stop_reason")));
    }

    /** As {@link RunEnd#word}, also for an earlier release's summary. */
    public String outcome() {
        return RunEnd.current(text("outcome"), cause());
    }

    public boolean isFinished() {
        return outcome().equals(RunEnd.FINISHED.word());
    }

    /** One value per evaluated round; NaN where unknown. */
    public double[] column(Column column) {
        return rounds.stream().mapToDouble(row -> row.get(column)).toArray();
    }

    /** The values of a standard, problem-specific or derived column. */
    public double[] column(String key) {
        ToDoubleFunction<Row> value = switch (key) {
            case TOTAL_BITS -> Row::totalBits;
            case BITS_PER_WORKER -> row -> row.totalBits() / number("workers");
            case TOTAL_BYTES -> row -> (double) row.totalBits() / Byte.SIZE;
            case BYTES_PER_WORKER -> row -> row.totalBits() / number("workers") / Byte.SIZE;
            case EPOCHS -> row -> row.round() * number("epochs_per_round");
            default -> row -> row.get(key);
        };
        return rounds.stream().mapToDouble(value).toArray();
    }

    /** The names of the problem-specific columns. */
    public Set<String> further() {
        return rounds.get(rows() - 1).further().keySet();
    }

    public boolean hasScript() {
        return SCRIPT.matcher(experiment).find();
    }

    public int rows() {
        return rounds.size();
    }

    /** The value in the last row; NaN where unknown. */
    public double last(Column column) {
        return rounds.get(rows() - 1).get(column);
    }

    /** The last value of a column, or of a quantity that pages compute, such as {@code total_bits}; NaN where unknown. */
    public double last(String key) {
        return column(key)[rows() - 1];
    }

    /** Whether the column holds a finite value anywhere. */
    public boolean hasValues(Column column) {
        return hasValues(column.key());
    }

    public boolean hasValues(String key) {
        return rounds.stream().anyMatch(row -> Double.isFinite(row.get(key)));
    }

    /** Whether the column is above zero anywhere. */
    public boolean everPositive(Column column) {
        return rounds.stream().anyMatch(row -> row.get(column) > 0 && Double.isFinite(row.get(column)));
    }

    /** Payload bits up, down and between peers together, up to and including a row; unknown parts count nothing. */
    public double totalBits(int row) {
        return rounds.get(row).totalBits();
    }

    /** The first row whose gap is at most {@code target}. */
    public OptionalInt firstRowWithGap(double target) {
        double[] gap = column(Column.GAP);
        return IntStream.range(0, gap.length).filter(i -> gap[i] <= target).findFirst();
    }

    /** A field of the summary as text, a dash where it is absent. A fraction has six digits. */
    public String text(String key) {
        return textOf(summary.get(key));
    }

    private static String textOf(Object value) {
        if (value instanceof BigDecimal number) {
            boolean whole = number.stripTrailingZeros().scale() <= 0;
            return whole ? Decimal.exact(number.doubleValue()) : NumberText.number(number.doubleValue(), 6);
        }
        if (value instanceof Map<?, ?> fields) {
            return fields.entrySet().stream()
                    .map(field -> field.getKey() + " " + textOf(field.getValue()))
                    .collect(Collectors.joining(", "));
        }
        return value == null ? "–" : value.toString();
    }

    /** A field of the summary as a number, NaN where it is absent or no number. */
    public double number(String key) {
        return summary.get(key) instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    /** The texts of the summary's warnings. Earlier builds stored them as plain strings. */
    public List<String> warnings() {
        return summary.get("warnings") instanceof List<?> list
                ? list.stream()
                        .map(each -> String.valueOf(each instanceof Map<?, ?> warning ? warning.get("text") : each))
                        .toList()
                : List.of();
    }
}
