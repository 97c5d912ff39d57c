package laconic.experiment;

import static laconic.experiment.MethodKeys.CONSTANT_STEP;
import static laconic.experiment.MethodKeys.DIRECTIONS;
import static laconic.experiment.MethodKeys.DOWN;
import static laconic.experiment.MethodKeys.INIT;
import static laconic.experiment.MethodKeys.MOMENTUM;
import static laconic.experiment.MethodKeys.MOMENTUM_RATE;
import static laconic.experiment.MethodKeys.NESTEROV;
import static laconic.experiment.MethodKeys.RESIDUAL_DECAY;
import static laconic.experiment.MethodKeys.ROUND_PROBABILITY;
import static laconic.experiment.MethodKeys.START_BATCHES;
import static laconic.experiment.MethodKeys.STEP;
import static laconic.experiment.MethodKeys.STRONG_CONVEXITY;
import static laconic.experiment.MethodKeys.SYNC_PROBABILITY;
import static laconic.experiment.MethodKeys.UP;
import static laconic.experiment.MethodKeys.UP_MEMORY_RATE;
import static laconic.experiment.MethodKeys.optimising;
import static laconic.experiment.MethodMaker.entry;

import java.util.List;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.method.Agd;
import laconic.method.Aggregation;
import laconic.method.Core;
import laconic.method.Diana;
import laconic.method.Ef21;
import laconic.method.Ef21Sgdm;
import laconic.method.EfSgd;
import laconic.method.Gd;
import laconic.method.Marina;
import laconic.method.Method;
import laconic.method.Optimiser;
import laconic.method.PpMarina;
import laconic.method.Scaffnew;
import laconic.method.Scaffold;
import laconic.method.StepSize;

/** The catalogue entries of the methods that compress only uplinks, or nothing. */
final class UplinkMethods {

    /** It has no default, so that the text of a stored run that omits it stays the same. */
    private static final Key<?> EF_DOWN = Key.optional(
            DOWN.name(), DOWN.kind(), "compressor of the server's answer, with error feedback; the paper has none");

