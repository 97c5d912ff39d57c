package laconic.method;

import laconic.compress.Compressor;
import laconic.math.Purpose;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Local;
import laconic.replica.Reader;
import laconic.replica.Stream;

/**
 * M3: a method that compresses both ways, with MARINA-P on the downlink, momentum at the worker, and MARINA on the uplink. Source:
 * 2402.06412, algorithm 2.
 *
 * <p>Round t: x ← x − γg; w_i moves as in {@link MarinaP} with coin c_P; z_i⁺ = βw_i + (1−β)z_i; coin c_D = 1: worker i sends ∇f_i(z_i⁺);
 * 0: C_i(∇f_i(z_i⁺) − ∇f_i(z_i)); g = mean_i g_i. The coins are independent. Where an uplink is missing, g_i and z_i stay unchanged; a
 * worker whose process was lost begins anew at z_i = w_i, with a full gradient.
 *
 * <p>Symbols (paper → here): x → {@code x}; w_i → {@code xHat}; z_i → {@code z}; g_i → {@code g}, a replica; β →
 * {@code beta}; p_P → {@code syncProbability}; p_D → {@code upSyncProbability}; γ → {@code optimiser}.
 */
public record M3(
        Optimiser optimiser,
        double beta,
        double syncProbability,
        double upSyncProbability,
        Stream downlink,
        Stream uplink)
        implements TwoStreams, Method.OfGradients {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(L + c (n L_A + n^(2/3) L_max))
     * @param beta β in (0, 1]; theory: n^(−2/3); 1 without momentum
     * @param syncProbability p_P in (0, 1]
     * @param upSyncProbability p_D in (0, 1]
     * @param up unbiased uplink compressor
     * @param down unbiased downlink compressor or collection
     */
    public M3(
            int n,
            double[] x0,
            Optimiser optimiser,
            double beta,
            double syncProbability,
            double upSyncProbability,
            Compressor up,
            Compressor down) {
        this(
                optimiser,
                beta,
                syncProbability,
                upSyncProbability,
                Stream.perWorker("w", n, x0, Fold.add(1), down),
                Memory.estimates(n, x0.length, up));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader xHat = ends.down(downlink);
        Local z = ends.local(downlink.start());
        Differences g = new Differences(ends.up(uplink), z);
        double[] next = new double[downlink.width()];
        return (t, oracle) -> {
            for (int j = 0; j < next.length; j++) {
                next[j] = z.known() ? beta * xHat.now()[j] + (1 - beta) * z.now()[j] : xHat.now()[j];
            }
            g.send(t, next, ends.coin(Purpose.SECOND_COIN), oracle);
        };
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        return new Server(ends);
    }

    /** A round begins with its step. A run may end in an open round, as when its scripts leave, and that step then does not count. */
    private final class Server implements ServerHalf {

        private final ServerEnds ends;
        private final double[] x;
        private final double[] mean;
        private final double[] beforeRound;
        private final Memories memories;
        private final WorkerModels models;
        private boolean isOpen;

        Server(ServerEnds ends) {
            this.ends = ends;
            x = ends.vector(downlink.start());
            mean = ends.vector(new double[x.length]);
            beforeRound = new double[x.length];
            memories = new Memories(ends, uplink, mean);
            models = new WorkerModels(ends, downlink, x, optimiser);
        }

        @Override
        public void open(long t, int[] participants) {
            if (t >= 0) {
                Vectors.copy(x, beforeRound);
                isOpen = true;
                models.move(mean, t, ends.toss(Purpose.COIN, t, syncProbability));
                ends.toss(Purpose.SECOND_COIN, t, upSyncProbability);
            }
        }

        @Override
        public void close(long t, Responders responders) {
            memories.mean(responders);
            isOpen = false;
        }

        @Override
        public double[] model() {
            return isOpen ? beforeRound : x;
        }
    }
}
