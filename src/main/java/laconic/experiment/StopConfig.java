package laconic.experiment;

import java.util.List;
import laconic.node.Measure;
import laconic.node.Stop;

/** Declares and checks the experiment's section {@code stop}: the criteria that end a run. */
public final class StopConfig {

    private static final long ROUNDS_DEFAULT = 500;
    private static final double NANOS = 1e9;

    /** A hint for messages about an unknown optimum. */
    public static final String LOSS_AS_GAP = "; with optimum = 0 the gap is the loss itself";

    private static final Key<Long> ROUNDS = Key.optional(
            "rounds",
            Kind.whole(1, Long.MAX_VALUE),
            "number of rounds; default 500, or 1000000 if only gap or metric is set or the script's epochs "
                    + "end the run");
    public static final Key<Double> GAP =
            Key.optional("gap", Kind.atLeast(0), "loss - optimum at an evaluation; with optimum = 0 the loss itself");
    private static final Key<Long> UP_BITS =
            Key.optional("up-bits", Kind.bits(), "payload bits from workers to server");
    private static final Key<Long> DOWN_BITS =
            Key.optional("down-bits", Kind.bits(), "payload bits from server to workers");
    private static final Key<Long> TOTAL_BITS =
            Key.optional("total-bits", Kind.bits(), "payload bits in all directions");
    private static final Key<Double> SECONDS =
            Key.optional("seconds", Kind.seconds(), "running time; virtual in the simulator");

    public static final Key<Measure> METRIC =
            Key.optional("metric", MeasureConfig.kind(), "metric for early stopping; needs patience");
    private static final Key<Long> PATIENCE = Key.optional(
            "patience", Kind.whole(1, Long.MAX_VALUE), "evaluations in a row without a better metric that end the run");

    static final List<Key<?>> KEYS = List.of(ROUNDS, GAP, METRIC, PATIENCE, UP_BITS, DOWN_BITS, TOTAL_BITS, SECONDS);

    /** Criteria that may never be met. */
    private static final List<Key<?>> OPEN = List.of(GAP, METRIC, PATIENCE);

    private StopConfig() {}

    static Settings complete(Settings s) {
        List<Key<?>> given = KEYS.stream().filter(s::given).toList();
        if (given.isEmpty()) {
            return s.with(ROUNDS, ROUNDS_DEFAULT, null);
        }
        return OPEN.containsAll(given) ? s.with(ROUNDS, Stop.DEFAULT_ROUND_LIMIT, null) : s;
    }

    /** If the file gives no criterion, the end of the script's training loop ends the run. */
    public static Settings withScript(Settings s) {
        return isGiven(s) ? s : s.with(ROUNDS, Stop.DEFAULT_ROUND_LIMIT, "the script ends the run");
    }

    static boolean isGiven(Settings s) {
        return KEYS.stream().anyMatch(s::given);
    }

    static Stop of(Settings s, boolean gossip) {
        for (Key<Long> key : List.of(UP_BITS, DOWN_BITS)) {
            if (gossip && s.get(key) != null) {
                throw s.place(key).refuse("is for methods with a server; without one it must be total-bits");
            }
        }
        if ((s.get(METRIC) == null) != (s.get(PATIENCE) == null)) {
            throw s.place().refuse("needs metric and patience together, as in { metric = test_loss, patience = 5 }");
        }
        return new Stop(
                s.getOr(ROUNDS, Long.MAX_VALUE),
                s.getOr(GAP, Double.NEGATIVE_INFINITY),
                s.getOr(UP_BITS, Long.MAX_VALUE),
                s.getOr(DOWN_BITS, Long.MAX_VALUE),
                s.getOr(TOTAL_BITS, Long.MAX_VALUE),
                s.get(SECONDS) == null ? Long.MAX_VALUE : (long) Math.ceil(s.get(SECONDS) * NANOS),
                s.get(METRIC),
                s.getOr(PATIENCE, Long.MAX_VALUE));
    }
}
