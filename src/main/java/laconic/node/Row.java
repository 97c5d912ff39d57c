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

    /**
     * Who takes part in a gossip run.
     *
     * @deprecated {@link Row#count} has each number
     */
    @Deprecated
    public record Membership(int livePeers, int suspendedEdges, int epoch, long abandonedFlows) {

        /** The value in a run with a server. */
        public static final Membership NONE = new Membership(-1, -1, -1, -1);
    }

    /**
     * A row with a value for each column, in column order.
     *
     * @deprecated use {@link #set}, which names each column
     */
    @Deprecated
    public Row(
            long round,
            long nanos,
            double loss,
            double gap,
            double gradNormSq,
            double accuracy,
            long upBits,
            long downBits,
            long gossipBits,
            long resyncBits,
            double theoryBits,
            long wireBytes,
            int participants,
            int responders,
            long resyncs,
            int stalenessMax,
            double consensusDistance,
            Membership membership) {
        set(Column.ROUND, round).set(Column.TIME_S, nanos / 1e9);
        set(Column.LOSS, loss).set(Column.GAP, gap).set(Column.GRAD_NORM_SQ, gradNormSq);
        set(Column.ACCURACY, accuracy).set(Column.UP_BITS, upBits).set(Column.DOWN_BITS, downBits);
        set(Column.GOSSIP_BITS, gossipBits).set(Column.RESYNC_BITS, resyncBits).set(Column.THEORY_BITS, theoryBits);
        set(Column.WIRE_BYTES, wireBytes).set(Column.PARTICIPANTS, participants).set(Column.RESPONDERS, responders);
        set(Column.RESYNCS, resyncs).set(Column.STALENESS_MAX, stalenessMax);
        set(Column.CONSENSUS_DISTANCE, consensusDistance).set(Column.LIVE_PEERS, membership.livePeers);
        set(Column.SUSPENDED_EDGES, membership.suspendedEdges).set(Column.EPOCH, membership.epoch);
        set(Column.ABANDONED_FLOWS, membership.abandonedFlows);
    }

    /** @deprecated {@link #get} of {@link Column#ACCURACY} */
    @Deprecated
    public double accuracy() {
        return get(Column.ACCURACY);
    }

    /** @deprecated {@link #count} of {@link Column#WIRE_BYTES} */
    @Deprecated
    public long wireBytes() {
        return count(Column.WIRE_BYTES);
    }

    /** @deprecated {@link #count} of {@link Column#PARTICIPANTS} */
    @Deprecated
    public int participants() {
        return (int) count(Column.PARTICIPANTS);
    }

    /** @deprecated {@link #count} of {@link Column#RESPONDERS} */
    @Deprecated
    public int responders() {
        return (int) count(Column.RESPONDERS);
    }

    /** @deprecated {@link #count} of {@link Column#LIVE_PEERS} and the columns after it */
    @Deprecated
    public Membership membership() {
        return new Membership(
                (int) count(Column.LIVE_PEERS),
                (int) count(Column.SUSPENDED_EDGES),
                (int) count(Column.EPOCH),
                count(Column.ABANDONED_FLOWS));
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
