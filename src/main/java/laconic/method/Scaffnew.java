package laconic.method;

import laconic.compress.Identity;
import laconic.math.Purpose;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * Scaffnew: local training with a random number of local steps, and a control variate that lets them reduce communication. Source:
 * Mishchenko, Malinovsky, Stich, Richtárik 2022, 2202.09357, algorithm 2.
 *
 * <p>In the paper workers communicate after each local step with probability p, by one coin for all. Here a round has all local steps up to
 * one communication: the server sends x; worker i takes H_t local steps with ∇f_i(y) − h_i from x, where H_t is geometric and the same for
 * all, and sends its displacement D_i; the server takes x ← x − mean_i D_i; then h_i += (p/γ)(D_i − mean_i D_i). With a_i, the sum of its
 * D_i that counted, that is h_i = (p/γ)(a_i + x − x⁰), and x = x⁰ − mean_i a_i. A missing uplink is a D_i of 0.
 *
 * <p>Symbols (paper → here): x → {@code x}; h_i → {@code minusH}, its negative; p → {@code syncProbability}; γ → {@code gamma}; a_i →
 * {@code a}, a replica.
 */
public record Scaffnew(double gamma, double syncProbability, Stream downlink, Stream uplink)
        implements TwoStreams, Method.OfGradients {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param gamma step size of the local steps; theory: 1/L_max
     * @param syncProbability p in (0, 1], one over the mean number of local steps a round; theory: √(μ/L_max)
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public Scaffnew(int n, double[] x0, double gamma, double syncProbability, int copies) {
        this(
                gamma,
                syncProbability,
                Model.dense(x0, copies),
                Stream.memory("a", n, new double[x0.length], Fold.add(1), new Identity()));
    }

    @Override
    public double localSteps() {
        return 1 / syncProbability;
    }

    /** H_t: 1 plus the number of consecutive coin tosses against communication. */
    private int steps(double u) {
        return 1 + (int) Math.floor(StrictMath.log(1 - u) / StrictMath.log(1 - syncProbability));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader x = ends.down(downlink);
        Writer a = ends.up(uplink);
        double[] x0 = downlink.start();
        LocalDescent descent = new LocalDescent(downlink.width());
        double[] minusH = new double[downlink.width()];
        double[] far = new double[downlink.width()];
        return (t, oracle) -> {
            for (int j = 0; j < minusH.length; j++) {
                minusH[j] = syncProbability / gamma * (x0[j] - x.now()[j] - a.now()[j]);
            }
            int steps = steps(ends.common(Purpose.COIN, t).uniform(0));
            descent.from(x.now(), null, 0, minusH, steps, gamma, oracle, far);
            a.write(t, far);
        };
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        double[] x0 = downlink.start();
        Model model = new Model(ends, downlink);
        double[] mean = new double[downlink.width()];
        Memories memories = new Memories(ends, uplink, mean);
        return ServerHalf.of(model::x, model::open, (t, responders) -> {
            memories.mean(responders);
            Vectors.subtract(x0, mean, model.x());
        });
    }
}
