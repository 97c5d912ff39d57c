package laconic.research.advise;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import laconic.experiment.trial.Trial;
import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.WatchedGradients;
import laconic.research.batch.RunHistory;
import laconic.simulator.PlainLoop;

/**
 * A short run without a network, which measures convergence, bits and compute time for {@code laconic advise}. A synchronous run's loss and
 * bits are the same on every link, so a few hundred rounds predict any link.
 *
 * @param rows the evaluated rounds, at least one
 * @param openings rounds before round 0, which have no rows: a dense one if the method begins with it
 * @param sampled participants of all rounds together
 * @param answered uplinks that counted, of all rounds together
 * @param gradientSeconds of one worker's or peer's step, as measured here
 * @param pathSeconds of a round's critical path: one worker's part and the server's, or one peer's; evaluations excluded
 * @param diverged whether values became infinite or NaN
 * @param reason why the run has ended
 */
public record Probe(
        Trial trial,
        List<Row> rows,
        long openings,
        long sampled,
        long answered,
        double gradientSeconds,
        double pathSeconds,
        boolean diverged,
        String reason) {

    /** The rate is extrapolated to at most this multiple of the probe's rounds. */
    private static final double HORIZON = 100;

    /** A rate above this fraction of the previous rate counts as constant. */
    private static final double STEADY = 0.98;

    /** Times gradients. The loop runs its nodes one after another. */
    private static final class Stopwatch {

        private final List<Long> nanos = new ArrayList<>();

        /** Sites meet before their first step, so no site can take that step alone. */
        private final boolean areSites;

        Stopwatch(boolean areSites) {
            this.areSites = areSites;
        }

        Gradients watching(Gradients source) {
            return new WatchedGradients(source) {
                private boolean isAwaited = !areSites;

                @Override
                public boolean gradient(double[] x, double[] into) {
                    long begun = System.nanoTime();
                    while (!source.gradient(x, into)) {
                        if (!isAwaited) {
                            return false;
                        }
                        source.await();
                    }
                    onGradient(begun);
                    return true;
                }

                @Override
                public Oracle.Gradient gradient(Ranges x) {
                    long begun = System.nanoTime();
                    Oracle.Gradient gradient;
                    while ((gradient = source.gradient(x)) == null) {
                        if (!isAwaited) {
                            return null;
                        }
                        source.await();
                    }
                    onGradient(begun);
                    return gradient;
                }

                private void onGradient(long begun) {
                    nanos.add(System.nanoTime() - begun);
                    isAwaited = true;
                }
            };
        }

        /** The gradient time of one step, from the median, which is robust on a busy machine. */
        double secondsPerStep(long steps) {
            return median(nanos) * nanos.size() / steps;
        }
    }

    /** In seconds; 0 where there is none. */
    private static double median(List<Long> nanos) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 2] / 1e9;
    }

    /** Times rounds and the workers' parts of them. */
    private static final class RoundTimer {

        private final List<Long> rounds = new ArrayList<>();
        private final List<Long> workers = new ArrayList<>();
        private long began;
        private long round;

        Node watching(Node worker) {
            return new NodeWrapper(worker) {

                @Override
                public void onMessage(int from, Message message, Outbox out) {
                    long begun = System.nanoTime();
                    worker.onMessage(from, message, out);
                    workers.add(System.nanoTime() - begun);
                }
            };
        }

        /** The next round's time starts when a round closes or its evaluation ends. */
        void onReport(Report report) {
            long now = System.nanoTime();
            if (report instanceof Report.RoundClosed closed) {
                if (began > 0) {
                    rounds.add((now - began) / Math.max(1, closed.round() - round));
                }
                round = closed.round();
            }
            began = now;
        }

        /** A round's seconds as if the workers ran in parallel, although the probe's loop runs them one after another. */
        double seconds(int n, boolean gossips) {
            return gossips ? warm(rounds) / n : warm(rounds) - (n - 1) * warm(workers);
        }

        /** The median of the second half, after JIT compilation. */
        private static double warm(List<Long> nanos) {
            return median(nanos.subList(nanos.size() / 2, nanos.size()));
        }
    }

    /** Runs a trial to its stop criteria on the calling thread. */
    public static Probe of(Trial trial) {
        List<Report.RoundClosed> closed = new ArrayList<>();
        Stopwatch stopwatch = new Stopwatch(trial.experiment().hasOwnData());
        RoundTimer roundTimer = new RoundTimer();
        List<Node> nodes = IntStream.rangeClosed(0, trial.n())
                .mapToObj(i -> {
                    Node node = trial.start(i, 0, false, stopwatch::watching);
                    return i < trial.n() ? roundTimer.watching(node) : node;
                })
                .toList();
        RunHistory history = RunHistory.of(
                trial,
                (same, reports) -> new PlainLoop(nodes, report -> {
                            roundTimer.onReport(report);
                            if (report instanceof Report.RoundClosed round) {
                                closed.add(round);
                            }
                            reports.accept(report);
                        })
                        .run());
        long sampled =
                closed.stream().mapToLong(Report.RoundClosed::participants).sum();
        long answered =
                closed.stream().mapToLong(round -> round.responders().length).sum();
        long rounds = history.last().round();
        long openings = trial.experiment().gossips() ? 0 : closed.size() - rounds;
        long steps = Math.max(1, trial.experiment().gossips() ? rounds * trial.n() : answered);
        return new Probe(
                trial,
                history.rows(),
                openings,
                sampled,
                answered,
                stopwatch.secondsPerStep(steps),
                roundTimer.seconds(trial.n(), trial.experiment().gossips()),
                history.finished().outcome() != Report.Outcome.STOPPED,
                history.finished().reason());
    }

    public Row last() {
        return rows.getLast();
    }

    /**
     * Rounds until f is at most {@code loss}. Beyond the last row, if the optimum is known, the last quarter's rate of log(gap) is
     * extrapolated. That is a lower bound, because the rate falls once the fast directions have converged. Empty if the gap does not fall,
     * or needs more than {@link #HORIZON} times the probe's rounds.
     */
    OptionalDouble rounds(double loss) {
        if (diverged) {
            return OptionalDouble.empty();
        }
        for (Row row : rows) {
            if (row.loss() <= loss) {
                return OptionalDouble.of(row.round());
            }
        }
        double rate = rate(0.75, 1);
        double more = StrictMath.log((last().loss() - trial.optimum()) / (loss - trial.optimum())) / rate;
        return rate > 0 && more >= 0 && more <= HORIZON * last().round()
                ? OptionalDouble.of(Math.ceil(last().round() + more))
                : OptionalDouble.empty();
    }

    /**
     * An upper bound on the rounds. The gap is assumed to fall as a power of the rounds, but at a rate of at least 2 γ μ, that of the
     * slowest direction of a strongly convex f.
     *
     * @param least the result of {@link #rounds}
     */
    double roundsAtMost(double loss, double least) {
        double late = rate(0.75, 1);
        if (least <= last().round() || late >= STEADY * rate(0.5, 0.75)) {
            return least;
        }
        double way = StrictMath.log((last().loss() - trial.optimum()) / (loss - trial.optimum()));
        double power = rate(0.5, 1) * last().round() / 2 / StrictMath.log(2);
        double most = last().round() * StrictMath.exp(way / power);
        double slowest = trial.experiment().gossips()
                ? 0
                : 2 * trial.step().orElse(0) * trial.problem().constants().strongConvexity();
        return Math.max(least, Math.ceil(slowest > 0 ? Math.min(most, last().round() + way / slowest) : most));
    }

    /** The decrease of log(gap) per round between two positions, given as fractions of the rows. */
    private double rate(double from, double to) {
        Row first = rows.get((int) (from * (rows.size() - 1)));
        Row second = rows.get((int) (to * (rows.size() - 1)));
        return StrictMath.log((first.loss() - trial.optimum()) / (second.loss() - trial.optimum()))
                / (second.round() - first.round());
    }

    /** The busiest peer's mean number of neighbours per tick; 0 with a server. */
    static double degree(Trial trial) {
        return trial.mixing() == null
                ? 0
                : IntStream.range(0, trial.n())
                        .mapToDouble(trial.mixing()::neighboursPerTick)
                        .max()
                        .orElse(0);
    }
}
