package example;

import static laconic.experiment.MethodKeys.STEP;
import static laconic.experiment.MethodKeys.UP;

import java.util.List;
import laconic.experiment.Entry;
import laconic.experiment.Extension;
import laconic.experiment.Key;
import laconic.experiment.Kind;
import laconic.experiment.MethodKeys;
import laconic.experiment.MethodMaker;
import laconic.experiment.Recipe;
import laconic.method.Descent;
import laconic.method.Memories;
import laconic.method.Memory;
import laconic.method.Method;
import laconic.method.Model;
import laconic.method.Optimiser;
import laconic.method.ServerMethod;
import laconic.replica.Local;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * A method whose worker's half is written out: CLAG (Richtárik et al. 2022, arXiv:2202.00998), {@code method.type = clag}. It is EF21 in
 * which a worker sends only when its memory is too far off.
 *
 * <p>Round t, with memories that begin at g_i = ∇f_i(x⁰), and worker i's previous gradient y_i:
 *
 * <pre>
 * server:    x ← x − γ mean_i g_i;   sends x
 * worker i:  if ‖∇f_i(x) − g_i‖² &gt; ζ ‖∇f_i(x) − y_i‖², sends c_i = C(∇f_i(x) − g_i);   y_i ← ∇f_i(x)
 * both:      g_i ← g_i + c_i, if it was sent
 * </pre>
 */
public final class Clag implements Extension {

    private static final Key<Double> TRIGGER = Key.of("trigger", Kind.atLeast(0), 4.0, "zeta; with 0 the method is EF21");

    @Override
    public List<Entry<MethodMaker>> methods() {
        return List.of(MethodMaker.entry(
                Rounds.class,
                "clag",
                "lazy ef21",
                "an example",
                MethodKeys.optimising(STEP, UP, TRIGGER),
                "step = 0.1, up { type = top-k, ratio = 0.25 }",
                Clag::make));
    }

    private static Method make(Recipe r) {
        return new Rounds(
                r.optimiser("1/(L + L~ sqrt(B/A))", () -> step(r)),
                Model.dense(r.x0(), r.copies()),
                Memory.stream("g", r.n(), r.x0().length, 1, r.contractive(UP), true),
                r.get(TRIGGER));
    }

    /** The paper's, with A = 1 − √(1 − α) and B = max((1 − α)/A, ζ). */
    private static double step(Recipe r) {
        double a = 1 - Math.sqrt(1 - r.alpha(UP));
        double b = Math.max((1 - r.alpha(UP)) / a, r.get(TRIGGER));
        return 1 / (r.l() + r.lTilde() * Math.sqrt(b / a));
    }

    private record Rounds(Optimiser optimiser, Stream model, Stream g, double trigger) implements ServerMethod {

        @Override
        public List<Stream> streams() {
            return List.of(model, g);
        }

        @Override
        public WorkerHalf worker(int worker, WorkerEnds ends) {
            Reader x = ends.down(model);
            Writer memory = ends.up(g);
            Local previous = ends.local(new double[g.width()]); // It changes only if the server counts the step.
            double[] gradient = new double[g.width()];
            double[] difference = new double[g.width()];
            return (t, oracle) -> {
                oracle.gradient(x.now(), gradient);
                double error = 0;
                double change = 0;
                for (int j = 0; j < gradient.length; j++) {
                    difference[j] = gradient[j] - memory.now()[j];
                    error += difference[j] * difference[j];
                    change += (gradient[j] - previous.now()[j]) * (gradient[j] - previous.now()[j]);
                }
                System.arraycopy(gradient, 0, previous.next(), 0, gradient.length);
                if (t < 0) { // the first gradient, without compression
                    memory.writeDense(t, difference);
                } else if (error > trigger * change) {
                    memory.write(t, difference);
                } // Otherwise the uplink has no payload.
            };
        }

        @Override
        public ServerHalf server(ServerEnds ends) {
            Model x = new Model(ends, model);
            Descent descent = new Descent(ends, x.x(), optimiser);
            double[] mean = ends.vector(new double[model.width()]);
            Memories memories = new Memories(ends, g, mean);
            return ServerHalf.of(
                    x::x,
                    (t, participants) -> {
                        if (t >= 0) {
                            descent.step(t, mean);
                            x.show(t, participants);
                        }
                    },
                    (t, responders) -> memories.mean(responders));
        }
    }
}
