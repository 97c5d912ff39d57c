package laconic.simulator;

import static laconic.experiment.FaultsConfig.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.experiment.FaultsConfig.Crash;
import laconic.math.SeededRandomness;
import laconic.method.ChocoSgd;
import laconic.method.GossipMethod;
import laconic.method.SummedGossip;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Odds;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.RetryBounds;
import laconic.node.RoundGradients;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.gossip.PeerNode;
import laconic.node.server.Participations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests retries when gradients take half a minute and messages a minute, and the host does not know these times. */
class SlowAnswersTest {

    private static final int N = 6;
    private static final long SECOND = 1_000_000_000L;
    private static final double INSTANT = Double.POSITIVE_INFINITY;
    private static final RetryBounds LONG_TIMEOUTS = new RetryBounds(2 * SECOND, 600 * SECOND, 600 * SECOND);
    private static final RetryBounds UNPREPARED = new RetryBounds(2 * SECOND, 2 * SECOND, 600 * SECOND);

    /** The last two compute three times as long as the others. */
    private static final Network FAR = new Network(60 * SECOND, INSTANT, INSTANT, 30 * SECOND, 0.3, 3, Odds.NONE);

    /** A vector of 64 float32 takes a minute; what is compressed takes a sixth of that at the least. */
    private static final Network NARROW = new Network(0, 38, 38, SECOND, 0, 1, Odds.NONE);

    private final Quadratics problem = new Quadratics(N, 64, 0.1, 3);
    private final List<Row> rows = new ArrayList<>();
    private final List<Report.Incident> incidents = new ArrayList<>();
    private Report.Finished finished;
    private int toHub;

    @ParameterizedTest
    @EnumSource(
            value = MethodCase.class,
            names = {"GD", "EF_SGD", "EF21", "MARINA", "MCM"})
    void aServerRepeatsNothing(MethodCase method) {
        for (Network network : List.of(FAR, NARROW)) {
            for (long late : new long[] {0, 30 * SECOND}) {
                Scenario scenario = server(method, LONG_TIMEOUTS).late(late).run(network, List.of(), 3, 10);
                assertThat(scenario.finished.outcome()).isEqualTo(Report.Outcome.STOPPED);
                assertThat(scenario.incidents).isEmpty();
                assertThat(scenario.last().resyncBits()).isZero();
            }
        }
    }

    /** Who waits for a gradient says so: nobody else has to know how long one takes. */
    @Test
    void aServerThatIsNotPreparedForLongGradientsRepeatsNothing() {
        Network near = new Network(SECOND / 1000, INSTANT, INSTANT, SECOND, 0, 1, Odds.NONE);
        Scenario scenario = server(MethodCase.GD, UNPREPARED).late(300 * SECOND).run(near, List.of(), 3, 3);
        assertThat(scenario.incidents).isEmpty();
        assertThat(scenario.last().resyncBits()).isZero();
    }

    /** A server that waits too short a time at first learns that in the first rounds; its successor has it from the log. */
    @Test
    void aServerLearnsHowLongAnswersTake() {
        long first = server(MethodCase.GD, UNPREPARED)
                .run(FAR, List.of(), 3, 3)
                .last()
                .resyncs();
        Scenario scenario = server(MethodCase.GD, UNPREPARED).run(FAR, List.of(), 3, 15);
        assertThat(first).isPositive();
        assertThat(scenario.last().resyncs()).isEqualTo(first);

        scenario = server(MethodCase.GD, UNPREPARED).durable(Durable.Mode.STRICT, 1, 0);
        scenario.run(FAR, List.of(new Crash(SERVER, 1000 * SECOND, 1001 * SECOND)), 3, 10);
        assertThat(scenario.finished.outcome()).isEqualTo(Report.Outcome.STOPPED);
        assertThat(scenario.incidents)
                .filteredOn(incident -> incident.kind() == Report.Incident.Kind.ASKED_AGAIN)
                .isNotEmpty()
                .allMatch(incident -> incident.round() < 3);
    }

    @ParameterizedTest
    @EnumSource
    void peersRepeatNothing(Peers peers) {
        run(peers, LONG_TIMEOUTS, FAR);
        assertThat(finished.outcome()).isEqualTo(Report.Outcome.STOPPED);
        assertThat(incidents).isEmpty();
        assertThat(rows.get(rows.size() - 1).resyncBits()).isZero();
        // Every message to the coordinator is a whole model: one at each of three evaluations, or at most one a step.
        assertThat(toHub).isLessThanOrEqualTo(peers == Peers.ASYNCHRONOUS ? 12 * N : 3 * N);
    }

