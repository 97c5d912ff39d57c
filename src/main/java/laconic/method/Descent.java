package laconic.method;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import laconic.math.Vectors;
import laconic.replica.Stream;

/** Applies the optimiser's step to the server's model: x ← x − γ_t v. Here v depends on the estimate ĝ and the momentum. */
public final class Descent {

    private final Optimiser optimiser;
    private final double[] x;
    private final double[][] memories;
    private final double[] direction;

    /**
     * @param x the model, shape (d), which steps change in place
     * @param optimiser γ_t and momentum
     */
    public Descent(ServerMethod.ServerEnds ends, double[] x, Optimiser optimiser) {
        this.optimiser = optimiser;
        this.x = x;
        memories = new double[optimiser.memories()][];
        Arrays.setAll(memories, k -> ends.vector(new double[x.length]));
        direction = memories.length == 0 ? null : ends.scratch("direction", x.length);
    }

    /**
     * The server of EF21 and its variants. Each round opens with a step along −g, and then sends x. Here g is the mean of the server's
     * copies of the workers' g_i.
     *
     * @param x the stream of the model
     * @param g the stream of the g_i
     */
    public static ServerMethod.ServerHalf along(ServerMethod.ServerEnds ends, Stream x, Stream g, Optimiser optimiser) {
        return along(ends, x, g, optimiser, t -> {});
    }

    /**
     * Like the other {@code along}, with an extra action when a round opens.
     *
     * @param more receives the round; MARINA tosses its coin there
     */
    public static ServerMethod.ServerHalf along(
            ServerMethod.ServerEnds ends, Stream x, Stream g, Optimiser optimiser, LongConsumer more) {
        Model model = new Model(ends, x);
        Descent descent = new Descent(ends, model.x(), optimiser);
        double[] mean = ends.vector(new double[x.width()]);
        Memories memories = new Memories(ends, g, mean);
        return ServerMethod.ServerHalf.of(
                model::x,
                (t, participants) -> {
                    if (t >= 0) {
                        descent.step(t, mean);
                        model.show(t, participants);
                        more.accept(t);
                    }
                },
                (t, responders) -> memories.mean(responders));
    }

    /** The {@link ServerMethod#modelStreams} of {@link #along}. A worker that was not sampled gets the model only after the next step. */
    public static List<Stream> modelStreams(Stream x) {
        return x.copies() == 1 ? List.of(x) : List.of();
    }

    /** Takes the step of round t ≥ 0 with the gradient estimate g. */
    public void step(long t, Estimate g) {
        if (memories.length == 0) {
            g.addTo(x, -optimiser.gamma().at(t));
        } else {
            g.copyTo(direction);
            step(t, direction);
        }
    }

    /** Takes the step of round t ≥ 0 with a dense gradient, shape (d). */
    public void step(long t, double[] g) {
        double[] v = g;
        if (memories.length > 0) {
            v = direction;
            optimiser.direction(t, memories, g, v);
        }
        Vectors.axpy(-optimiser.gamma().at(t), v, x);
    }
}
