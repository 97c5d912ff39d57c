package laconic.experiment;

import java.util.List;
import laconic.node.Measure;
import laconic.node.ModelRetention;

/** The experiment's section {@code keep}: which models and state a run retains besides its last model. */
public final class KeepConfig {

    static final Key<Long> EVERY = Key.optional(
            "every",
            Kind.whole(1, Long.MAX_VALUE),
            "keeps a model every so many rounds, as model-500.npz; a multiple of evaluate.every");
    public static final Key<Measure> BEST =
            Key.optional("best", MeasureConfig.kind(), "metric of the best model, which is kept as model-best.npz");
    private static final Key<Boolean> STATE = Key.optional(
            "state",
            Kind.flag(),
            "keeps the state of all nodes in end/, for resume --set stop.rounds=…; by default if nodes times "
                    + "parameters are at most ten million, but not on a cluster. A training loop keeps its last checkpoint unless this is false, also on a cluster");
    static final List<Key<?>> KEYS = List.of(EVERY, BEST, STATE);

    /** By default the final state is retained up to this many coordinates of all nodes. Each costs several float64. */
    private static final long NUMBERS_MAX = 10_000_000;

    private KeepConfig() {}

    /** @param keep null if the section is absent */
    static void check(Settings keep, long evaluateEvery) {
        if (keep != null && keep.get(EVERY) != null && keep.get(EVERY) % evaluateEvery != 0) {
            throw keep.place(EVERY)
                    .refuse("= " + keep.get(EVERY) + " is no multiple of evaluate.every = " + evaluateEvery
                            + ", and models are there only where they are evaluated");
        }
    }

    static ModelRetention of(Settings keep) {
        return keep == null ? ModelRetention.NOTHING : new ModelRetention(keep.getOr(EVERY, 0L), keep.get(BEST));
    }

    /** Whether the final state is retained. {@code numbers} is the length of one vector, summed over all nodes. */
    public static boolean retainsFinalState(Settings keep, long numbers) {
        return keep == null || keep.get(STATE) == null ? numbers <= NUMBERS_MAX : keep.get(STATE);
    }
}