    /** A lost message delays a run and changes nothing else. */
    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.3})
    void lostMessagesStopNobody(double loss) {
        Network lossy = new Network(SECOND, INSTANT, INSTANT, SECOND / 2, 0.3, 3, new Odds(loss, 0, 0, 0, 0));
        RetryBounds retry = new RetryBounds(SECOND, 20 * SECOND, 60 * SECOND);
        double[] calm = server(MethodCase.MCM, LONG_TIMEOUTS)
                .run(FAR, List.of(), 3, 10)
                .finished
                .model();
        Scenario scenario = server(MethodCase.MCM, retry).run(lossy, List.of(), 3, 10);
        assertThat(scenario.count(Report.Incident.Kind.ASKED_AGAIN)).isPositive();
        assertThat(scenario.finished.model()).isEqualTo(calm);
        for (Peers peers : List.of(Peers.COPIES, Peers.SUM)) {
            run(peers, LONG_TIMEOUTS, FAR);
            double[] expected = finished.model();
            run(peers, retry, lossy);
            assertThat(incidents).isNotEmpty();
            assertThat(finished.model()).isEqualTo(expected);
        }
        run(Peers.ASYNCHRONOUS, retry, lossy);
        assertThat(finished.outcome()).isEqualTo(Report.Outcome.STOPPED);
    }

    private Scenario server(MethodCase method, RetryBounds retry) {
        return new Scenario(method.method(problem), problem, Participations.full(N), retry, 3);
    }

    /** What peers keep, and whether they have a global round. */
    enum Peers {
        COPIES,
        SUM,
        ASYNCHRONOUS
    }

    private void run(Peers peers, RetryBounds retry, Network network) {
        rows.clear();
        incidents.clear();
        finished = null;
        toHub = 0;
        Plan plan = new Plan(N, new SeededRandomness(1, N), Wire.FLOAT32, retry, Plan.Lost.STAND_IN);
        double[][] starts = new double[N][];
        Arrays.fill(starts, problem.start());
        GossipMethod choco = new ChocoSgd(
                starts, t -> 0.05, 0.2, new TopK(Size.count(5)), ChocoSgd.Order.COMPRESS_FIRST, 0, false, 0);
        GossipMethod method = peers == Peers.SUM ? new SummedGossip(choco) : choco;
        MixingMatrix mixing = MixingMatrix.metropolis(Graph.ring(N));
        Evaluator evaluator = x -> new Evaluator.Evaluation(problem.loss(x), Double.NaN, Double.NaN);
        Schedule schedule = Schedules.of(evaluator, 4, Double.NaN, Stop.after(12));
        network.simulator(
                        N,
                        List.of(),
                        1,
                        (i, process, returning, watch) -> {
                            if (i == N) {
                                return new Counted(
                                        peers == Peers.ASYNCHRONOUS
                                                ? new AsynchronousCoordinatorNode(
                                                        plan, schedule, method, mixing, starts)
                                                : new CoordinatorNode(
                                                        plan,
                                                        schedule,
                                                        method,
                                                        mixing,
                                                        CoordinatorNode.Divided.STOP_MINORITY,
                                                        starts));
                            }
                            Gradients data = watch.apply(
                                    new RoundGradients((tick, x, into) -> problem.gradient(i, tick, x, into)));
                            return switch (peers) {
                                case COPIES, SUM -> new PeerNode(method, plan, mixing, i, data, Epoch.FIRST);
                                case ASYNCHRONOUS ->
                                    new AsynchronousPeerNode(method, plan, mixing, 3, i, data, Epoch.FIRST);
                            };
                        },
                        this::take)
                .run();
    }

    private void take(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            rows.add(evaluated.row());
        } else if (report instanceof Report.Incident incident) {
            incidents.add(incident);
        } else if (report instanceof Report.Finished end) {
            finished = end;
        }
    }

    /** A coordinator whose messages are counted. */
    private final class Counted implements Node {

        private final Node node;

        Counted(Node node) {
            this.node = node;
        }

        @Override
        public void onStart(Outbox out) {
            node.onStart(out);
        }

        @Override
        public void onMessage(int from, Message message, Outbox out) {
            toHub++;
            node.onMessage(from, message, out);
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            node.onTimer(timer, out);
        }
    }
}
