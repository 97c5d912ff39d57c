package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import laconic.Seeds;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.DeclinedException;
import laconic.node.ForwardingOutbox;
import laconic.node.Gradients;
import laconic.node.LateGradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.SliceMessage;
import laconic.node.Timer;
import laconic.node.WatchedGradients;
import laconic.node.slice.SlicedNode;
import laconic.replica.CatchUp;
import laconic.simulator.check.Invariants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests workers that return, come late or are told to leave, in a run with slices and fragments. {@code -Dseeds=} runs more seeds. */
class ComingAndGoingTest {

    private static final int SEEDS = Seeds.of(30);
    private static final int DIMENSION = 600;
    private static final int RANGE = 50;
    private static final long NEVER = Long.MAX_VALUE;

    /** A round takes about 0.15 s. The model's 19 kbit take half a second on a worker's link. */
    private static final String TEXT = """
            workers = 3, slices = 3, fragments = 5, range = %d, precision.model = float32
            problem { type = least-squares, data { type = synthetic, rows = 30, features = %d } }, optimum = none
            method { type = double-squeeze, step = 0.001, up { type = block-signs }, down { type = block-signs } }
            network { compute = 100ms, latency = 1ms, up = 40 kbit, down = 40 kbit }
            participation.lost = leave, evaluate.every = 1000, stop.rounds = 400
            """.formatted(RANGE, DIMENSION);

    private record Delivery(long nanos, int to, Message message) {}

    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Report.Incident> incidents = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    /** When each worker that was told to leave could go. */
    private final List<Long> departures = new ArrayList<>();

    private boolean lateGradients;
    /** These workers have no gradient in round 100, as after an error in their scripts. */
    private List<Integer> failing = List.of();

    private Row last;
    private Report.Finished end;

    /** @param notice when the first process of a worker is told to leave */
    private List<String> violations(IntToLongFunction notice, List<String> overrides) {
        Trial trial = Trial.of(Experiment.parse(TEXT, "test", Path.of(""), overrides));
        Simulation simulation = Simulation.of(trial);
        Invariants invariants = new Invariants(
                simulation.withRetryTimeout(trial), trial.experiment().faults());
        NodeFactory sources = lateGradients ? LateGradients.in(invariants) : invariants;
        NodeFactory nodes = (number, process, returning, watch) -> new Observed(
                sources.start(
                        number,
                        process,
                        returning,
                        source -> watch.apply(failing.contains(number) ? new Failing(source) : source)),
                number,
                returning || number == trial.n() ? NEVER : notice.applyAsLong(number));
        return invariants.violations(simulation.run(trial, nodes, report -> {
            invariants.accept(report);
            record(report);
        }));
    }

    private void run(IntToLongFunction notice, String... overrides) {
        assertThat(violations(notice, List.of(overrides))).isEmpty();
    }

    private void record(Report report) {
        if (report instanceof Report.Incident incident) {
            incidents.add(incident);
        } else if (report instanceof Report.Script script) {
            warnings.add(script.event().text());
        } else if (report instanceof Report.Evaluated evaluated) {
            last = evaluated.row();
        } else if (report instanceof Report.Finished finished) {
            end = finished;
        }
    }

    private <T> List<T> received(int worker, Class<T> kind) {
        return deliveries.stream()
                .filter(each -> each.to == worker && kind.isInstance(each.message))
                .map(each -> kind.cast(each.message))
                .toList();
    }

    private List<String> moves() {
        return incidents.stream()
                .filter(each -> each.kind() == Report.Incident.Kind.SLICE_MOVED)
                .map(each -> each.detail() + " to " + each.node())
                .toList();
    }

    /** The longest time in which worker 0 got no downlink, after a moment. */
    private double longestPauseSeconds(long afterNanos) {
        long[] times = deliveries.stream()
                .filter(each -> each.to == 0 && each.nanos > afterNanos && each.message instanceof Message.Downlink)
                .mapToLong(Delivery::nanos)
                .toArray();
        return IntStream.range(1, times.length)
                        .mapToLong(k -> times[k] - times[k - 1])
                        .max()
                        .orElseThrow()
                / 1e9;
    }

