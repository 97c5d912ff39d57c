package laconic.experiment;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import laconic.compress.Compressor;
import laconic.math.Randomness;
import laconic.objective.Problem;

/**
 * The plug-in interface for custom methods, compressors and problems, which experiment files can then name like built-in ones.
 *
 * <p>A class with a public constructor without parameters, on the class path of every process that runs the experiment, and named in a
 * resource {@code META-INF/services/laconic.experiment.Extension} beside it. Parts must be pure functions of their arguments, with no clock
 * and no random numbers except {@link Given#randomness}, so that runs are reproducible.
 */
public interface Extension {

    /**
     * The inputs of a problem besides its settings.
     *
     * @param workers n, the number of local functions
     * @param directory that data files are relative to
     * @param randomness of the run; problems draw at {@link laconic.math.Purpose#DATA}
     */
    record Given(int workers, Path directory, Randomness randomness) {}

    /** A factory of problems. */
    @FunctionalInterface
    interface ProblemMaker {

        /**
         * Creates the problem, whose {@link Problem#type} is the entry's name.
         *
         * @throws IllegalArgumentException for invalid settings; the user sees its message
         */
        Problem make(Settings settings, Given given);
    }

    /**
     * Compressor factories. Each result is a {@link Compressor.Unbiased} or a {@link Compressor.Contractive}, and encodes through
     * compressors of {@code laconic.compress}, which every receiver can decode. The key {@code blocks} is added to their own.
     */
    default List<Entry<Function<Settings, Compressor>>> compressors() {
        return List.of();
    }

    /** Problems. The key {@code batch} is added to their own. */
    default List<Entry<ProblemMaker>> problems() {
        return List.of();
    }

    /** Methods, made by {@link MethodMaker#entry}. The package {@link laconic.method} says how to write one. */
    default List<Entry<MethodMaker>> methods() {
        return List.of();
    }
}
