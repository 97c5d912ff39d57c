package laconic.node;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The metrics of one evaluated round, a line of {@code rounds.csv}: a value for each {@link Column} and each custom column of the problem.
 * The server or coordinator fills in the counters, and {@link laconic.node.evaluation.Hub} adds the evaluation. A reported row is not modified.
 */
public final class Row {

    private static final double[] EMPTY_VALUES = Column.ALL.stream()
            .mapToDouble(column -> column.kind() == Column.Kind.COUNT || column == Column.TIME_S ? 0 : Double.NaN)
            .toArray();

    private final double[] values = EMPTY_VALUES.clone();
    private final SortedMap<String, Double> further = new TreeMap<>();

    /** An empty row: the time and the counts that every run has are 0, and all other values are unknown. */
    public Row() {}

    /** @param value NaN if unknown, or -1 for an unknown count; counts are exact below 2^53 */
    public Row set(Column column, double value) {
        boolean unknown = value < 0 && column.kind() == Column.Kind.COUNT_IF_KNOWN;
        values[column.ordinal()] = unknown ? Double.NaN : value;
        return this;
    }

    /** Adds to a count; a sum with an unknown part is unknown. */
    public Row add(Column column, double count) {
        return set(column, get(column) + (count < 0 ? Double.NaN : count));
    }

    /** Sets a custom metric. Its name must be {@linkplain Column#isFree free}. */
    public Row set(String name, double value) {
        if (!Column.isFree(name)) {
            throw new IllegalArgumentException("a problem's column cannot be named \"" + name + "\"");
        }
        further.put(name, value);
        return this;
    }

    /** NaN if the value is unknown. */
    public double get(Column column) {
        return values[column.ordinal()];
    }

    /** The value of a built-in or custom column; NaN if it is unknown. */
    public double get(String key) {
        Column column = Column.of(key);
        return column == null ? further.getOrDefault(key, Double.NaN) : get(column);
    }

    /** The value as an integer; -1 if it is unknown. */
    public long count(Column column) {
        return Double.isNaN(get(column)) ? -1 : (long) get(column);
    }

    /** The problem's custom metrics, by name. */
    public SortedMap<String, Double> further() {
        return further;
    }

    /** How many values it has room for. */
    public int cells() {
        return values.length + further.size();
    }

    public long round() {
        return count(Column.ROUND);
    }

    /** The time on the host's clock. */
    public long nanos() {
        return Math.round(get(Column.TIME_S) * 1e9);
    }

    public double loss() {
        return get(Column.LOSS);
    }

    /** The loss from a training loop's {@code evaluate}; NaN without a row, and if the row holds only the training loss. */
    public static double evaluatedLoss(Row row) {
        return row == null || row.loss() == row.get("batch_loss") ? Double.NaN : row.loss();
    }

    public double gap() {
        return get(Column.GAP);
    }

    public double gradNormSq() {
        return get(Column.GRAD_NORM_SQ);
    }

    public long upBits() {
        return count(Column.UP_BITS);
    }

    public long downBits() {
        return count(Column.DOWN_BITS);
    }

    public long gossipBits() {
        return count(Column.GOSSIP_BITS);
    }

    public long resyncBits() {
        return count(Column.RESYNC_BITS);
    }

    public double theoryBits() {
        return get(Column.THEORY_BITS);
    }

    public long resyncs() {
        return count(Column.RESYNCS);
    }

    public int stalenessMax() {
        return (int) count(Column.STALENESS_MAX);
    }

    public double consensusDistance() {
        return get(Column.CONSENSUS_DISTANCE);
    }

    /** The payload bits in all directions; unknown parts count as 0. */
    public long totalBits() {
        return Math.max(0, upBits()) + Math.max(0, downBits()) + Math.max(0, gossipBits());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Row that && Arrays.equals(values, that.values) && further.equals(that.further);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(values) + further.hashCode();
    }

    @Override
    public String toString() {
        return Arrays.toString(values) + further;
    }
}