    @Test
    void aWorkerGetsTheModelRangeByRangeWhileTheOthersTrain() {
        run(worker -> NEVER, "faults.crash=[{ node = worker-2, at = 2s, back = 35s }]", "fragments=1", "slices=2");

        List<List<CatchUp>> states = received(2, SliceMessage.RangesReply.class).stream()
                .map(reply -> reply.downlink().offers().stream()
                        .filter(CatchUp.Snapshot.class::isInstance)
                        .toList())
                .toList();
        assertThat(states).allSatisfy(each -> assertThat(each).hasSizeLessThan(2));
        assertThat(states.stream()
                        .flatMap(List::stream)
                        .mapToLong(CatchUp::bits)
                        .sum())
                .isEqualTo(32L * DIMENSION);
        assertThat(received(2, Message.Downlink.class).stream()
                        .flatMap(each -> each.offers().stream())
                        .filter(CatchUp.Snapshot.class::isInstance))
                .isEmpty();
        assertThat(longestPauseSeconds(34_000_000_000L)).isLessThan(0.4);
        assertThat(last.count(Column.RESPONDERS)).isEqualTo(3);
        assertThat(end.absent()).isEmpty();
    }

    @Test
    void aReturnedWorkerTakesItsSliceBackWithTheResidual() {
        run(worker -> NEVER, "faults.crash=[{ node = worker-2, at = 2s, back = 10s }]");

        assertThat(warnings).singleElement().asString().startsWith("Slice 2 of the server was lost");
        assertThat(moves()).containsExactly("slice 2, from worker 0 to 2");
        assertThat(received(2, SliceMessage.Residual.class))
                .hasSize(DIMENSION / 3 / RANGE)
                .allSatisfy(each -> assertThat(each.values()).isNotEqualTo(new float[RANGE]));
    }

    @Test
    void aWorkerThatIsToldToLeaveHandsOverItsSlice() {
        run(worker -> worker == 1 ? 2_000_000_000L : NEVER, "faults.crash=[{ node = worker-1, at = 5s }]");

        assertThat(departures).singleElement().satisfies(at -> assertThat(at).isLessThan(4_000_000_000L));
        assertThat(warnings).isEmpty();
        assertThat(moves()).containsExactly("slice 1, from worker 1 to 0");
        assertThat(received(0, SliceMessage.Residual.class)).hasSize(DIMENSION / 3 / RANGE);
        assertThat(incidents).extracting(Report.Incident::detail).contains("it was told to leave");
        assertThat(longestPauseSeconds(0)).isLessThan(0.4);
    }

    /** A move ends the steps that wait for their gradients. Those workers answer with nothing, and the round must close anyway. */
    @ParameterizedTest
    @ValueSource(longs = {1000, 1300, 1600, 1900, 2200, 2500})
    void theOthersGoOnIfASliceMovesWhileTheyCompute(long milliseconds) {
        lateGradients = true;
        run(
                worker -> worker == 1 ? milliseconds * 1_000_000 : NEVER,
                "stop.rounds=60",
                "faults.crash=[{ node = worker-1, at = 4s, back = 60s }]");

        assertThat(moves()).containsExactly("slice 1, from worker 1 to 0");
        assertThat(longestPauseSeconds(0)).isLessThan(1);
    }

    @Test
    void aSliceMovesAgainOnlyWhenItsResidualHasArrived() {
        run(
                worker -> worker == 1 ? 2_000_000_000L : worker == 0 ? 3_000_000_000L : NEVER,
                "workers=4",
                "slices=4",
                "range=5",
                "stop.rounds=60",
                "faults.crash=[{ node = worker-1, at = 8s }, { node = worker-0, at = 8s }]");

        assertThat(moves()).startsWith("slice 1, from worker 1 to 0").contains("slice 1, from worker 0 to 2");
        assertThat(received(1, SliceMessage.ResidualReply.class))
                .extracting(SliceMessage.ResidualReply::count)
                .endsWith(DIMENSION / 4 / 5);
        assertThat(departures).hasSize(2);
    }

