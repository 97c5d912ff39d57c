package laconic.method;

import laconic.compress.Compressor;
import laconic.replica.Stream;

/**
 * Distributed gradient descent: GD and SGD with identity uplinks, DCGD with compressed ones (2002.12410, "distributed SGD
 * with compression").
 *
 * <p>Round t: worker i sends C_i(∇f_i(x)); the server takes x ← x − γ mean_i C_i(∇f_i(x)) and sends x. A missing uplink is
 * made up for by inverse probability. With a biased compressor and more than one worker it may diverge (2002.12410,
 * example 1); {@link EfSgd} and {@link Ef21} do not.
 *
 * <p>Symbols (paper → here): x → {@code downlink}; γ, η → {@code optimiser}; C_i → {@code up}.
 */
public record Gd(Optimiser optimiser, Stream downlink, Stream uplink, Aggregation aggregation)
        implements TwoStreams.SendingModel, ServerMethod.Coordinatewise {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/L for GD
     * @param up uplink compressor; identity for GD and SGD
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public Gd(int n, double[] x0, Optimiser optimiser, Compressor up, int copies) {
        this(optimiser, Model.dense(x0, copies), Stream.messages("g", n, x0.length, up), Aggregation.UNBIASED_MEAN);
    }

    /** A copy with another rule in place of the mean. */
    public Gd with(Aggregation rule) {
        return new Gd(optimiser, downlink, uplink, rule);
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Messages.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, downlink);
        Descent descent = new Descent(ends, model.x(), optimiser);
        Aggregation.Combiner combined = aggregation.at(ends, uplink);
        return ServerHalf.sending(model, (t, responders) -> descent.step(t, combined.of(t, responders)));
    }
}
