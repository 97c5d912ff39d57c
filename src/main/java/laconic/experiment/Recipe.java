package laconic.experiment;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.LowRankSigns;
import laconic.compress.Tiling;
import laconic.compress.Wire;
import laconic.math.ModelLayer;
import laconic.math.Span;
import laconic.math.StartVector;
import laconic.method.FragmentChoco;
import laconic.method.Optimiser;
import laconic.method.StepSize;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.objective.Layer;
import laconic.objective.Problem;

/**
 * A method's configuration: its settings from the experiment file, and the problem with its constants. If the file leaves a number to
 * {@code theory}, the method's rule computes it. The run's summary shows the rule with the constants that it has read.
 */
public final class Recipe {

    private final String method;
    private final Problem problem;
    private final Mixing mixing;
    private final double fraction;
    private final boolean asynchronous;
    private final Settings local;
    private final ScriptKind script;
    private final RuleConstants used = new RuleConstants();
    private Settings settings;
    /** Null if every round carries the whole model. */
    private Fragments fragments;

    private boolean roundsModel;
    /** The problem's first coordinate in the whole model. */
    private long offset;
    /** The layers of the whole model. */
    private List<ModelLayer> layers;
    /** Zero vectors by their length, which the parts of a model share. */
    private Map<Integer, double[]> zeros = new HashMap<>();
    /** The tilings of {@link #layers} by their rank. */
    private Map<Integer, Tiling> tilings = new HashMap<>();
    /** Those that the parts share. This recipe's own layers may be those of one range. */
    private final Map<Integer, Tiling> tilingsOfParts = new HashMap<>();

    /**
     * @param mixing of gossip methods; null where there is a server
     * @param fraction of the workers that a round samples
     * @param asynchronous whether workers run at their own pace
     * @param local the section of local steps; null for none
     */
    public Recipe(
            String method,
            Settings settings,
            Problem problem,
            Mixing mixing,
            double fraction,
            boolean asynchronous,
            Settings local,
            ScriptKind script) {
        this.script = script;
        this.fraction = fraction;
        this.asynchronous = asynchronous;
        this.local = local;
        this.method = method;
        this.settings = settings;
        this.problem = problem;
        this.mixing = mixing;
        layers = problem.modelLayers();
    }

    /** This configuration with all computed values, for the coordinates {@code from} … {@code to} − 1 of a problem. */
    public Recipe of(Problem whole, long from, long to) {
        Recipe recipe =
                new Recipe(method, settings, whole.part(from, to), mixing, fraction, asynchronous, local, script);
        recipe.sendIn(fragments, roundsModel);
        recipe.offset = from;
        recipe.layers = whole.modelLayers();
        recipe.zeros = zeros;
        recipe.tilings = tilingsOfParts;
        return recipe;
    }

    /**
     * Makes each round carry one fragment. Call it before the method is made.
     *
     * @param float32 whether the model is rounded to float32 after each increment
     */
    public void sendIn(Fragments of, boolean float32) {
        roundsModel = float32;
        fragments = of;
    }

    /** n, workers or peers. */
    public int n() {
        return problem.n();
    }

    /** x⁰, where the model starts, shape (d). */
    public double[] x0() {
        return problem.start();
    }

    /** Like {@link #x0} without a copy; read only. A script's model starts at zero, and a copy for each range would take seconds. */
    double[] sharedX0() {
        return problem.type().equals(ProcessProblem.NAME)
                ? zeros.computeIfAbsent(problem.dimension(), StartVector::constantZeros)
                : x0();
    }

    /** x_i at tick 0 of a method without a server, shape (n, d). */
    public double[][] starts() {
        return problem.starts();
    }

    /** x_i at tick 0 of a method that needs them equal. */
    double[] commonStart() {
        double[][] starts = starts();
        for (double[] start : starts) {
            if (!Arrays.equals(start, starts[0])) {
                throw refuse("needs peers that start at one point, which problem type " + problem.type()
                        + " does not have; take choco-gossip or d-psgd");
            }
        }
        return starts[0];
    }

    /** Refuses any topology but the complete graph with equal weights. */
    void requireComplete() {
        for (int j = 0; j < n(); j++) {
            if (graphChanges() || mixing.at(0).weight(0, j) == 0) {
                throw refuse("needs topology { type = complete }");
            }
        }
    }

    /** Whether memories start at the first gradient instead of zero: the key {@link MethodKeys#INIT}. */
    public boolean gradientStart() {
        return get(MethodKeys.INIT) == MethodKeys.Init.GRADIENT;
    }

