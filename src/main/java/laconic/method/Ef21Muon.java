package laconic.method;

import java.util.List;
import laconic.compress.Compressor;
import laconic.math.Vectors;
import laconic.objective.Layer;
import laconic.replica.Fold;
import laconic.replica.Reader;
import laconic.replica.Stream;

/**
 * EF21-Muon: the Muon optimiser, which treats each layer as a matrix, with compression and error feedback both ways. Source: Gruntkowska,
 * Gaponov, Tovmasyan, Richtárik 2025, algorithms 1 and 3.
 *
 * <p>Round t: the server takes x ← x − r·LMO(G), layer by layer, and broadcasts C_dwn(x − w); both sides take w += C_dwn(…); worker i takes
 * M_i ← (1−β)M_i + β∇f_i(w) and sends C_up(M_i − G_i), G_i += C_up(…); G = mean_i G_i. Round −1 is dense: M_i = G_i = ∇f_i(x⁰). Where an
 * uplink is missing, G_i and M_i stay unchanged. With a constant r it circles the optimum.
 *
 * <p>Symbols (paper → here): X → {@code x}; W → {@code xHat}; G_i → {@code g}, a replica; M_i → {@link MomentumMemory}; β → {@code
 * momentumRate}; t → {@code radius}; LMO → {@link Orthogonaliser}.
 */
public record Ef21Muon(List<Layer> layers, StepSize radius, double momentumRate, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Asynchronous {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param layers of x, without gaps
     * @param radius r, the length of a step; its schedule should fall towards 0
     * @param momentumRate β in (0, 1], the share of a new gradient in M_i
     * @param up contractive uplink compressor
     * @param down contractive downlink compressor
     */
    public Ef21Muon(
            int n,
            double[] x0,
            List<Layer> layers,
            StepSize radius,
            double momentumRate,
            Compressor up,
            Compressor down) {
        this(
                layers,
                radius,
                momentumRate,
                Stream.broadcast("w", x0, Fold.add(1), down),
                Memory.estimates(n, x0.length, up));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader xHat = ends.down(downlink);
        MomentumMemory g =
                new MomentumMemory(ends.up(uplink), ends.local(new double[downlink.width()]), momentumRate, 1);
        return (t, oracle) -> g.send(t, xHat.now(), oracle);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, downlink);
        Orthogonaliser lmo = new Orthogonaliser(layers);
        double[] mean = ends.vector(new double[downlink.width()]);
        Memories memories = new Memories(ends, uplink, mean);
        double[] direction = new double[downlink.width()];
        return ServerHalf.of(
                model::x,
                (t, participants) -> {
                    if (t >= 0) {
                        lmo.of(mean, direction);
                        Vectors.axpy(-radius.at(t), direction, model.x());
                        model.show(t, 0);
                    }
                },
                (t, responders) -> memories.mean(responders));
    }
}
