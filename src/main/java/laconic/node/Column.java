package laconic.node;

import static laconic.node.Column.Kind.COUNT;
import static laconic.node.Column.Kind.COUNT_IF_KNOWN;
import static laconic.node.Column.Kind.NUMBER;
import static laconic.node.Column.Kind.NUMBER_IF_KNOWN;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A column of the metrics file {@code rounds.csv}. The order is that of the file and of frames. Bits and bytes are cumulative over all
 * nodes. A new column appears in files, frames and reports by itself; only set its value in the {@link Row}.
 */
public enum Column {
    ROUND(COUNT, "round", "", "finished rounds; 0 is the start"),
    TIME_S(
            Kind.TIME,
            "time",
            "s",
            "time since the start, without time in which a run had no server; virtual in the simulator"),
    LOSS(
            NUMBER,
            "loss",
            "",
            "loss of the method's model, or of the mean of the peers' models: the mean of the workers' losses on their own"
                    + " data"),
    GAP(NUMBER_IF_KNOWN, "gap", "", "loss − optimum; empty if the optimum is unknown"),
    GRAD_NORM_SQ(NUMBER_IF_KNOWN, "gradient norm²", "", "‖∇f‖² at the same model; empty for a script's model"),
    ACCURACY(NUMBER_IF_KNOWN, "accuracy", "", "share of correct answers on the test set, in [0, 1]; empty without one"),
    UP_BITS(COUNT, "uplink bits", "bit", "payload bits from workers to the server"),
    DOWN_BITS(COUNT, "downlink bits", "bit", "payload bits from the server to workers, once per receiver"),
    GOSSIP_BITS(COUNT, "gossip bits", "bit", "payload bits between peers, once per receiver"),
    RESYNC_BITS(COUNT, "repair bits", "bit", "part of the bits above that was repair"),
    THEORY_BITS(NUMBER_IF_KNOWN, "the paper's count", "bit", "the same payloads, as the method's paper counts them"),
    WIRE_BYTES(
            COUNT_IF_KNOWN,
            "wire bytes",
            "B",
            "all bytes sent over the network; empty in the simulator and in one JVM"),
    PARTICIPANTS(COUNT, "participants", "", "nodes sampled in this round"),
    RESPONDERS(COUNT, "responders", "", "nodes whose answer counted in this round"),
    RESYNCS(COUNT, "repairs", "", "repairs so far: rejoined nodes, repeated states and increments"),
    STALENESS_MAX(COUNT, "largest staleness", "rounds", "age of the oldest answer that counted"),
    CONSENSUS_DISTANCE(
            NUMBER_IF_KNOWN,
            "consensus distance",
            "",
            "(1/n) Σ ‖x_i − x̄‖² over live peers; this and all columns below are empty with a server"),
    LIVE_PEERS(COUNT_IF_KNOWN, "live peers", "", "peers that take part"),
    SUSPENDED_EDGES(COUNT_IF_KNOWN, "suspended edges", "", "edges of the graph with a peer that does not take part"),
    EPOCH(COUNT_IF_KNOWN, "topology epoch", "", "how often the peers agreed on new weights"),
    ABANDONED_FLOWS(COUNT_IF_KNOWN, "abandoned flows", "", "upper bound on edge exchanges that only one end applied");

    /** The type of a column. An unknown value is an empty cell in the {@code _IF_KNOWN} kinds; a {@code NUMBER} may be NaN. */
    public enum Kind {
        TIME,
        COUNT,
        COUNT_IF_KNOWN,
        NUMBER,
        NUMBER_IF_KNOWN
    }

    /** The columns in file order. */
    public static final List<Column> ALL = List.of(values());

    private static final Map<String, Column> BY_KEY =
            ALL.stream().collect(Collectors.toUnmodifiableMap(Column::key, column -> column));

    /** Names that {@code summary.json} and the report pages use besides the columns. */
    private static final Set<String> RESERVED_NAMES = Set.of(
            ("name method seed rounds_per_second digest version outcome stop_reason optimum step workers epochs_per_round"
                            + " classes warnings peers_gap_max total_bits bits bits_per_worker epochs")
                    .split(" "));

    private final String key = name().toLowerCase(Locale.ROOT);
    private final Kind kind;
    private final String label;
    private final String unit;
    private final String meaning;

    Column(Kind kind, String label, String unit, String meaning) {
        this.kind = kind;
        this.label = label;
        this.unit = unit;
        this.meaning = meaning;
    }

    /** The column with this key; null if there is none. */
    public static Column of(String key) {
        return BY_KEY.get(key);
    }

    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_./-]{0,63}");

    /** Whether a problem may use this name for a custom column. */
    public static boolean isFree(String name) {
        return NAME.matcher(name).matches() && of(name) == null && !RESERVED_NAMES.contains(name);
    }

    /** The name in the header of {@code rounds.csv} and in {@code summary.json}. */
    public String key() {
        return key;
    }

    public Kind kind() {
        return kind;
    }

    /** The name shown in reports. */
    public String label() {
        return label;
    }

    /** The unit, empty for plain numbers and counts. */
    public String unit() {
        return unit;
    }

    /** One line on what it counts or measures. */
    public String meaning() {
        return meaning;
    }
}