    static final List<Entry<MethodMaker>> ENTRIES = List.of(
            entry(
                    Gd.class,
                    "gd",
                    "gradient descent, uncompressed",
                    "step 1/L",
                    optimising(STEP),
                    "",
                    UplinkMethods::gradientDescent),
            entry(
                    Gd.class,
                    "sgd",
                    "gradient descent with mini-batches, uncompressed",
                    "step 1/L",
                    optimising(STEP, AggregationConfig.KEY),
                    "",
                    UplinkMethods::gradientDescent),
            entry(
                    Agd.class,
                    "agd",
                    "Nesterov's accelerated gradient descent, uncompressed",
                    "Nesterov 2004, scheme 2.2.11; step 1/L",
                    List.of(CONSTANT_STEP, STRONG_CONVEXITY),
                    "",
                    UplinkMethods::agd),
            entry(
                    Gd.class,
                    "dcgd",
                    "compressed gradients without memory; can diverge with biased compressors",
                    "Beznosikov et al. 2020, arXiv:2002.12410; step: arXiv:1905.11261",
                    optimising(STEP, UP),
                    "up { type = rand-k, ratio = 0.25 }",
                    UplinkMethods::dcgd),
            entry(
                    EfSgd.class,
                    "ef-sgd",
                    "biased compression with error feedback",
                    "Beznosikov et al. 2020, arXiv:2002.12410, algorithm 1",
                    List.of(STEP, UP, EF_DOWN, RESIDUAL_DECAY, MOMENTUM, NESTEROV),
                    "up { type = top-k, ratio = 0.25 }",
                    UplinkMethods::efSgd),
            entry(
                    Ef21.class,
                    "ef21",
                    "biased compression of gradient differences; converges where ef-sgd stalls",
                    "Richtárik, Sokolov, Fatkhullin 2021, arXiv:2106.05203, algorithm 2",
                    optimising(STEP, UP, INIT.defaulting(MethodKeys.Init.GRADIENT)),
                    "up { type = top-k, ratio = 0.25 }",
                    UplinkMethods::ef21),
            entry(
                    Ef21Sgdm.class,
                    "ef21-sgdm",
                    "ef21 with momentum at the workers; works with single samples",
                    "Fatkhullin, Tyurin, Richtárik 2023, arXiv:2305.15155, algorithm 1",
                    optimising(STEP, UP, MOMENTUM_RATE, START_BATCHES),
                    "up { type = top-k, ratio = 0.25 }",
                    UplinkMethods::ef21Sgdm),
            entry(
                    Diana.class,
                    "diana",
                    "unbiased compression of gradient minus memory",
                    "Mishchenko, Gorbunov, Takáč, Richtárik 2019, arXiv:1901.09269, algorithm 1",
                    optimising(STEP, UP, INIT, UP_MEMORY_RATE),
                    "up { type = qsgd, levels = 4 }",
                    UplinkMethods::diana),
            entry(
                    Marina.class,
                    "marina",
                    "compressed gradient differences, with occasional full gradients",
                    "Gorbunov, Burlachenko, Li, Richtárik 2021, arXiv:2102.07845, algorithm 1",
                    optimising(STEP, UP, SYNC_PROBABILITY),
                    "up { type = rand-k, ratio = 0.25 }",
                    UplinkMethods::marina),
            entry(
                    PpMarina.class,
                    "pp-marina",
                    "marina with partial participation: only sampled workers send differences",
                    "Gorbunov, Burlachenko, Li, Richtárik 2021, arXiv:2102.07845, algorithm 4",
                    optimising(STEP, UP, SYNC_PROBABILITY),
                    "up { type = rand-k, ratio = 0.25 }",
                    UplinkMethods::ppMarina),
            entry(
                    Core.class,
                    "core",
                    "projections on common random directions, both ways",
                    "Yue, Fang, Huang, Lin 2022, arXiv:2204.02306",
                    List.of(STEP, DIRECTIONS),
                    "directions = 10",
                    UplinkMethods::core),
            entry(
                    Scaffold.class,
                    "scaffold",
                    "local steps, corrected for the differences between workers",
                    "Karimireddy et al. 2019, arXiv:1910.06378, algorithm 1, option II",
                    optimising(STEP),
                    "",
                    UplinkMethods::scaffold),
            entry(
                    Scaffnew.class,
                    "scaffnew",
                    "a random number of corrected local steps; fewer rounds than gradient descent",
                    "Mishchenko, Malinovsky, Stich, Richtárik 2022, arXiv:2202.09357, algorithm 2",
                    List.of(CONSTANT_STEP, ROUND_PROBABILITY),
                    "",
                    UplinkMethods::scaffnew));

    private UplinkMethods() {}

    private static Method gradientDescent(Recipe r) {
        return new Gd(r.n(), r.x0(), r.optimiser("1/L", () -> 1 / r.l()), new Identity(), r.copies())
                .with(r.exchange().aggregation(Aggregation.UNBIASED_MEAN));
    }

    private static Method dcgd(Recipe r) {
        Compressor up = r.any(UP);
        boolean unbiased = r.isUnbiased(UP);
        if (!unbiased && r.n() > 1 && r.get(STEP).theory()) {
            throw r.refuse(
                    STEP,
                    "= theory has no rule for dcgd with a biased compressor and more than one worker (it may"
                            + " diverge): give a number, or take ef21");
        }
        Optimiser optimiser = unbiased
                ? r.optimiser("1/(L + 2 omega L_max / n)", () -> 1 / (r.l() + 2 * r.omega(UP) * r.lMax() / r.n()))
                : r.optimiser("1/L", () -> 1 / r.l());
        return new Gd(r.n(), r.x0(), optimiser, up, r.copies());
    }

    private static Method ef21(Recipe r) {
        Compressor up = r.contractive(UP);
        Optimiser optimiser = r.optimiser("1/(L + L~ sqrt(1-alpha) / (1 - sqrt(1-alpha)))", () -> {
            double root = Math.sqrt(1 - r.alpha(UP));
            return 1 / (r.l() + r.lTilde() * root / (1 - root));
        });
        return new Ef21(r.n(), r.x0(), optimiser, up, r.gradientStart(), r.copies());
    }

