package laconic.node.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import laconic.compress.Wire;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.node.Evaluator;
import laconic.node.Measure;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import org.junit.jupiter.api.Test;

/** Tests a hub (server or coordinator) that must ask other nodes to evaluate its model. */
class HubTest {

    private static final long TIMEOUT = 1000;

    private final Recorder out = new Recorder();
    private final double[] model = new double[2];

    private static Plan plan() {
        return new Plan(3, new SeededRandomness(1, 3), Wire.FLOAT32, TIMEOUT);
    }

    private static BitSet nodes(int... numbers) {
        BitSet nodes = new BitSet();
        for (int i : numbers) {
            nodes.set(i);
        }
        return nodes;
    }

    @Test
    void stopsAtAGapThatAnotherHasMeasured() {
        Stop stop = new Stop(100, 0.5, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
        Hub hub = new Hub(plan(), Schedules.of(null, 1, 1.0, stop), () -> Ranges.of(model), List::of);

        double[] losses = {2, 1.4};
        for (int round = 0; round < losses.length; round++) {
            assertThat(hub.continues(round, new Row(), nodes(0), out)).isFalse();
            Evaluator.Evaluation at = new Evaluator.Evaluation(losses[round], Double.NaN, Double.NaN);
            assertThat(hub.onAnswer(0, new Message.EvaluationResult(round, at), nodes(0), out))
                    .isTrue();
            assertThat(hub.continues(round, new Row(), nodes(0), out)).isEqualTo(round == 0);
        }
        assertThat(out.of(Report.Finished.class))
                .singleElement()
                .satisfies(end -> assertThat(end.reason()).isEqualTo("gap"));
    }

    /** Whoever is asked has the whole time to answer, however often others were asked before. */
    @Test
    void asksTheNextWhenTheLastIsOverdue() {
        Hub hub = new Hub(plan(), Schedules.of(null, 1, Double.NaN, Stop.after(5)), () -> Ranges.of(model), List::of);

        assertThat(hub.continues(0, new Row(), nodes(0, 1, 2), out)).isFalse();
        assertThat(out.sent.remove().to()).isZero();
        out.now = TIMEOUT / 2;
        hub.onPeers(nodes(1, 2), out);
        assertThat(out.sent.remove().to()).isEqualTo(1);
        out.now = TIMEOUT;
        hub.onTimer(out.timers.get(0), nodes(1, 2), out);
        assertThat(out.sent).isEmpty();
        out.now = TIMEOUT + TIMEOUT / 2;
        hub.onTimer(out.timers.get(1), nodes(1, 2), out);
        assertThat(out.sent.remove().to()).isEqualTo(2);
    }

    /** The final evaluation needs a node that is still present: the hub waits for none that has left. */
    @Test
    void endsWhereNobodyIsLeftToEvaluate() {
        Hub hub = new Hub(plan(), Schedules.of(null, 5, Double.NaN, Stop.after(10)), () -> Ranges.of(model), List::of);
        hub.end(Report.Finished.Cause.TRAINED, "all have left");

        assertThat(hub.continues(3, new Row(), nodes(1), out)).isFalse();
        assertThat(out.sent.remove().to()).isEqualTo(1);
        assertThat(out.of(Report.Finished.class)).isEmpty();
        hub.onPeers(nodes(), out);

        assertThat(out.of(Report.Finished.class)).singleElement().satisfies(end -> {
            assertThat(end.outcome()).isEqualTo(Report.Outcome.STOPPED);
            assertThat(end.reason()).isEqualTo("all have left");
        });
    }

    /** The best of these losses is that of round 2, and a hub that takes the run up after round 3 knows it. */
    @Test
    void stopsAfterPatienceEvaluationsWithoutImprovement() {
        double[] losses = {5, 4, 2, 3, 2, 2.5, 1};
        Stop stop = new Stop(
                100,
                Double.NEGATIVE_INFINITY,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                new Measure("loss", false),
                3);
        Evaluator evaluator = x -> new Evaluator.Evaluation(x[0], Double.NaN, Double.NaN);
        Schedule schedule = Schedules.of(evaluator, 1, Double.NaN, stop);
        Hub hub = new Hub(plan(), schedule, () -> Ranges.of(model), List::of);
        for (int round = 0; round < 4; round++) {
            model[0] = losses[round];
            assertThat(hub.continues(round, new Row(), nodes(), out)).isTrue();
        }

        Hub next = new Hub(plan(), schedule, () -> Ranges.of(model), List::of);
        next.restoreRows(out.of(Report.Evaluated.class).stream()
                .map(Report.Evaluated::row)
                .toList());
        boolean running = true;
        for (int round = 4; running; round++) {
            model[0] = losses[round];
            running = next.continues(round, new Row(), nodes(), out);
        }

        assertThat(out.of(Report.Finished.class))
                .singleElement()
                .satisfies(end -> assertThat(end.reason()).isEqualTo("patience (loss was best after round 2: 2.0)"));
    }
}
