package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Ranges;
import laconic.node.Durable;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.evaluation.Hub;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code evaluate.every = auto}: the curve's rounds, their cost, and that they change no result. */
class CurveTest {

    private static final long SECOND = 1_000_000_000L;
    private static final List<Long> OF_17 = List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 12L, 14L, 16L, 17L);

    private static Trial trial(String more) {
        String text = """
                workers = 4, evaluate.every = auto, stop.rounds = 17, problem { type = logistic, l2 = 0.01 }
                method { type = sgd, step = 0.3 }, network { latency = 10ms, compute = 5ms }
                """;
        return Trial.of(Experiment.parse(text + more, "test", Path.of(""), List.of()));
    }

    /** Collects a run's reports. As an outbox it has a clock that the test moves. */
    private static final class History implements Outbox {
        private final List<Long> rounds = new ArrayList<>();
        private Report.Finished end;
        private long now;

        @Override
        public void report(Report report) {
            if (report instanceof Report.Evaluated evaluated) {
                rounds.add(evaluated.row().round());
            } else if (report instanceof Report.Finished finished) {
                end = finished;
            }
        }

        @Override
        public void send(int to, Message message) {}

        @Override
        public void wakeAfter(long nanos, Timer timer) {}

        @Override
        public void wakeWhenDone(NodeFuture future, Timer timer) {}

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long wireBytes() {
            return -1;
        }
    }

    private static History simulated(String more) {
        Trial trial = trial(more);
        History history = new History();
        Simulation.of(trial).run(trial, history::report);
        return history;
    }

    private static Message loss(long round, double loss) {
        return new Message.EvaluationResult(round, new Evaluator.Evaluation(loss, 0, Double.NaN));
    }

    /** A hub whose rounds take a second each, and whose worker evaluates. */
    private static History remote(long rounds, LongFunction<Long> cost, LongFunction<Message> answer) {
        Trial trial = trial("stop.rounds = " + rounds);
        Schedule schedule = new Schedule(
                null,
                trial.experiment().cadence(),
                Double.NaN,
                trial.experiment().stop(),
                Durable.Policy.NONE,
                ModelRetention.NOTHING,
                RemoteEvaluation.SENDING);
        Hub hub = new Hub(trial.plan(), schedule, () -> Ranges.of(new double[1]), List::of);
        History history = new History();
        BitSet worker = BitSet.valueOf(new long[] {1});
        long round = 0;
        while (!hub.finished()) {
            if (hub.continues(round, new Row(), worker, history)) {
                history.now += (hub.nextEvaluation(round) - round) * SECOND;
                round = hub.nextEvaluation(round);
            } else if (hub.isEvaluating()) {
                history.now += cost.apply(round);
                hub.onAnswer(0, answer.apply(round), worker, history);
            }
        }
        return history;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "slices = 2", "method { type = d-psgd }", "faults.loss = 0.2"})
    void aShortRunHasACurveAndKeepsItsBits(String more) {
        History curve = simulated(more);

        assertThat(curve.rounds).isEqualTo(OF_17);
        assertThat(curve.end.digest())
                .isEqualTo(simulated(more + "\nevaluate.every = 50").end.digest());
    }

    @Test
    void aMillionRoundsHaveAtMostAHundredPoints() {
        assertThat(remote(1_000_000, round -> 0L, round -> loss(round, 1)).rounds)
                .hasSize(94);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 60, 600})
    void slowEvaluationsTakeAboutAHundredthOfTheTime(long seconds) {
        History run = remote(100_000, round -> seconds * SECOND, round -> loss(round, 1));

        long further = (run.rounds.size() - 2) * seconds; // Each run has a first and a last evaluation.
        assertThat(further).isBetween(100L, 1_100L);
    }

    @Test
    void oneEvaluationDuringAnOutageCostsNoPoints() {
        assertThat(remote(17, round -> round == 3 ? 90 * SECOND : SECOND / 10, round -> loss(round, 1)).rounds)
                .hasSizeGreaterThanOrEqualTo(14);
    }

    @Test
    void aFailedPointIsLeftOutButAFailedEndCounts() {
        History run = remote(
                8,
                round -> 0L,
                round -> round == 2
                        ? new Message.EvaluationFailure(round, "the script was killed")
                        : loss(round, round % 4 == 0 && round > 0 ? Double.NaN : 1));

        assertThat(run.rounds).containsExactly(0L, 1L, 3L, 5L, 6L, 7L, 8L);
        assertThat(run.end.outcome()).isEqualTo(Report.Outcome.DIVERGED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stop { rounds = 900, gap = 0.05 }",
                "stop { rounds = 900, metric = \"highest loss\", patience = 2 }"
            })
    void theCurveDoesNotEndARunSooner(String stop) {
        History curve = simulated(stop);
        History regular = simulated(stop + "\nevaluate.every = 50");

        assertThat(curve.rounds).containsAll(regular.rounds).endsWith(regular.rounds.getLast());
        assertThat(regular.rounds.getLast()).isLessThan(900);
    }

    @Test
    void aKeptModelIsAlwaysEvaluated() {
        assertThat(simulated("stop.rounds = 100, keep.every = 7").rounds)
                .containsAll(LongStream.range(0, 15).map(k -> 7 * k).boxed().toList());
    }
}