    /** Local steps per round, for a method that takes them itself. Without a section {@code local}: one step of size 1. */
    int localSteps() {
        return local == null ? 1 : local.get(LocalConfig.STEPS).intValue();
    }

    int localDelay() {
        return LocalConfig.delay(local);
    }

    /** Whether the run chooses its settings. */
    boolean isAutomatic() {
        return localSteps() == LocalConfig.AUTO;
    }

    /** What the nodes of a run with local steps send, and how they combine it. */
    Tiling wholeTiling(int rank) {
        return tilings.computeIfAbsent(rank, absent -> Tiling.of(rank, layers));
    }

    ExchangeRecipe exchange() {
        return new ExchangeRecipe(
                this,
                script,
                mixing != null,
                fragments,
                roundsModel,
                layers,
                Span.all(problem.dimension()).inModel(offset));
    }

    int dimension() {
        return problem.dimension();
    }

    /** The file's consensus step, or else the one that suits the graph. */
    double practicalConsensusStep() {
        double step = settings.get(MethodKeys.CONSENSUS_STEP).orElseGet(() -> FragmentChoco.practicalStep(mixing));
        settings = settings.with(MethodKeys.CONSENSUS_STEP, OptionalDouble.of(step), null);
        return step;
    }

    double localStep() {
        return local == null ? 1 : local.get(LocalConfig.STEP);
    }

    /** Refuses a problem that has only one mini-batch per round. */
    void requireMiniBatches() {
        if (problem.type().equals(ProcessProblem.NAME)) {
            throw refuse("takes local steps itself, which a script's model does not allow; take sgd"
                    + " with local { steps = … }");
        }
    }

    /** The layers of a model that has matrices; refuses others. */
    List<Layer> matrices() {
        if (problem.layers().stream().allMatch(layer -> layer.rows() == 1)) {
            throw refuse("needs a model with layers that are matrices, which problem type "
                    + problem.type()
                    + " does not have; take ef21-sgdm, or problem type softmax, mlp or process");
        }
        return problem.layers();
    }

    /** W, the mixing weights of a method without a server; refuses a graph that changes. */
    public MixingMatrix mixing() {
        if (!(mixing instanceof MixingMatrix matrix)) {
            throw refuse(MethodKeys.CONSENSUS_STEP, "= theory has no rule where the topology changes; give a number");
        }
        used.add("rho", matrix.spectralGap());
        used.add("beta", matrix.beta());
        return matrix;
    }

    boolean graphChanges() {
        return !(mixing instanceof MixingMatrix);
    }

    /** The value of one of this method's keys: the file's, or the default. */
    public <T> T get(Key<T> key) {
        return settings.get(key);
    }

    /** The settings including all computed values. */
    public Settings resolved() {
        return settings;
    }

    /**
     * The exception for a value that is not allowed. The caller throws it.
     *
     * @param rest the end of its message, after the file, the line and the key: {@code = 7 is more than the 5 workers}
     */
    public BadInputException refuse(Key<?> key, String rest) {
        return settings.place(key).refuse(rest);
    }

    /** Like {@link #refuse(Key, String)}, for the method as a whole. */
    BadInputException refuse(String rest) {
        return settings.place().refuse("= " + method + " " + rest);
    }

    /** L, the smoothness of f. */
    public double l() {
        return used.add("L", problem.constants().smoothness());
    }

    /** L_max, the largest smoothness of a worker's f_i. */
    public double lMax() {
        return used.add("L_max", problem.constants().maxSmoothness());
    }

    /** L̃, the root mean square of the f_i's smoothness L_i. */
    public double lTilde() {
        return used.add("L~", problem.constants().meanSquareSmoothness());
    }

    /** μ, the strong convexity of f; 0 where there is none. */
    public double mu() {
        return used.add("mu", problem.constants().strongConvexity());
    }

    /** L_A of 2402.06412. */
    double lA() {
        return used.add("L_A", problem.constants().smoothnessA());
    }

    /** L_B of 2402.06412. */
    double lB() {
        return used.add("L_B", problem.constants().smoothnessB());
    }

    double fraction() {
        return used.add("r/n", fraction);
    }

    /** The copies of an uncompressed model, for {@link laconic.method.Model#dense}: 1 if every round samples all workers, otherwise n. */
    public int copies() {
        return fraction == 1 && !asynchronous ? 1 : n();
    }