    private static Method ef21Sgdm(Recipe r) {
        Compressor up = r.contractive(UP);
        double rate = r.get(MOMENTUM_RATE);
        Optimiser optimiser = r.optimiser(
                "min(alpha/(20 L~), momentum-rate/(7 L))",
                () -> Math.min(r.alpha(UP) / (20 * r.lTilde()), rate / (7 * r.l())));
        return new Ef21Sgdm(r.n(), r.x0(), optimiser, rate, r.get(START_BATCHES).intValue(), up, r.copies());
    }

    private static Method diana(Recipe r) {
        Compressor up = r.unbiased(UP);
        Optimiser optimiser =
                r.optimiser("1/(L_max (1 + 6 omega / n))", () -> 1 / (r.lMax() * (1 + 6 * r.omega(UP) / r.n())));
        double rate = r.number(UP_MEMORY_RATE, "1/(1 + omega)", () -> 1 / (1 + r.omega(UP)));
        return new Diana(r.n(), r.x0(), optimiser, rate, up, r.gradientStart(), r.copies());
    }

    private static Method agd(Recipe r) {
        double gamma = r.step("1/L", () -> 1 / r.l());
        return new Agd(r.n(), r.x0(), 1 / gamma, r.nonNegative(STRONG_CONVEXITY, "mu", r::mu), r.copies());
    }

    private static Method marina(Recipe r) {
        Compressor up = r.unbiased(UP);
        double p = r.number(SYNC_PROBABILITY, "1/(1 + omega)", () -> 1 / (1 + r.omega(UP)));
        Optimiser optimiser = r.optimiser(
                "1/(L + L~ sqrt((1 - p) omega / (p n)))",
                () -> 1 / (r.l() + r.lTilde() * Math.sqrt((1 - p) * r.omega(UP) / (p * r.n()))));
        return new Marina(r.n(), r.x0(), optimiser, p, up, r.copies());
    }

    private static Method ppMarina(Recipe r) {
        Compressor up = r.unbiased(UP);
        double share = r.fraction();
        double p = r.number(SYNC_PROBABILITY, "(r/n)/(1 + omega)", () -> share / (1 + r.omega(UP)));
        Optimiser optimiser = r.optimiser(
                "1/(L_max (1 + sqrt((1 - p)(1 + omega) / (p r))))",
                () -> 1 / (r.lMax() * (1 + Math.sqrt((1 - p) * (1 + r.omega(UP)) / (p * share * r.n())))));
        return new PpMarina(r.n(), r.x0(), optimiser, p, up);
    }

    private static Method core(Recipe r) {
        int m = r.get(DIRECTIONS).intValue();
        StepSize gamma = r.steps("m/(L (d + m + 1))", () -> m / (r.l() * (r.x0().length + m + 1)));
        return new Core(r.n(), r.x0(), gamma, m);
    }

    private static Method scaffnew(Recipe r) {
        r.requireMiniBatches();
        double gamma = r.step("1/L_max", () -> 1 / r.lMax());
        double p = r.number(ROUND_PROBABILITY, "sqrt(mu/L_max)", () -> Math.sqrt(r.mu() / r.lMax()));
        return new Scaffnew(r.n(), r.x0(), gamma, p, r.copies());
    }

    private static Method efSgd(Recipe r) {
        Compressor up = r.contractive(UP);
        Optimiser.Sgd sgd = r.sgd("alpha / (28 L)", () -> r.alpha(UP) / (28 * r.l()));
        EfSgd method = new EfSgd(r.n(), r.x0(), sgd, r.get(RESIDUAL_DECAY), up, r.copies());
        return r.get(DOWN) == null ? method : method.withDownlink(r.contractive(DOWN));
    }

    private static Method scaffold(Recipe r) {
        Optimiser optimiser = r.optimiser("1/L", () -> 1 / r.l());
        return new Scaffold(r.n(), r.x0(), optimiser, r.localSteps(), r.localStep(), r.localDelay(), r.copies());
    }
}
