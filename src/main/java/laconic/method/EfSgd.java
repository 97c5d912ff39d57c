package laconic.method;

import java.util.List;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.math.Formula;
import laconic.replica.Fold;
import laconic.replica.Local;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * Distributed SGD with biased compression and error feedback (2002.12410, algorithm 1).
 *
 * <p>Round t: worker i sends g̃_i = C(e_i + η g_i) and sets e_i ← e_i + η g_i − g̃_i; the server takes x ← x − mean_i g̃_i and sends x. The
 * step size multiplies inside. A missing uplink contributes nothing and leaves its residual as it was. With a residual that decays, e_i ← β
 * e_i + η g_i − g̃_i, and local steps for g_i it is SparseLoCo (2508.15706). Its workers gather each other's sparse
 * messages. In their place the server may compress x − x̂, as in {@link Ef21P}.
 *
 * <p>Symbols (paper → here): x → {@code x}; e_i → {@code residual}; η → {@code optimiser}; C → {@code up}; δ → 1/alpha.
 */
public record EfSgd(Optimiser.Sgd optimiser, double residualDecay, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(28 δ L) with full gradients, δ = 1/α
     * @param residualDecay β in (0, 1], the factor on the residual of earlier rounds; 1 in algorithm 1
     * @param up contractive uplink compressor C
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public EfSgd(int n, double[] x0, Optimiser.Sgd optimiser, double residualDecay, Compressor up, int copies) {
        this(optimiser, residualDecay, Model.dense(x0, copies), Stream.messages("c", n, x0.length, up));
    }

    /** The same method, whose server compresses what the workers' copies of the model lack. */
    public EfSgd withDownlink(Compressor down) {
        Stream xHat = Stream.perWorker(downlink.name(), downlink.copies(), downlink.start(), Fold.add(1), down);
        return new EfSgd(optimiser, residualDecay, xHat, uplink);
    }

    @Override
    public List<Stream> modelStreams() {
        return downlink.compressor() instanceof Identity ? List.of(downlink) : List.of();
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader x = ends.down(downlink);
        Writer c = ends.up(uplink);
        Local residual = ends.local(new double[downlink.width()]);
        return (t, oracle) -> {
            double eta = optimiser.gamma().at(t);
            double[] e = residual.now();
            double[] v = residual.next();
            oracle.gradient(x.now(), v);
            Formula sum = (into, from, to) -> {
                for (int j = from; j < to; j++) {
                    into[j] = residualDecay * e[j] + eta * into[j];
                }
            };
            c.write(t, sum, v).addTo(v, -1);
        };
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, downlink);
        Optimiser whole = new Optimiser.Sgd(StepSize.constant(1), optimiser.momentum(), optimiser.nesterov());
        Descent descent = new Descent(ends, model.x(), whole);
        Messages messages = new Messages(ends, uplink);
        return ServerHalf.sending(model, (t, responders) -> descent.step(t, messages.plainMean(responders)));
    }
}
