package laconic.simulator.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.method.Oracle;
import laconic.method.ServerMethod;
import laconic.node.Gradients;
import laconic.node.Report;
import laconic.node.WatchedGradients;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerStreams;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedNode;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * Checks each server of a sliced model against a reference implementation. It follows the participation that this server reports, and takes
 * the gradients that the workers have computed. So it checks the slice's model, and that every gradient was taken at that model.
 *
 * <p>A server that replaces a lost one is followed from the replicas that it took over, if the method's workers have no vectors of their
 * own. Those depend on which acknowledgements the lost server got through.
 *
 * <p>With fragments the workers' replicas are the model, so the model that a new server takes over is checked, too.
 */
final class SliceShadows implements SlicedNode.Observer {

    private record Computed(double[] point, double[] gradient) {}

    private record Shadow(PlainServer plain, List<Integer> joined, List<Integer> lost) {}

    private final SliceSetup setup;
    private final Consumer<String> wrong;
    private final Runnable progress;
    /** The computed gradients by worker and round, the newest first: a round is computed again after a crash. */
    private final Map<List<Long>, Deque<Computed>> gradients = new HashMap<>();
    /** The reference servers by slice and term. */
    private final Map<List<Integer>, Shadow> shadows = new HashMap<>();

    /** For each slice and digest of a model that its servers have had, the last number of rounds after which they had it. */
    private final Map<List<Long>, Long> models = new HashMap<>();

    /** The round of each worker's checkpoint; 0 for none. */
    private final long[] checkpoints;

    private long moves;

    /** @param progress runs when a slice closes a round */
    SliceShadows(SliceSetup setup, Consumer<String> wrong, Runnable progress) {
        this.setup = setup;
        this.wrong = wrong;
        this.progress = progress;
        checkpoints = new long[setup.plan().n()];
        IntStream.range(0, setup.slices().count())
                .forEach(slice -> remember(slice, begin(slice, 0).model(), 0));
    }

    private PlainServer begin(int slice, int term) {
        PlainServer plain = new PlainServer(
                setup.slices().methods().get(slice),
                setup.plans().apply(slice),
                setup.participation().sampling(),
                worker -> recorded(worker, (int) setup.slices().bounds()[slice]));
        shadows.put(List.of(slice, term), new Shadow(plain, new ArrayList<>(), new ArrayList<>()));
        return plain;
    }

    private void remember(int slice, double[] model, long rounds) {
        models.merge(List.of((long) slice, Vectors.digest(model)), rounds, Math::max);
    }

    /** A new server begins with a model that the slice has had, and not before the oldest of the workers' checkpoints. */
    private void checkTakenModel(int slice, long round, List<Replica> replicas) {
        double[] model = replicas.stream()
                .filter(replica -> replica.stream().way() == Stream.Way.DOWN)
                .flatMapToDouble(replica -> Arrays.stream(replica.now()))
                .toArray();
        Long rounds = models.get(List.of((long) slice, Vectors.digest(model)));
        long least = Arrays.stream(checkpoints).min().orElseThrow();
        if (rounds == null) {
            wrong.accept("slice " + slice + " goes on with a model that it never had");
        } else if (rounds < least) {
            wrong.accept("slice " + slice + " returns to round " + rounds
                    + ", but all workers have a checkpoint of round " + least + " or later");
        }
        remember(slice, model, round); // A slice that lags skips to the others' round.
    }

    /** How many servers have replaced another. */
    long moves() {
        return moves;
    }

    /**
     * Wraps a worker's gradient source, and records a copy of its gradients.
     *
     * @param onRound runs when the worker has the model of a round
     */
    Gradients recording(int worker, Gradients source, Runnable onRound) {
        return new WatchedGradients(source) {
            private long round;
            private boolean hasCheckpoint;

            @Override
            public void checkpointed() {
                hasCheckpoint = true;
                source.checkpointed();
            }

            @Override
            public void begin(long next) {
                round = next;
                checkpoints[worker] = hasCheckpoint ? next : checkpoints[worker];
                hasCheckpoint = false;
                onRound.run();
                source.begin(next);
            }

            @Override
            public Oracle.Gradient gradient(Ranges x) {
                Oracle.Gradient gradient = source.gradient(x);
                if (gradient != null) {
                    double[] whole = new double[(int) x.length()];
                    gradient.read(0, whole);
                    gradients
                            .computeIfAbsent(List.of((long) worker, round), absent -> new ArrayDeque<>())
                            .addFirst(new Computed(x.whole().clone(), whole));
                }
                return gradient;
            }
        };
    }

    private Gradients recorded(int worker, int offset) {
        return new Gradients() {
            private long round;

            @Override
            public void begin(long next) {
                round = next;
            }

            @Override
            public boolean gradient(double[] x, double[] into) {
                Computed computed = gradients.getOrDefault(List.of((long) worker, round), new ArrayDeque<>()).stream()
                        .filter(each -> Arrays.equals(x, 0, x.length, each.point, offset, offset + x.length))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException(
                                "worker " + worker + " has taken no gradient at the plain method's point"));
                System.arraycopy(computed.gradient, offset, into, 0, into.length);
                return true;
            }
        };
    }

    @Override
    public void onTakeOver(int slice, int term, long round, List<Replica> replicas) {
        moves++;
        if (setup.hasFragments()) {
            checkTakenModel(slice, round, replicas);
        }
        ServerMethod method = setup.slices().methods().get(slice);
        WorkerStreams probe = new WorkerStreams(setup.plan(), method.streams(), 0);
        method.worker(0, probe);
        if (probe.locals().isEmpty()) {
            begin(slice, term).takeOver(replicas);
        }
    }

    @Override
    public void onReport(int slice, int term, ServerNode server, Report report) {
        Shadow shadow = shadows.get(List.of(slice, term));
        if (report instanceof Report.RoundClosed closed) {
            progress.run();
            remember(slice, server.model(), closed.round() + 1);
            String difference = shadow == null ? null : follow(shadow, closed, server);
            if (difference != null) {
                wrong.accept("in round " + closed.round() + " of slice " + slice + ", " + difference);
                shadows.remove(List.of(slice, term));
            }
        } else if (shadow != null && report instanceof Report.Incident incident) {
            if (incident.kind() == Report.Incident.Kind.JOINED) {
                shadow.joined.add(incident.node());
            } else if (incident.kind() == Report.Incident.Kind.WORKER_LOST) {
                shadow.lost.add(incident.node());
            }
        }
    }

    /** Null if the server has computed what the plain method does. */
    private static String follow(Shadow shadow, Report.RoundClosed closed, ServerNode server) {
        try {
            shadow.plain.open(closed.round(), shadow.joined, shadow.lost);
            shadow.plain.close(
                    closed.round(), closed.responders(), PlainServer.steps(closed.round(), closed.responders()));
        } catch (DecodeException | RuntimeException e) {
            return "the plain method fails: " + e;
        }
        shadow.joined.clear();
        shadow.lost.clear();
        return Arrays.equals(shadow.plain.model(), server.model()) ? null : "the model differs from the plain method's";
    }
}
