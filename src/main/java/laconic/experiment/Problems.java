package laconic.experiment;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.compress.Wire;
import laconic.math.Randomness;
import laconic.objective.GeneratedProblems;
import laconic.objective.Loss;
import laconic.objective.Problem;
import laconic.process.Scripts;
import laconic.script.choice.LocalStepPlan;
import laconic.script.process.ScriptModel;

/** The catalogue entries of the optimization problems: their names, keys and factories. */
public final class Problems {

    static final String COUNTEREXAMPLE = "counterexample";
    static final String CONSENSUS = "consensus";
    private static final int OPTIMUM_DIMENSION_MAX = 1024;

    public interface Builder {
        Made make(Settings settings, Given given);
    }

    /**
     * The inputs of a problem besides its settings.
     *
     * @param workersPlace where the file sets {@code workers}
     * @param directory that data files are relative to
     * @param seed of the run
     * @param randomness of the problem, independent of the run's seed
     * @param peers whether there is no server, so that each node has a model of its own
     * @param rounds the local steps that replace each gradient
     * @param hasPreset whether a script may take local steps although {@code rounds} has none yet
     * @param scripts that may be run here; null for none
     * @param range coordinates that are copied, stored or sent at a time
     * @param wire the type of values in messages
     */
    public record Given(
            int workers,
            Place workersPlace,
            Path directory,
            long seed,
            Randomness randomness,
            boolean peers,
            LocalStepPlan rounds,
            boolean hasPreset,
            Scripts scripts,
            int range,
            long evaluateEvery,
            Wire wire) {}

    /**
     * A problem, and its settings including computed values.
     *
     * @param script the script's model, if this machine runs one; else null
     * @param rows each worker's sample indices, in its order; null if the problem did not split them
     */
    public record Made(Problem problem, Settings settings, ScriptModel script, int[][] rows) {

        Made(Problem problem, Settings settings) {
            this(problem, settings, null, null);
        }
    }

    private static final Key<Long> DIMENSION = Key.of("dimension", Kind.whole(1, 1 << 20), 50L, "coordinates d");

    /** For problems that need no memory beyond the method's vectors. */
    private static final Key<Long> LARGE_DIMENSION =
            Key.of("dimension", Kind.whole(1, 1_000_000_000), 1_000_000L, "coordinates d");

    /** Every worker holds a d × d matrix. */
    private static final Key<Long> MATRIX_DIMENSION = Key.of("dimension", Kind.whole(1, 2048), 50L, "coordinates d");

    private static final Key<Double> HETEROGENEITY =
            Key.of("heterogeneity", Kind.atLeast(0), 0.5, "difference s between workers; 0: equal Hessians");
    private static final Key<Double> STRONG_CONVEXITY =
            Key.of("strong-convexity", Kind.above(0), 1e-3, "strong convexity mu of f");

    static final List<Entry<Builder>> ENTRIES = List.of(
            new Entry<>(
                    "logistic",
                    "data",
                    "logistic regression",
                    "the smaller label is -1, the larger +1",
                    SampleKeys.LINEAR_KEYS,
                    (s, given) -> SampleProblems.linear(Loss.LOGISTIC, "logistic", s, given)),
            new Entry<>(
                    "least-squares",
                    "data",
                    "linear regression, (1/m)|Xw - y|^2",
                    "synthetic data with 20 features and 200 rows per worker: Philippenko, Dieuleveut 2021, "
                            + "arXiv:2102.12528",
                    SampleKeys.LINEAR_KEYS,
                    (s, given) -> SampleProblems.linear(Loss.SQUARED, "least-squares", s, given)),
            new Entry<>(
                    "softmax",
                    "data",
                    "multinomial logistic regression with a bias for each class",
                    "L: Böhning 1992, as the bound on its Hessian",
                    SampleKeys.SOFTMAX_KEYS,
                    SampleProblems::softmax),
            new Entry<>(
                    "mlp",
                    "data",
                    "a fully connected network with ReLU and softmax; its L is unknown, so step must be a number",
                    "start: He et al. 2015, arXiv:1502.01852",
                    SampleKeys.NETWORK_KEYS,
                    "hidden = [64]",
                    SampleProblems::network),
            new Entry<>(
                    "quadratic",
                    "generated",
                    "tridiagonal quadratics",
                    "Szlendak, Tyurin, Richtárik 2021, arXiv:2110.03300",
                    List.of(MATRIX_DIMENSION, HETEROGENEITY, STRONG_CONVEXITY),
                    (s, given) -> new Made(
                            GeneratedProblems.tridiagonal(
                                    given.workers,
                                    s.get(MATRIX_DIMENSION).intValue(),
                                    s.get(HETEROGENEITY),
                                    s.get(STRONG_CONVEXITY),
                                    given.randomness),
                            s)),
            new Entry<>(
                    CONSENSUS,
                    "generated",
                    "average of N(0, I) vectors, one per peer; f = 0",
                    "Koloskova, Stich, Jaggi 2019, arXiv:1902.00340, section 5",
                    List.of(DIMENSION),
                    (s, given) -> new Made(
                            GeneratedProblems.consensus(
                                    given.workers, s.get(DIMENSION).intValue(), given.randomness),
                            s)),
            new Entry<>(
                    "mean-estimation",
                    "generated",
                    "mean of random vectors, one per worker: |x - c|^2/2",
                    "Suresh, Yu, Kumar, McMahan 2017, arXiv:1611.00429",
                    List.of(LARGE_DIMENSION),
                    (s, given) -> new Made(
                            GeneratedProblems.meanEstimation(
                                    given.workers, s.get(LARGE_DIMENSION).intValue(), given.randomness),
                            s)),
            new Entry<>(
                    COUNTEREXAMPLE,
                    "generated",
                    "three workers in R^3 on which dcgd with top-1 diverges",
                    "Beznosikov et al. 2020, arXiv:2002.12410, example 1",
                    List.of(),
                    (s, given) -> new Made(GeneratedProblems.counterexample(), s)),
            ProcessProblem.ENTRY);

    private Problems() {}

    static List<Entry<Builder>> entries() {
        return Stream.concat(ENTRIES.stream(), Extensions.all().problems().stream())
                .toList();
    }

    /** Whether the problem is built in, so that the program's version identifies its code. */
    public static boolean builtIn(Part<Builder> problem) {
        return ENTRIES.contains(problem.entry());
    }

    /**
     * Why the optimum is not computed although it may exist: that would take longer than training. A Newton step on softmax regression
     * takes a product with all data for each of several thousand directions.
     */
    public static Optional<String> leavesOptimum(Problem problem) {
        if (problem.type().equals(ProcessProblem.NAME)) {
            return Optional.of("not sought for a model in a process");
        }
        return problem.type().equals("softmax") && problem.dimension() > OPTIMUM_DIMENSION_MAX
                ? Optional.of("not sought: softmax of d = " + problem.dimension() + " is above the "
                        + OPTIMUM_DIMENSION_MAX + " coordinates up to which it is; give optimum = none or a number")
                : Optional.empty();
    }
}