    /** θ of the n compressors under a key. */
    double theta(Key<Part<Function<Settings, Compressor>>> key) {
        Compressor.Unbiased unbiased = (Compressor.Unbiased) any(key);
        return used.add("theta_" + key.name(), unbiased.theta(problem.dimension(), n()));
    }

    /** The compressor under a key, unbiased or contractive. */
    public Compressor any(Key<Part<Function<Settings, Compressor>>> key) {
        Compressor compressor = CompressorKeys.make(
                settings.get(key), problem.layers().stream().map(Layer::size).toList());
        try {
            compressor.member(0, n()).encoder(problem.dimension(), Wire.FLOAT64);
        } catch (IllegalArgumentException e) {
            throw refuse(key, "= " + settings.get(key).name() + " cannot be used here: " + e.getMessage());
        }
        return compressor instanceof LowRankSigns both
                ? new LowRankSigns(exchange().tiling(both.tiling().rank()), both.signs())
                : compressor;
    }

    /** Whether the compressor under a key is unbiased: E C(x) = x. */
    public boolean isUnbiased(Key<Part<Function<Settings, Compressor>>> key) {
        return member(key) instanceof Compressor.Unbiased;
    }

    /** The compressor under a key, which must be unbiased; others are refused. */
    public Compressor unbiased(Key<Part<Function<Settings, Compressor>>> key) {
        omegaOf(key);
        return any(key);
    }

    /** The compressor under a key, which must be contractive; others are refused. */
    public Compressor contractive(Key<Part<Function<Settings, Compressor>>> key) {
        alphaOf(key);
        return any(key);
    }

    /** ω of the unbiased compressor under a key: E‖C(x) − x‖² ≤ ω‖x‖². */
    public double omega(Key<Part<Function<Settings, Compressor>>> key) {
        return used.add("omega_" + key.name(), omegaOf(key));
    }

    /** α of the contractive compressor under a key: E‖C(x) − x‖² ≤ (1 − α)‖x‖². */
    public double alpha(Key<Part<Function<Settings, Compressor>>> key) {
        return used.add("alpha_" + key.name(), alphaOf(key));
    }

    private Compressor member(Key<Part<Function<Settings, Compressor>>> key) {
        return any(key).member(0, n());
    }

    private double omegaOf(Key<Part<Function<Settings, Compressor>>> key) {
        if (member(key) instanceof Compressor.Unbiased unbiased) {
            return unbiased.omega(problem.dimension());
        }
        throw refuse(
                key,
                "= " + settings.get(key).name() + " is biased; " + method
                        + " needs an unbiased compressor, such as rand-k, qsgd or natural (ef21 takes biased ones)");
    }

    /** α; an unbiased compressor with ω &lt; 1 has 1 − ω. */
    private double alphaOf(Key<Part<Function<Settings, Compressor>>> key) {
        Compressor compressor = member(key);
        if (compressor instanceof Compressor.Contractive contractive) {
            return contractive.alpha(problem.dimension());
        }
        double omega = ((Compressor.Unbiased) compressor).omega(problem.dimension());
        if (omega < 1) {
            return 1 - omega;
        }
        throw refuse(
                key,
                "= " + settings.get(key).name() + " is not contractive (omega = " + Decimal.exact(omega) + " here); "
                        + method
                        + " needs a contractive compressor, such as top-k, natural, scaled-sign or rand-k with unbiased"
                        + " = false");
    }

    /**
     * The step sizes γ_t of a method without an {@link #optimiser}: those of the key {@link MethodKeys#STEP}, or the rule's.
     *
     * @param formula the rule as text, such as {@code 1/L}
     * @param rule computes the step
     */
    public StepSize steps(String formula, DoubleSupplier rule) {
        StepConfig given = settings.get(MethodKeys.STEP);
        return given.changes() ? given.sizes() : StepSize.constant(step(formula, rule));
    }

    /** The constant step size γ of a method that has no schedules: that of the key {@link MethodKeys#CONSTANT_STEP}, or the rule's. */
    public double step(String formula, DoubleSupplier rule) {
        StepConfig given = settings.get(MethodKeys.STEP);
        if (!given.theory()) {
            return given.size();
        }
        double value = compute(MethodKeys.STEP, formula, rule);
        settings = settings.with(MethodKeys.STEP, StepConfig.constant(value), note(formula));
        return value;
    }