    /** Most messages come twice. */
    @Test
    void theNewServerAddsEachRangeOfTheResidualOnce() {
        Trial trial = Trial.of(
                Experiment.parse(TEXT, "test", Path.of(""), List.of("faults.duplicate=0.9", "stop.rounds=60")));
        Simulation simulation = Simulation.of(trial);
        Trial retrying = simulation.withRetryTimeout(trial);
        List<Integer> added = new ArrayList<>();
        NodeFactory nodes = (number, process, returning, watch) -> {
            Node node = retrying.start(number, process, returning, watch);
            return new Observed(node, number, number == 1 ? 2_000_000_000L : NEVER) {
                @Override
                public void onMessage(int from, Message message, Outbox out) {
                    if (!(message instanceof SliceMessage.Addressed it
                            && it.message() instanceof SliceMessage.Residual range)) {
                        super.onMessage(from, message, out);
                        return;
                    }
                    double[] residual = ((SlicedNode) node)
                            .server(it.slice())
                            .vectors()
                            .get(range.index())
                            .doubles();
                    double[] expected = residual.clone();
                    if (!added.contains(range.index())) {
                        added.add(range.index());
                        Arrays.setAll(expected, j -> residual[j] + range.values()[j]);
                    }
                    super.onMessage(from, message, out);
                    assertThat(residual).containsExactly(expected);
                }
            };
        };

        simulation.run(trial, nodes, this::record);

        assertThat(added).containsExactly(0, 1, 2, 3);
    }

    /** The violations in a seed's scenario with the automatic settings. Each worker that crashes is told to leave up to half a second before. */
    List<String> violationsWithDepartures(long seed) {
        List<String> overrides = new ArrayList<>(laconic.simulator.check.Swarm.AUTOMATIC);
        overrides.addAll(new laconic.simulator.check.Swarm(
                        seed, new laconic.simulator.check.Swarm.Abilities(false, true, false, true, true, true, false))
                .overrides());
        overrides.addAll(List.of("seed=" + seed, "participation.fraction=1"));
        Experiment experiment = Experiment.parse(TEXT, "test", Path.of(""), overrides);
        lateGradients = LateGradients.drawn(seed);
        SplittableRandom random = new SplittableRandom(seed);
        IntToLongFunction notice = worker -> experiment.faults().crashes().stream()
                .filter(crash -> crash.worker() == worker)
                .mapToLong(crash -> crash.atNanos() - random.nextLong(500_000_000))
                .min()
                .orElse(NEVER);
        return violations(notice, overrides);
    }

    @Test
    void seededFaultsWithDeparturesViolateNothing() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            assertThat(violationsWithDepartures(seed)).as("seed %d", seed).isEmpty();
        }
        assertThat(departures).isNotEmpty();
        assertThat(moves()).isNotEmpty();
    }

    /** Records a node's messages, and tells the node to leave. */
    private class Observed implements Node {

        private final Node node;
        private final int number;
        private long notice;

        Observed(Node node, int number, long notice) {
            this.node = node;
            this.number = number;
            this.notice = notice;
        }

        /** Each poll for a late gradient takes a tenth of a second. */
        private Outbox slow(Outbox out) {
            return new ForwardingOutbox() {
                @Override
                protected Outbox host() {
                    return out;
                }

                @Override
                public void wakeWhenDone(NodeFuture of, Timer timer) {
                    wakeAfter(100_000_000, timer);
                }
            };
        }

        private void leaveIfDue(Outbox out) {
            if (out.nanos() >= notice && node.leave(out)) {
                notice = NEVER;
                departures.add(out.nanos());
            }
        }

        @Override
        public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
            node.restore(snapshot, entries);
        }

        @Override
        public void onStart(Outbox out) {
            node.onStart(out);
        }

        @Override
        public void onMessage(int from, Message message, Outbox out) {
            deliveries.add(new Delivery(
                    out.nanos(), number, message instanceof SliceMessage.Addressed it ? it.message() : message));
            node.onMessage(from, message, slow(out));
            leaveIfDue(out);
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            node.onTimer(timer, slow(out));
            leaveIfDue(out);
        }

        @Override
        public void onPeers(BitSet reachable, Outbox out) {
            node.onPeers(reachable, out);
        }
    }

    private static final class Failing extends WatchedGradients {
        private long round;

        Failing(Gradients source) {
            super(source);
        }

        @Override
        public void begin(long next) {
            round = next;
            source.begin(next);
        }

        @Override
        public boolean gradient(double[] x, double[] into) {
            if (round == 100) {
                throw new DeclinedException("its script has raised an error");
            }
            return source.gradient(x, into);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRoundInWhichScriptsFailDoesNotWaitForAnAbsentWorker(int failures) {
        failing = List.of(0, 1).subList(0, failures);
        violations(worker -> NEVER, List.of("stop.rounds=120", "faults.crash=[{ node = worker-2, at = 2s }]"));

        assertThat(end.ending())
                .matches(failures == 1 ? "stopped by rounds" : "failed: in round 100, its script has raised an error");
    }
}
