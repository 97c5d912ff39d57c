package laconic.node;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An evaluation metric by which models are ranked: a column name, and whether higher or lower values are better. */
public record Measure(String column, boolean highest) {

    /** Describes the syntax of {@link #parse}, for error messages. */
    public static final String ALLOWED =
            "a column of evaluations, such as accuracy, test_loss or perplexity; others with highest or lowest before them, as in highest f1";

    private static final Pattern SYNTAX = Pattern.compile("(?:(highest|lowest) +)?(\\S+)");

    /** The built-in columns that an evaluation fills. */
    private static final Set<Column> MEASURED =
            Set.of(Column.LOSS, Column.GAP, Column.GRAD_NORM_SQ, Column.ACCURACY, Column.CONSENSUS_DISTANCE);

    /** Null if the text names no column, or does not say which values are better. */
    public static Measure parse(String text) {
        Matcher match = SYNTAX.matcher(text.strip());
        if (!match.matches()) {
            return null;
        }
        String column = match.group(2);
        boolean named = Column.of(column) == null ? Column.isFree(column) : MEASURED.contains(Column.of(column));
        Boolean highest = match.group(1) == null
                ? highestIsBest(column)
                : Boolean.valueOf(match.group(1).equals("highest"));
        return named && highest != null ? new Measure(column, highest) : null;
    }

    /** Null if the name does not imply a direction. */
    private static Boolean highestIsBest(String column) {
        boolean lowest = column.matches(".*(loss|perplexity)") || Column.of(column) != null;
        return column.endsWith("accuracy") ? Boolean.TRUE : lowest ? Boolean.FALSE : null;
    }

    /** The inverse of {@link #parse}. */
    public String text() {
        return (Boolean.valueOf(highest).equals(highestIsBest(column)) ? "" : highest ? "highest " : "lowest ")
                + column;
    }

    public double of(Row row) {
        return row.get(column);
    }

    /** Whether {@code row} is better than {@code than}, which may be null. Any value is better than a missing one. */
    public boolean isBetter(Row row, Row than) {
        double value = of(row);
        double best = than == null ? Double.NaN : of(than);
        return Double.isNaN(best) ? !Double.isNaN(value) : highest ? value > best : value < best;
    }
}
