package laconic.method;

import laconic.compress.Identity;
import laconic.math.Vectors;
import laconic.replica.Stream;

/**
 * Nesterov's accelerated gradient descent (Nesterov 2004, scheme 2.2.11 with constant momentum; for μ = 0 with t/(t + 3)).
 *
 * <p>Round t: y = x_t + β_t (x_t − x_{t−1}); workers send ∇f_i(y); x_{t+1} = y − mean_i ∇f_i(y)/L, with β = (1 − √(μ/L))/(1 +
 * √(μ/L)). A missing uplink is made up for by inverse probability.
 *
 * <p>Symbols (paper → here): x, y → {@code x}, {@code y}; L → {@code smoothness}; μ → {@code strongConvexity}.
 */
public record Agd(double smoothness, double ratio, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Coordinatewise, Method.OfGradients {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param smoothness L &gt; 0; the step is 1/L
     * @param strongConvexity μ in [0, L]
     * @param copies ŷ that the server shows: 1 where every round asks everybody, n where not
     */
    public Agd(int n, double[] x0, double smoothness, double strongConvexity, int copies) {
        this(
                smoothness,
                Math.sqrt(strongConvexity / smoothness),
                Model.dense(x0, copies),
                Stream.messages("g", n, x0.length, new Identity()));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Messages.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model y = new Model(ends, downlink);
        double[] x = ends.model(downlink.start(), downlink);
        double[] previous = ends.scratch("previous", x.length);
        double[] gradient = ends.scratch("gradient", x.length);
        Messages messages = new Messages(ends, uplink);
        return ServerHalf.of(() -> x, y::open, (t, responders) -> {
            messages.mean(responders).copyTo(gradient);
            Vectors.copy(x, previous);
            double beta = ratio > 0 ? (1 - ratio) / (1 + ratio) : (t + 1.0) / (t + 4.0);
            for (int j = 0; j < x.length; j++) {
                x[j] = y.x()[j] - gradient[j] / smoothness;
                y.x()[j] = x[j] + beta * (x[j] - previous[j]);
            }
        });
    }
}
