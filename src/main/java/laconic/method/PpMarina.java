package laconic.method;

import java.util.stream.IntStream;
import laconic.compress.Compressor;
import laconic.math.Purpose;
import laconic.math.Vectors;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * PP-MARINA: MARINA with partial participation, in which only r workers, sampled with replacement, send gradient differences. Source:
 * Gorbunov, Burlachenko, Li, Richtárik 2021, algorithm 4.
 *
 * <p>Round t: x⁺ = x − γg; coin c = 1: every worker sends ∇f_i(x⁺) and g is their mean; c = 0: the sampled ones send Q_i(∇f_i(x⁺) −
 * ∇f_i(x)) and g += (1/r) Σ. A round with c = 1 needs every worker; in the others a missing uplink is made up for by inverse probability.
 *
 * <p>Symbols (paper → here): x → {@code x}; g → {@code gHat}; p → {@code syncProbability}; γ → {@code optimiser}.
 */
public record PpMarina(Optimiser optimiser, double syncProbability, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Repeating, Method.OfGradients {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(L_max (1 + √((1−p)(1+ω)/(pr))))
     * @param syncProbability p in (0, 1]; theory: at most (r/n)/(1 + ω)
     * @param up unbiased uplink compressor Q
     */
    public PpMarina(int n, double[] x0, Optimiser optimiser, double syncProbability, Compressor up) {
        this(optimiser, syncProbability, Model.dense(x0, 1).lookingBack(), Stream.messages("c", n, x0.length, up));
    }

    @Override
    public int firstRound() {
        return -1;
    }

    @Override
    public boolean needsEveryone() {
        return true;
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader x = ends.down(downlink);
        Writer c = ends.up(uplink);
        double[] gradient = new double[downlink.width()];
        double[] before = new double[downlink.width()];
        return (t, oracle) -> {
            oracle.gradient(x.now(), gradient);
            if (t < 0 || ends.coin(Purpose.COIN)) {
                c.writeDense(t, gradient);
            } else {
                x.before(held -> oracle.gradient(held, before));
                Vectors.subtract(gradient, before, gradient);
                c.write(t, gradient);
            }
        };
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, downlink);
        Descent descent = new Descent(ends, model.x(), optimiser);
        double[] gHat = ends.vector(new double[downlink.width()]);
        Messages messages = new Messages(ends, uplink);
        int[] everyone = IntStream.range(0, uplink.copies()).toArray();
        return new ServerHalf() {
            private boolean full;

            @Override
            public int[] participants(long t, int[] sampled) {
                full = t < 0 || ends.toss(Purpose.COIN, t, syncProbability);
                return full ? everyone : sampled;
            }

            @Override
            public boolean needsEveryone(long t) {
                return full;
            }

            @Override
            public void open(long t, int[] participants) {
                if (t >= 0) {
                    descent.step(t, gHat);
                    model.show(t, participants);
                }
            }

            @Override
            public void close(long t, Responders responders) {
                if (full) {
                    Vectors.zero(gHat);
                }
                (full ? messages.plainMean(responders) : messages.mean(responders)).addTo(gHat, 1);
            }

            @Override
            public double[] model() {
                return model.x();
            }
        };
    }
}
