package laconic.research.advise;

import java.util.Arrays;
import laconic.compress.Compressor;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.experiment.trial.Trial;
import laconic.math.Draw;
import laconic.math.SeededRandomness;
import laconic.method.GossipMethod;
import laconic.method.ServerMethod;
import laconic.replica.Stream;

/**
 * The compute time on the critical path of one round or tick, in seconds, split into gradient, encoding, decoding and other work.
 *
 * @param gradient a worker's or peer's gradients of one step
 * @param encode compressing and encoding, at the server and at one worker; at one peer without a server
 * @param decode checking, decoding and adding: one worker's downlinks and all uplinks at the server; a peer's neighbours
 * @param other the nodes' other vector operations, and message passing
 */
public record Costs(double gradient, double encode, double decode, double other) {

    /**
     * Seconds that a small message takes between two members, excluding the link: framing, sockets and thread wake-ups.
     * Measured with a server and two workers, each a process, on two cores.
     */
    public static final double HOP = 0.8e-3;

    private static final int REPEATS = 15;
    private static final long REPEAT_NANOS = 2_000_000;
    private static final double NANOS = 1e9;

    public double work() {
        return gradient + encode + decode + other;
    }

    /**
     * Times the codecs of a probe's streams on this machine, on a worker's initial gradient. The other times come from the probe.
     *
     * @param hop {@link #HOP}, or 0 if the link's latency includes it
     */
    public static Costs measure(Probe probe, double hop) {
        Trial trial = probe.trial();
        double gradient = probe.gradientSeconds();
        double encode = 0;
        double decode = 0;
        if (trial.method() instanceof ServerMethod server) {
            for (Stream stream : server.streams()) {
                boolean down = stream.way() == Stream.Way.DOWN;
                Codec codec = Codec.measure(trial, stream);
                encode += codec.encode * (down ? stream.copies() : 1);
                decode += codec.decode * (down ? 1 : trial.n());
            }
        } else {
            Codec codec = Codec.measure(trial, ((GossipMethod) trial.method()).stream());
            encode = codec.encode;
            decode = codec.decode * Probe.degree(trial);
        }
        double hops = trial.experiment().gossips() ? hop : 2 * hop;
        return new Costs(
                gradient, encode, decode, hops + Math.max(0, probe.pathSeconds() - gradient - encode - decode));
    }

    /** Seconds to encode and to decode one message, including the update of the writer's own replica. */
    private record Codec(double encode, double decode) {

        static Codec measure(Trial trial, Stream stream) {
            double[] gradient = new double[trial.sharedProblem().dimension()];
            var data = trial.data(0);
            data.begin(0);
            data.blocking().gradient(start(trial, stream), gradient);
            double[] x = Arrays.copyOf(gradient, stream.width());
            double[] into = new double[stream.width()];
            Draw draw = new SeededRandomness(trial.experiment().seed(), trial.n()).draw(stream.purpose(), 0, 0);
            Compressor.Encoder encoder = stream.compressor()
                    .member(0, trial.n())
                    .encoder(stream.width(), trial.experiment().wire());
            byte[] bytes = encoder.encode(x, draw).bytes();
            double encode = seconds(() -> encoder.encode(x, draw).addTo(into, 1));
            double decode = seconds(() -> decoded(bytes, into, draw));
            return new Codec(encode, decode);
        }

        private static double[] start(Trial trial, Stream stream) {
            return stream.origin().length() == trial.dimension()
                    ? stream.start()
                    : new double[trial.sharedProblem().dimension()];
        }

        private static void decoded(byte[] bytes, double[] into, Draw draw) {
            try {
                Payload.decode(bytes, into.length, draw).addTo(into, 1);
            } catch (DecodeException e) {
                throw new IllegalStateException("an encoder's own bytes do not decode", e);
            }
        }
    }

    /** The minimum time of one call over repeats of about 2 ms. Slower repeats include JIT compilation and other programs. */
    private static double seconds(Runnable work) {
        double least = Double.POSITIVE_INFINITY;
        for (int i = 0; i < REPEATS; i++) {
            long calls = 0;
            long begun = System.nanoTime();
            long elapsed;
            do {
                work.run();
                calls++;
                elapsed = System.nanoTime() - begun;
            } while (elapsed < REPEAT_NANOS);
            least = Math.min(least, elapsed / NANOS / calls);
        }
        return least;
    }
}
