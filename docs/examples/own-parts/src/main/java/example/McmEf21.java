package example;

import static laconic.experiment.MethodKeys.DOWN;
import static laconic.experiment.MethodKeys.STEP;
import static laconic.experiment.MethodKeys.UP;

import java.util.List;
import java.util.OptionalDouble;
import laconic.experiment.Entry;
import laconic.experiment.Extension;
import laconic.experiment.Key;
import laconic.experiment.Kind;
import laconic.experiment.MethodKeys;
import laconic.experiment.MethodMaker;
import laconic.experiment.Recipe;
import laconic.method.Descent;
import laconic.method.DownMemory;
import laconic.method.Memories;
import laconic.method.Memory;
import laconic.method.Method;
import laconic.method.Model;
import laconic.method.Optimiser;
import laconic.method.ServerMethod;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * A method of one's own: MCM's downlink with EF21's uplink, {@code method.type = mcm-ef21}.
 *
 * <p>Round t, with n workers, f = mean_i f_i, and memories that begin at H = x⁰ and g_i = ∇f_i(x⁰):
 *
 * <pre>
 * server:    x ← x − γ mean_i g_i;   sends Ω = D(x − H)
 * both:      w = H + Ω;              H ← H + α Ω
 * worker i:  sends c_i = C(∇f_i(w) − g_i)
 * both:      g_i ← g_i + c_i
 * </pre>
 *
 * <p>C is contractive (‖C(v) − v‖² ≤ (1 − a)‖v‖² on average), D is unbiased with variance ω. Where an uplink is missing, g_i stays.
 *
 * <p>The step by theory is 1/(L + √(2K)) with α ≤ 1/(1 + ω), r = √(1 − a), s = (r/(1 − r))² and K = 3sL̃² + (3ω/α)(3sL̃² + (2/α)(L² +
 * 6sL̃²)). With it f(x) + (γ/(1 − r)) mean_i ‖g_i − ∇f_i(w)‖² + b‖x − H‖² falls by γ/2 ‖∇f(x)‖² a round on average, for a b &gt; 0.
 */
public final class McmEf21 implements Extension {

    private static final Key<OptionalDouble> RATE = Key.of(
            "memory-rate",
            Kind.orTheory(Kind.share()),
            OptionalDouble.empty(),
            "alpha, how fast the downlink memory follows the model");

    @Override
    public List<Entry<MethodMaker>> methods() {
        return List.of(MethodMaker.entry(
                Rounds.class,
                "mcm-ef21",
                "mcm down, ef21 up",
                "an example",
                MethodKeys.optimising(STEP, UP, DOWN, RATE),
                "step = 0.1, up { type = top-k, ratio = 0.25 }, down { type = qsgd, levels = 4 }",
                McmEf21::make));
    }

    private static Method make(Recipe r) {
        double alpha = r.number(RATE, "1/(1 + omega)", () -> 1 / (1 + r.omega(DOWN)));
        Optimiser optimiser = r.optimiser("1/(L + sqrt(2 K))", () -> step(r, alpha));
        return new Rounds(
                optimiser,
                Stream.broadcast("H", r.x0(), Fold.add(alpha), r.unbiased(DOWN)).lookingBack(),
                Memory.stream("g", r.n(), r.x0().length, 1, r.contractive(UP), true));
    }

    private static double step(Recipe r, double alpha) {
        double omega = r.omega(DOWN);
        if (alpha > 1 / (1 + omega)) {
            throw r.refuse(RATE, "= " + alpha + " is above 1/(1 + omega) = " + 1 / (1 + omega)
                    + ", up to which there is a step by theory; give method.step a number");
        }
        double root = Math.sqrt(1 - r.alpha(UP));
        double drift = root / (1 - root) * r.lTilde();
        double up = 3 * drift * drift;
        double down = 3 * omega / alpha * (up + 2 / alpha * (r.l() * r.l() + 2 * up));
        return 1 / (r.l() + Math.sqrt(2 * (up + down)));
    }

    /**
     * Both halves of a round.
     *
     * @param optimiser of x, with the steps γ
     * @param memory H, which the server writes and all workers read
     * @param g g_i, which worker i writes and the server reads
     */
    private record Rounds(Optimiser optimiser, Stream memory, Stream g)
            implements ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

        @Override
        public List<Stream> streams() {
            return List.of(memory, g);
        }

        @Override
        public WorkerHalf worker(int worker, WorkerEnds ends) {
            DownMemory w = new DownMemory(ends, memory, memory.start());
            Memory gi = new Memory(ends, g);
            return (t, oracle) -> gi.send(t, w.perturbed(), oracle);
        }

        @Override
        public ServerHalf server(ServerEnds ends) {
            Model x = new Model(ends, memory);
            Descent descent = new Descent(ends, x.x(), optimiser);
            double[] mean = ends.vector(new double[memory.width()]); // kept, for the next round needs it
            Memories memories = new Memories(ends, g, mean);
            return ServerHalf.of(
                    x::x,
                    (t, participants) -> {
                        if (t >= 0) { // the workers' first gradients come in round -1
                            descent.step(t, mean);
                            x.show(t, participants);
                        }
                    },
                    (t, responders) -> memories.mean(responders));
        }
    }
}
