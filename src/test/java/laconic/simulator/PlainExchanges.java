package laconic.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import laconic.compress.Compressor;
import laconic.math.Purpose;
import laconic.method.topology.Graph;

/**
 * A reference implementation of asynchronous CHOCO-SGD that replays a log of exchanges. x_i moves by its gradients and by γ w_ij (x̂_j@b −
 * x̂_i@a) for every exchange that names the versions (a, b). It uses compressors, random numbers and Metropolis's rule, but no methods,
 * replicas, messages or nodes. With consensus step 1, no compression and {@code mixFirst} false it is D-PSGD, adapt then combine.
 */
final class PlainExchanges {

    /** What one process of a peer showed, by version. */
    private static final class Shown {

        private final Map<Long, double[]> vectors = new HashMap<>();
        private int epoch = Integer.MAX_VALUE;
    }

    final double[][] x;
    final double[][] mix;
    /** Σ_i x_i without flows that both ends took: by gradients, lost processes and flows of one end. */
    final CompensatedSum[] accounted;

    /** The largest Σ_i |x_i| of the run: what rounding is relative to. */
    final double[] scale;

    private final PlainMethods plain;
    private final Graph graph;
    private final double gamma;
    private final double consensusStep;
    private final Compressor compressor;
    private final boolean mixFirst;
    private final List<List<Shown>> shown = new ArrayList<>();
    private final Map<List<Long>, double[]> flows = new HashMap<>();

    PlainExchanges(
            PlainMethods plain,
            Graph graph,
            double gamma,
            double consensusStep,
            Compressor compressor,
            boolean mixFirst) {
        this.plain = plain;
        this.graph = graph;
        this.gamma = gamma;
        this.consensusStep = consensusStep;
        this.compressor = compressor;
        this.mixFirst = mixFirst;
        x = new double[plain.n][];
        mix = new double[plain.n][plain.d];
        accounted = Stream.generate(CompensatedSum::new).limit(plain.d).toArray(CompensatedSum[]::new);
        scale = new double[plain.d];
        for (int i = 0; i < plain.n; i++) {
            x[i] = new double[plain.d];
            shown.add(new ArrayList<>());
        }
    }

    /** Computes the run again. */
    PlainExchanges replay(List<ExchangeLog.Event> events) {
        for (ExchangeLog.Event event : events) {
            int i = event.peer();
            if (event.other() >= 0) {
                flow(event);
            } else if (event.other() == ExchangeLog.BOOT) {
                shown.get(i).add(new Shown());
                begin(i, plain.start(), 0, new double[plain.d]);
            } else {
                newest(i).epoch = Math.min(newest(i).epoch, event.epoch());
                if (event.other() == ExchangeLog.STEP) {
                    step(i, event.number());
                } else if (shown.get(i).stream()
                        .noneMatch(each -> Arrays.equals(each.vectors.get(event.mine()), event.vector()))) {
                    throw new AssertionError("peer " + i + " got back what it has never shown");
                } else {
                    begin(i, event.vector(), event.mine(), event.vector());
                }
            }
        }
        for (List<Long> each : oneEnded()) {
            for (int j = 0; j < plain.d; j++) {
                accounted[j].add(flows.get(each)[j]);
            }
        }
        return this;
    }

    private Shown newest(int i) {
        return shown.get(i).get(shown.get(i).size() - 1);
    }

    private void begin(int i, double[] model, long version, double[] shows) {
        for (int j = 0; j < plain.d; j++) {
            accounted[j].add(model[j]);
            accounted[j].add(-x[i][j]);
            accounted[j].add(-mix[i][j]);
        }
        x[i] = model.clone();
        mix[i] = new double[plain.d];
        newest(i).vectors.put(version, shows.clone());
    }

    /** The flows that were taken at one end only: two peers, the exchange, the two versions. */
    List<List<Long>> oneEnded() {
        return flows.keySet().stream()
                .filter(f -> !flows.containsKey(List.of(f.get(1), f.get(0), f.get(2), f.get(4), f.get(3))))
                .toList();
    }

    private void step(int i, long tick) {
        double[] g = plain.gradient(i, tick, x[i]);
        double[] delta = new double[plain.d];
        double[] next = newest(i).vectors.get(tick).clone();
        for (int j = 0; j < plain.d; j++) {
            x[i][j] = (x[i][j] - gamma * g[j]) + mix[i][j];
            mix[i][j] = 0;
            delta[j] = x[i][j] - next[j];
            accounted[j].add(-gamma * g[j]);
            int coordinate = j;
            scale[j] = Math.max(
                    scale[j],
                    Arrays.stream(x)
                            .mapToDouble(each -> Math.abs(each[coordinate]))
                            .sum());
        }
        plain.encode(compressor, Purpose.GOSSIP, i, tick, delta).addTo(next, 1);
        newest(i).vectors.put(tick + 1, next);
    }

    private void flow(ExchangeLog.Event event) {
        int i = event.peer();
        int k = event.other();
        double[] taken = new double[plain.d];
        if (flows.put(List.of((long) i, (long) k, event.number(), event.mine(), event.theirs()), taken) != null) {
            throw new AssertionError(event + " is taken twice");
        }
        int[] degrees = graph.degrees();
        double weight = 1.0 / (1 + Math.max(degrees[i], degrees[k]));
        double[] mine = newest(i).vectors.get(event.mine());
        double[] theirs = sentVector(k, (int) (event.number() >>> Integer.SIZE), event.theirs());
        double[] to = mixFirst ? mix[i] : x[i];
        for (int j = 0; j < plain.d; j++) {
            taken[j] = consensusStep * (weight * (theirs[j] - mine[j]));
            to[j] += taken[j];
        }
    }

    /** What the newest process of a peer showed that had begun in an epoch. */
    private double[] sentVector(int k, int epoch, long version) {
        double[] vector = null;
        for (Shown each : shown.get(k)) {
            vector = each.epoch <= epoch || vector == null ? each.vectors.get(version) : vector;
        }
        return vector;
    }
}
