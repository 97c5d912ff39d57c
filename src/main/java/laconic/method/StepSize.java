package laconic.method;

import java.util.List;

/** A learning-rate schedule: the step size γ_t &gt; 0 of round t ≥ 0. */
@FunctionalInterface
public interface StepSize {

    /** γ_t of this round. */
    double at(long round);

    /** The same step size in every round. */
    static StepSize constant(double gamma) {
        return round -> gamma;
    }

    /** a / (b + t): the decreasing steps of 2002.12410 (4/(μ(κ' + t))) and of CHOCO's convex experiments. */
    static StepSize decreasing(double a, double b) {
        return round -> a / (b + round);
    }

    /** Half a cosine from {@code most} in round {@code from} to {@code least} in round {@code to}; constant outside. */
    static StepSize cosine(double most, double least, long from, long to) {
        return round -> {
            double way = Math.min(1, Math.max(0, (double) (round - from) / (to - from)));
            return least + (most - least) * (1 + StrictMath.cos(Math.PI * way)) / 2;
        };
    }

    /** Starts at gamma, and is multiplied by {@code factor} at each of these rounds. */
    static StepSize steps(double gamma, double factor, List<Long> rounds) {
        return round -> {
            double step = gamma;
            for (long each : rounds) {
                step *= round >= each ? factor : 1;
            }
            return step;
        };
    }

    /** This schedule with a linear warm-up: in the first {@code rounds} rounds it is multiplied by (t + 1)/rounds. */
    default StepSize warmedUp(long rounds) {
        return round -> round + 1 >= rounds ? at(round) : at(round) * (round + 1) / rounds;
    }
}
