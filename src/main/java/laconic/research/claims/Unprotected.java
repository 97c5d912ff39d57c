package laconic.research.claims;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import laconic.compress.Identity;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.experiment.trial.Trial;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.Responders;
import laconic.method.ServerMethod;
import laconic.node.Gradients;
import laconic.node.Plan;
import laconic.node.server.ServerStreams;
import laconic.node.server.WorkerStreams;
import laconic.replica.Increment;
import laconic.replica.Outlet;
import laconic.replica.Proposal;
import laconic.replica.Replica;

/**
 * Runs a method as its paper's pseudocode reads, on a faulty network without acknowledgements or retries, as a baseline. A writer applies
 * its increment at once, and a reader applies it as often as it arrives. What the pseudocode sends whole (an uncompressed model) arrives
 * whole. The methods' halves are those of every other host; only the protocol is missing.
 *
 * @param faults what happens to messages and processes
 */
final class Unprotected {

    /**
     * Faults, each drawn independently.
     *
     * @param loss share of messages lost
     * @param duplicate share of messages that arrive twice
     * @param restart share of steps before which a worker or peer loses its memory
     */
    record Faults(double loss, double duplicate, double restart) {
        static final Faults NONE = new Faults(0, 0, 0);
    }

    /** An error after so many rounds or ticks. */
    record Point(long round, double error) {}

    final Trial trial;
    final Plan plan;
    private final Faults faults;
    private final SplittableRandom random;
    final Gradients[] data;

    private Unprotected(Trial trial, Faults faults, long seed) {
        this.trial = trial;
        this.faults = faults;
        plan = new Plan(trial.n(), new SeededRandomness(trial.experiment().seed(), trial.n()), Wire.FLOAT64, 0);
        random = new SplittableRandom(seed);
        data = IntStream.range(0, trial.n()).mapToObj(trial::data).toArray(Gradients[]::new);
    }

    /**
     * Runs a trial for so many rounds.
     *
     * @param every rounds between two points
     */
    static List<Point> run(Trial trial, Faults faults, long rounds, long every) {
        Unprotected run = new Unprotected(trial, faults, trial.experiment().seed());
        try {
            return trial.method() instanceof ServerMethod server
                    ? run.serve(server, rounds, every)
                    : new UnprotectedPeers(run, (GossipMethod) trial.method()).gossip(rounds, every);
        } catch (DecodeException e) {
            throw new IllegalStateException("an encoder wrote what its decoder refuses", e);
        }
    }

    /** Whether a process loses its memory before a step. */
    boolean restarts() {
        return random.nextDouble() < faults.restart;
    }

    /** How often a message arrives. */
    int arrivals() {
        return random.nextDouble() < faults.loss ? 0 : random.nextDouble() < faults.duplicate ? 2 : 1;
    }

    static void fold(Replica copy, List<Increment> increments, int times) throws DecodeException {
        for (int k = 0; k < times; k++) {
            for (Increment increment : increments) {
                copy.fold(increment, copy.decode(increment));
            }
        }
    }

    /** ‖∇f(x)‖². */
    double gradient(double[] x) {
        double[] sum = new double[x.length];
        double[] g = new double[x.length];
        for (Gradients each : data) {
            each.gradient(x, g);
            Vectors.add(g, sum);
        }
        Vectors.divide(sum, data.length);
        return Vectors.squaredNorm(sum);
    }

    private List<Point> serve(ServerMethod method, long rounds, long every) throws DecodeException {
        Server server = new Server(method);
        Worker[] workers = new Worker[plan.n()];
        Arrays.setAll(workers, i -> new Worker(method, i));
        List<Point> points = new ArrayList<>(List.of(new Point(0, gradient(server.half.model()))));
        int[] everyone = IntStream.range(0, plan.n()).toArray();
        for (long t = method.firstRound(); t < rounds; t++) {
            server.streams.clearCoins();
            server.half.open(t, everyone);
            List<Integer> responders = new ArrayList<>();
            for (int i = 0; i < plan.n(); i++) {
                if (restarts()) {
                    workers[i] = new Worker(method, i);
                }
                int times = arrivals();
                if (times > 0) {
                    server.show(workers[i], times);
                    data[i].begin(t);
                    workers[i].half.step(t, data[i].blocking());
                    int copies = arrivals();
                    server.take(workers[i], copies);
                    if (copies > 0) {
                        responders.add(i);
                    }
                }
            }
            server.sent();
            double[] ones = new double[responders.size()];
            Arrays.fill(ones, 1);
            server.half.close(
                    t, new Responders(responders.stream().mapToInt(i -> i).toArray(), ones, ones, everyone));
            if (t >= 0 && (t + 1) % every == 0) {
                points.add(new Point(t + 1, gradient(server.half.model())));
            }
        }
        return points;
    }

    private final class Server {

        private final ServerStreams streams;
        private final ServerMethod.ServerHalf half;
        private final long[][] shown;

        Server(ServerMethod method) {
            streams = new ServerStreams(plan, method.streams());
            half = method.server(streams);
            shown = new long[method.streams().size()][plan.n()];
        }

        /** The downlink of a round to one worker: what was written since the last round's. */
        void show(Worker worker, int times) throws DecodeException {
            worker.streams.setCoins(streams.coins());
            for (int s = 0; s < shown.length; s++) {
                Replica end = worker.streams.ends().get(s);
                if (streams.shared(s, worker.number) instanceof Outlet outlet) {
                    if (end.stream().compressor() instanceof Identity) {
                        end.restore(outlet.snapshot());
                    } else {
                        fold(end, outlet.replay(shown[s][worker.number]).increments(), times);
                    }
                }
            }
        }

        /** All downlinks of the round have been sent. */
        void sent() {
            for (int s = 0; s < shown.length; s++) {
                for (int i = 0; i < plan.n(); i++) {
                    shown[s][i] = streams.shared(s, i).version();
                }
            }
        }

        /** The uplink of a worker, whose own ends move whether it arrives or not. */
        void take(Worker worker, int times) throws DecodeException {
            for (int s = 0; s < shown.length; s++) {
                if (worker.streams.ends().get(s) instanceof Proposal proposal) {
                    fold(streams.shared(s, worker.number), List.of(proposal.pending()), times);
                    proposal.settle(true);
                }
            }
            worker.streams.locals().forEach(local -> local.settle(true));
        }
    }

    private final class Worker {

        private final int number;
        private final WorkerStreams streams;
        private final ServerMethod.WorkerHalf half;

        Worker(ServerMethod method, int number) {
            this.number = number;
            streams = new WorkerStreams(plan, method.streams(), number);
            half = method.worker(number, streams);
        }
    }
}
