package laconic.process;

/**
 * What a process must know before it can answer.
 *
 * @param seed of the run; shares and batches are drawn from it
 * @param workers n, which share the training set
 * @param alpha the concentration of {@link Split#DIRICHLET}; null for other splits
 * @param steps whether {@link ScriptRequest.Steps} will be asked, for which the script must have an optimiser
 * @param range coordinates that are copied, stored or sent at a time
 */
public record ScriptSetup(long seed, int workers, Split split, Double alpha, boolean steps, int range) {

    /** A little below 2^20: the arrays of a range then fill whole regions of the heap. */
    public static final int RANGE = 1_048_000;

    /** A run refuses a range that makes more, but only when the process has said its model. */
    public static final int RANGES_MAX = 4096;

    public ScriptSetup(long seed, int workers, Split split, Double alpha, boolean steps) {
        this(seed, workers, split, alpha, steps, RANGE);
    }

    public ScriptSetup(long seed, int workers, Split split, boolean steps) {
        this(seed, workers, split, null, steps);
    }

    /** How rows go to workers. */
    public enum Split {
        /** Each has consecutive rows. */
        CONTIGUOUS,
        /** Each has consecutive rows of a drawn order. */
        SHUFFLED,
        /** Each has few classes. */
        BY_LABEL,
        /** Each class is dealt out by shares of its own. */
        DIRICHLET,
        /** They do not: a script with a loop of its own has this worker's rows already. */
        OWN
    }
}
