package laconic.method;

import laconic.compress.Compressor;
import laconic.compress.FragmentCompressor;
import laconic.compress.Unsent;
import laconic.math.FloatSource;
import laconic.math.Formula;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Local;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * DoubleSqueeze: SGD with compression and error feedback both ways. Source: Tang, Yu, Lian, Zhang, Liu 2019, algorithm 1.
 *
 * <p>Round t: worker i sends m_i = C(g_i + e_i) and sets e_i = g_i + e_i − m_i; the server takes v = mean_i m_i + e, broadcasts m = C(v),
 * sets e = v − m; both sides take x ← x − γm. A missing uplink contributes nothing and leaves its residual as it was.
 *
 * <p>With momentum, which the paper does not have, the optimiser's direction takes the place of mean_i m_i. After local steps that is the
 * outer momentum of DiLoCo (2311.08105).
 *
 * <p>With the residual in the model, as in CocktailSGD (Wang et al. 2023), worker i takes its local steps from x − e_i.
 *
 * <p>Another {@link Aggregation} can take the place of mean_i m_i.
 *
 * <p>Symbols (paper → here): x → {@code x}, a replica; δ, e → {@code residual}; γ → {@code optimiser}.
 */
public record DoubleSqueeze(
        Optimiser.Sgd optimiser,
        Stream downlink,
        Stream uplink,
        Residual residual,
        Aggregation aggregation,
        boolean packsResidual)
        implements TwoStreams.SendingModel, ServerMethod.Coordinatewise {

    /** Where a worker stores its residual, the part that it has not sent. */
    public enum Residual {
        /** In a separate vector, as published. */
        BESIDE_MODEL,
        /** In a separate vector e, and the worker takes its local steps from x − e. */
        IN_MODEL,
        /** Like {@link #IN_MODEL} without a vector: a training loop's model contains the residual. */
        IN_LOOP
    }

    /**
     * With the residual beside the model.
     *
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser step size, and the server's momentum
     * @param up contractive uplink compressor
     * @param down contractive downlink compressor
     */
    public DoubleSqueeze(int n, double[] x0, Optimiser.Sgd optimiser, Compressor up, Compressor down) {
        this(
                optimiser,
                Stream.broadcast("x", x0, Fold.add(t -> -optimiser.gamma().at(t)), down),
                Stream.messages("c", n, x0.length, up),
                Residual.BESIDE_MODEL,
                Aggregation.PLAIN_MEAN,
                false);
    }

    /** A copy with the workers' residuals in another place. */
    public DoubleSqueeze with(Residual place) {
        return new DoubleSqueeze(optimiser, downlink, uplink, place, aggregation, packsResidual);
    }

    public DoubleSqueeze with(Aggregation rule) {
        return new DoubleSqueeze(optimiser, downlink, uplink, residual, rule, packsResidual);
    }

    /** A copy whose model is rounded to float32 after each increment. A training loop's model is then stored in float32, too. */
    public DoubleSqueeze inFloat32() {
        return new DoubleSqueeze(
                optimiser, downlink.inFloat32(leavesResidual()), uplink, residual, aggregation, packsResidual);
    }

    /**
     * A copy that has the server's residual and all messages in float32, where the last bits depend on the processor.
     * It must have fragments, no momentum, and a model that starts at zero.
     */
    public DoubleSqueeze withPackedResidual() {
        return new DoubleSqueeze(optimiser, downlink, uplink, residual, aggregation, true);
    }

    @Override
    public boolean leavesResidual() {
        return residual == Residual.IN_LOOP;
    }

    /** The other forms need a range's length of float64 for each range that runs, and their compressors may need much more. */
    @Override
    public boolean hasIndependentRanges() {
        return leavesResidual() && packsResidual;
    }

    @Override
    public boolean isRepeatable() {
        return !packsResidual;
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        if (leavesResidual() && packsResidual) {
            Reader model = ends.down(downlink);
            Writer messages = ends.up(uplink);
            return (t, oracle) -> messages.write(t, oracle.gradientAt(model.state()));
        }
        if (leavesResidual()) {
            return Messages.worker(ends, downlink, uplink);
        }
        Reader x = ends.down(downlink);
        Writer c = ends.up(uplink);
        double[] own = this.residual == Residual.IN_MODEL ? new double[downlink.width()] : null;
        Local residual = ends.local(new double[downlink.width()]);
        return (t, oracle) -> {
            double[] v = residual.next();
            if (own != null) {
                Vectors.subtract(x.now(), residual.now(), own);
            }
            oracle.gradient(own == null ? x.now() : own, v);
            c.write(t, Formula.sum(v, residual.now()), v).addTo(v, -1);
        };
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Writer x = ends.down(downlink);
        if (packsResidual) {
            return ServerHalf.showing(x, packedStep(ends, x));
        }
        double[] residual = ends.zeros(downlink.width());
        // A step of −1 adds the direction to the residual.
        Descent add =
                new Descent(ends, residual, new Optimiser.Sgd(t -> -1, optimiser.momentum(), optimiser.nesterov()));
        Aggregation.Combiner combined = aggregation.at(ends, uplink);
        return ServerHalf.showing(x, (t, responders) -> {
            add.step(t, combined.of(t, responders));
            x.write(t, residual).addTo(residual, -1);
        });
    }

    private ServerHalf.Closing packedStep(ServerEnds ends, Writer answers) {
        StateVector stored = ends.packedZeros(downlink.width());
        Aggregation.PackedCombiner combined = aggregation.packedAt(ends, uplink);
        FloatSource moved = answers.state()::read;
        Messages messages = new Messages(ends, uplink);
        return (t, responders) -> {
            Span arrived = messages.span(responders);
            if (arrived.isEmpty() && stored.isEmpty()) {
                answers.write(t, (FloatSource) stored::read);
                return;
            }
            Span answered = ((FragmentCompressor) downlink.compressor()).span().apply(t);
            stored.edit(arrived.hull(answered), entries -> {
                if (!arrived.isEmpty()) {
                    combined.addTo(t, responders, StateVector.of(entries), moved);
                }
                Unsent unsent = new Unsent(entries);
                unsent.subtract(answers.write(t, unsent));
            });
        };
    }
}
