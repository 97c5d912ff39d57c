package laconic.script.process;

/**
 * The run's settings that a script's process receives at its start, such as the seed, number of workers and data split.
 *
 * @param seed determines shares and batches
 * @param workers n, the number of workers that share the training set
 * @param alpha the concentration of {@link Split#DIRICHLET}; null for other splits
 * @param steps whether {@link ScriptRequest.Steps} may be requested, which needs an optimizer in the script
 * @param range the number of coordinates that are copied, stored or sent at a time
 * @param keepsFloat64 whether a training loop with float64 parameters exchanges float64
 */
public record ScriptSetup(
        long seed, int workers, Split split, Double alpha, boolean steps, int range, boolean keepsFloat64) {

    /** A little below 2^20: the arrays of a range then fill whole regions of the heap. */
    public static final int RANGE = 1_048_000;

    /** The most ranges of a model. A run can check this only after the process has described its model. */
    public static final int RANGES_MAX = 4096;

    public ScriptSetup(long seed, int workers, Split split, boolean steps) {
        this(seed, workers, split, null, steps, RANGE, false);
    }

    /** How the training rows are divided among the workers. */
    public enum Split {
        /** Each worker has consecutive rows. */
        CONTIGUOUS,
        /** Each worker has consecutive rows of a random permutation. */
        SHUFFLED,
        /** Each worker has few classes. */
        BY_LABEL,
        /** Each class is divided in its own random proportions. */
        DIRICHLET,
        /** No split: a script with a training loop already has its worker's rows. */
        OWN
    }
}
