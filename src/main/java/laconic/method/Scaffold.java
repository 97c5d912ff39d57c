package laconic.method;

import java.util.List;
import laconic.compress.Identity;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Local;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * SCAFFOLD: local training in which control variates correct the drift that a worker's own data cause. Source: Karimireddy et al. 2019,
 * 1910.06378, algorithm 1, option II.
 *
 * <p>Round t: the server sends x and c; worker i takes H local steps with ∇f_i(y) + c − c_i from x, with the displacement D_i = x − y_H,
 * and sends Δ_i = D_i/(Hη) − c, c_i += Δ_i; the server has D_i from Δ_i, takes x ← x − γ mean_i D_i, and c = mean_i c_i. A missing uplink
 * is made up for by inverse probability, and its c_i stays unchanged.
 *
 * <p>Symbols (paper → here): x → {@code x}; c → {@code c}; c_i → {@code ci}, a replica; Δc_i → {@code delta}; K → {@code steps}; η_l
 * → {@code step}; η_g → {@code optimiser}.
 */
public record Scaffold(Optimiser optimiser, int steps, double step, Stream x, Stream c, Stream ci, int delay)
        implements ServerMethod, Method.OfLocalSteps {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; a step size of 1 averages the workers' models
     * @param steps H ≥ 1, the local steps in a round
     * @param step η &gt; 0, of the local steps
     * @param delay in steps, see {@link LocalDescent}; 0 for the method as published
     * @param copies x̂ and ĉ that the server shows: 1 where every round asks everybody, n where not
     */
    public Scaffold(int n, double[] x0, Optimiser optimiser, int steps, double step, int delay, int copies) {
        this(
                optimiser,
                steps,
                step,
                Model.dense(x0, copies),
                Stream.perWorker("c", copies, new double[x0.length], Fold.add(1), new Identity()),
                Stream.memory("c_i", n, new double[x0.length], Fold.add(1), new Identity()),
                delay);
    }

    @Override
    public List<Stream> streams() {
        return List.of(x, c, ci);
    }

    @Override
    public double localSteps() {
        return steps;
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader x = ends.down(this.x);
        Reader c = ends.down(this.c);
        Writer ci = ends.up(this.ci);
        LocalDescent descent = new LocalDescent(this.x.width());
        Local end = delay == 0 ? null : ends.local(new double[this.x.width()]);
        double[] correction = new double[this.x.width()];
        double[] delta = new double[this.x.width()];
        return (t, oracle) -> {
            Vectors.subtract(c.now(), ci.now(), correction);
            descent.from(x.now(), end, delay, correction, steps, step, oracle, delta);
            Vectors.divide(delta, steps * step);
            Vectors.subtract(delta, c.now(), delta);
            ci.write(t, delta);
        };
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, x);
        Model c = new Model(ends, this.c);
        Descent descent = new Descent(ends, model.x(), optimiser);
        double[] mean = new double[x.width()];
        Memories memories = new Memories(ends, ci, c.x());
        return ServerHalf.of(
                model::x,
                (t, participants) -> {
                    model.open(t, participants);
                    c.open(t, participants);
                },
                (t, responders) -> {
                    Vectors.zero(mean);
                    for (int r = 0; r < responders.count(); r++) {
                        int i = responders.workers()[r];
                        double weight = steps * step * responders.inverseProbabilities()[r];
                        ends.up(ci, i).newest().addTo(mean, weight);
                        Vectors.axpy(weight, ends.down(this.c, this.c.copyOf(i)).now(), mean);
                    }
                    Vectors.divide(mean, responders.members().length);
                    descent.step(t, mean);
                    memories.mean(responders);
                });
    }
}