    /**
     * The server's optimiser, for a method with the keys of {@link MethodKeys#optimising}. The rule is for steps without momentum: with
     * momentum the file must give the step.
     *
     * @param formula the rule as text, such as {@code 1/L}
     * @param rule computes the step
     */
    public Optimiser optimiser(String formula, DoubleSupplier rule) {
        double second = settings.get(MethodKeys.SECOND_MOMENTUM);
        if (second == 0) {
            return sgd(formula, rule);
        }
        if (settings.get(MethodKeys.NESTEROV)) {
            throw refuse(MethodKeys.NESTEROV, "= true contradicts second-momentum, which makes the steps Adam's");
        }
        requireStep(MethodKeys.SECOND_MOMENTUM);
        return new Optimiser.Adam(steps(formula, rule), settings.get(MethodKeys.MOMENTUM), second);
    }

    /** Like {@link #optimiser} without Adam, for a method whose messages contain the step size. It ignores {@code second-momentum}. */
    public Optimiser.Sgd sgd(String formula, DoubleSupplier rule) {
        double momentum = settings.get(MethodKeys.MOMENTUM);
        if (momentum > 0) {
            requireStep(MethodKeys.MOMENTUM);
        }
        return new Optimiser.Sgd(steps(formula, rule), momentum, nesterov());
    }

    private void requireStep(Key<Double> momentum) {
        if (settings.get(MethodKeys.STEP).theory()) {
            throw refuse(
                    MethodKeys.STEP,
                    "= theory: the rule of " + method + " is for " + momentum.name() + " = 0; give a number");
        }
    }

    double momentum() {
        return MethodKeys.momentum(settings);
    }

    /** The key {@link MethodKeys#NESTEROV}; refuses true if there is no momentum. */
    public boolean nesterov() {
        boolean nesterov = Boolean.TRUE.equals(settings.get(MethodKeys.NESTEROV));
        if (nesterov && momentum() == 0) {
            throw refuse(MethodKeys.NESTEROV, "= true contradicts momentum = 0; give momentum a number in (0, 1)");
        }
        return nesterov;
    }

    /** The step sizes γ_t of a method without a rule for them; refuses {@code theory}. */
    public StepSize givenSteps() {
        if (settings.get(MethodKeys.STEP).theory()) {
            throw refuse(MethodKeys.STEP, "= theory: " + method + " has no step by theory; give a number above 0");
        }
        return steps("", () -> Double.NaN);
    }

    /** Like {@link #number}, where the rule may give 0. */
    double nonNegative(Key<OptionalDouble> key, String formula, DoubleSupplier rule) {
        return noted(key, formula, () -> {
            used.clear();
            return rule.getAsDouble();
        });
    }

    /**
     * The number of a key of {@link Kind#orTheory}: the file's, or the rule's.
     *
     * @param formula the rule as text, such as {@code 1/(1 + omega)}
     * @param rule computes the number
     */
    public double number(Key<OptionalDouble> key, String formula, DoubleSupplier rule) {
        return noted(key, formula, () -> compute(key, formula, rule));
    }

    /** If {@code key} is given, sets {@code other} to its reciprocal. Refuses a file that gives both. */
    void invert(Key<Double> key, Key<OptionalDouble> other) {
        Double given = settings.get(key);
        if (given == null) {
            return;
        }
        if (settings.get(other).isPresent()) {
            throw refuse(key, "is 1/" + other.name() + ", which is given, too; give one of them");
        }
        String note = "1/" + key.name() + " with " + key.name() + " = " + Decimal.exact(given);
        settings = settings.with(other, OptionalDouble.of(1 / given), note).with(key, null, null);
    }

    private double noted(Key<OptionalDouble> key, String formula, DoubleSupplier computed) {
        OptionalDouble given = settings.get(key);
        if (given.isPresent()) {
            return given.getAsDouble();
        }
        double value = computed.getAsDouble();
        settings = settings.with(key, OptionalDouble.of(value), note(formula));
        return value;
    }

    private double compute(Key<?> key, String formula, DoubleSupplier rule) {
        used.clear();
        double value = rule.getAsDouble();
        if (value > 0 && value < Double.POSITIVE_INFINITY) {
            return value;
        }
        String why = used.hasUnknown()
                ? " needs constants that problem type " + problem.type()
                        + " does not have (its gradient is not known to be Lipschitz)"
                : " with " + used.text() + " is " + Decimal.exact(value);
        throw refuse(key, "= theory: " + formula + why + "; give a number instead");
    }

    private String note(String formula) {
        return "theory: " + formula + (used.isEmpty() ? "" : " with " + used.text() + ", n = " + n());
    }
}
