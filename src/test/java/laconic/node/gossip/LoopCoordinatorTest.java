package laconic.node.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.math.SeededRandomness;
import laconic.method.DPsgd;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Durable;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.node.evaluation.Schedule;
import laconic.store.RunLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests from whose model a ring of three training loops goes on when no peer is live. */
class LoopCoordinatorTest implements PeerCalls {

    private static final int N = 3;

    private final Recorder out = new Recorder();
    private final List<MeanTree> trees = new ArrayList<>();
    private final Map<Integer, PeerReply<Averaged>> means = new HashMap<>();
    private LoopCoordinatorNode coordinator;

    /** By reachable peer, the tick of the model that it holds. */
    private Map<Integer, Integer> held = Map.of();

    @Override
    public PeerReply<Model> model(int peer) {
        return new PeerReply<>();
    }

    @Override
    public PeerReply<Long> prepareReturn(int peer, long order, int epoch, long tick, int source) {
        return source == NO_SOURCE ? PeerReply.of((long) held.get(peer)) : new PeerReply<>();
    }

    @Override
    public PeerReply<Long> shown(int peer, long heldDigest, Consumer<byte[]> sink) {
        throw new AssertionError("only peers ask for that");
    }

    @Override
    public PeerReply<byte[]> meanPart(int peer, MeanPart request) {
        throw new AssertionError("only peers ask for that");
    }

    @Override
    public PeerReply<Boolean> copy(int peer, long order, List<Integer> neighbours) {
        return PeerReply.of(true);
    }

    @Override
    public PeerReply<Averaged> average(int peer, MeanTree tree) {
        trees.add(tree);
        means.put(peer, new PeerReply<>());
        return means.get(peer);
    }

    private void makeCoordinator(int n) {
        Plan plan = new Plan(n, new SeededRandomness(1, n), Wire.FLOAT64, 1);
        DPsgd method = new DPsgd(new double[n][2], t -> 0.1, DPsgd.Order.ADAPT_THEN_COMBINE, false);
        Evaluator evaluator = x -> new Evaluator.Evaluation(1, 1, Double.NaN);
        Durable.Policy strict = new Durable.Policy(Durable.Mode.STRICT, 1);
        Schedule schedule = Schedules.of(evaluator, 1000, Double.NaN, Stop.after(1000), strict);
        coordinator = new LoopCoordinatorNode(plan, schedule, method, MixingMatrix.metropolis(Graph.ring(n)));
        coordinator.connect(this, 0);
    }

    @BeforeEach
    void begin() {
        makeCoordinator(N);
        coordinator.onStart(out);
    }

    /** The live peers train up to a tick, and write a checkpoint at every twentieth. */
    private void trainTo(long last) {
        for (long tick = coordinator.round(); tick <= last; tick++) {
            Message status = new Message.PeerStatus(tick, new double[Sketch.BUCKETS], 0, 0, 0, 0, 0, 0);
            coordinator.live().stream().forEach(peer -> coordinator.onMessage(peer, status, out));
            if (tick % 20 == 0) {
                coordinator.onCheckpoint(tick, out);
            }
        }
    }

    private void reach(Map<Integer, Integer> ticks) {
        held = ticks;
        BitSet reachable = new BitSet();
        ticks.keySet().forEach(reachable::set);
        coordinator.onPeers(reachable, out);
    }

    private void loseAllPeers(boolean andCoordinator) throws DecodeException {
        if (andCoordinator) {
            makeCoordinator(N);
            coordinator.restore(out.persisted.get(out.persisted.size() - 1).saved(), List.of());
        }
        reach(Map.of());
    }

    /** Peer 0 is lost after tick 25, and the others after tick 65. */
    private void loseOnePeerEarly(boolean andCoordinator) throws DecodeException {
        trainTo(25);
        reach(Map.of(1, 25, 2, 25));
        trainTo(65);
        loseAllPeers(andCoordinator);
    }

    private void assertGoesOn(long fromTick, Integer... peers) {
        assertThat(coordinator.live().stream()).containsExactly(peers);
        assertThat(coordinator.round()).isEqualTo(fromTick + 1);
        assertThat(coordinator.lacksNodes()).isFalse();
    }

    private void assertWaits() {
        assertThat(coordinator.live().stream()).isEmpty();
        assertThat(coordinator.lacksNodes()).as("the host limits the wait").isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStalePeerWaitsForThoseThatHaveTrainedLonger(boolean losesCoordinator) throws DecodeException {
        loseOnePeerEarly(losesCoordinator);

        reach(Map.of(0, 25));
        assertWaits();

        reach(Map.of(0, 25, 1, 60, 2, 60));
        assertGoesOn(60, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nobodyWaitsForAStalePeer(boolean losesCoordinator) throws DecodeException {
        loseOnePeerEarly(losesCoordinator);

        reach(Map.of(1, 60, 2, 60));

        assertGoesOn(60, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPeerWithTheLastTickGoesOnAlone(boolean losesCoordinator) throws DecodeException {
        loseOnePeerEarly(losesCoordinator);

        reach(Map.of(2, 65));

        assertGoesOn(65, 2);
        assertThat(out.of(Report.Script.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRunWarnsIfTheNewerModelsAreGone(boolean losesCoordinator) throws DecodeException {
        loseOnePeerEarly(losesCoordinator);

        reach(Map.of(0, 25, 1, 0, 2, 0));

        assertGoesOn(25, 0);
        assertThat(out.of(Report.Script.class))
                .anyMatch(each -> each.event().text().contains("newest model is of round 25"));
    }

    @Test
    void aRunThatHasHadACheckpointNeverStartsOver() throws DecodeException {
        trainTo(25);
        loseAllPeers(true);

        reach(Map.of(0, 0, 1, 0));
        assertWaits();

        reach(Map.of(0, 0, 1, 0, 2, 0));
        assertThat(out.of(Report.Finished.class)).singleElement().matches(Report.Finished::lacksCheckpoint);
    }

    @Test
    void theStateOfAReleaseGoesOn(@TempDir Path states) throws Exception {
        String session = "afb3a936a9944aa9";
        Path stored = Path.of("src/test/resources/released/6ea7c4b2/gossip/runs/train-20270102-121052");
        Path copy = Files.createDirectory(states.resolve(session));
        for (String file : List.of("run", "term", "log", "reports")) {
            Files.copy(stored.resolve(Path.of("checkpoint", "server", session, file)), copy.resolve(file));
        }
        makeCoordinator(2);
        try (RunLog log = RunLog.open(states, Long.parseUnsignedLong(session, 16), false)) {
            coordinator.restore(log.takeRecovered().state(), List.of());
        }

        reach(Map.of(0, 480, 1, 480));

        assertGoesOn(480, 0, 1);
    }

    private void answerMeans(long... digests) {
        for (int peer = 0; peer < digests.length; peer++) {
            means.get(peer).complete(new Averaged(true, 0, 1, digests[peer]));
        }
        coordinator.onTimer(new Timer(Timer.Cause.RETRY, 0), out);
    }

    @Test
    void theTicksWaitForAMeanAndALostPeerMakesTheOthersBeginAnew() {
        PeerReply<Boolean> wanted = coordinator.wantMean(5);
        trainTo(5);
        assertThat(trees.get(0).parents()).containsExactly(MeanTree.NOBODY, 0, 0);

        reach(Map.of(0, 5, 1, 5));
        assertThat(trees.get(trees.size() - 1).counted()).containsExactly(0, 1);
        assertThat(coordinator.round()).isEqualTo(5);

        answerMeans(7, 7);
        assertThat(wanted.isDone()).isTrue();
        assertGoesOn(5, 0, 1);
    }

    @Test
    void aHeldMeanStopsTheTicksUntilItsWorkIsDone() {
        PeerReply<Boolean> work = holdMeanAtTick5();
        assertThat(coordinator.round()).isEqualTo(5);

        work.complete(true);
        answerMeans();

        assertGoesOn(5, 0, 1, 2);
    }

    @Test
    void aHeldMeanEndsWithItsPeers() {
        holdMeanAtTick5();

        reach(Map.of());
        reach(Map.of(0, 5, 1, 5, 2, 5));

        assertGoesOn(5, 0, 1, 2);
    }

    private PeerReply<Boolean> holdMeanAtTick5() {
        PeerReply<Boolean> work = new PeerReply<>();
        PeerReply<Boolean> wanted = coordinator.wantMean(5);
        coordinator.holdMeanUntil(work);
        trainTo(5);
        answerMeans(7, 7, 7);
        assertThat(wanted.isDone()).isTrue();
        return work;
    }

    @Test
    void aPeerThatIsBeingStoppedIsLeftOutOfTheMean() {
        coordinator.wantMean(5);
        trainTo(5);
        means.get(2).complete(Averaged.DECLINED);
        answerMeans();
        answerMeans(7, 7);

        assertThat(trees.get(trees.size() - 1).counted()).containsExactly(0, 1);
        assertGoesOn(5, 0, 1, 2);
    }

    @Test
    void aMeanWithDifferentBitsIsRepeatedAndAtLastGivenUpWithAWarning() {
        coordinator.wantMean(5);
        trainTo(5);
        for (int attempt = 0; attempt < 5; attempt++) {
            assertThat(coordinator.round()).isEqualTo(5);
            answerMeans(7, 7, 8);
        }

        assertGoesOn(5, 0, 1, 2);
        assertThat(out.of(Report.Script.class))
                .anyMatch(each -> each.event().text().contains("no common model"));
    }

    @Test
    void aRunStartsOverBeforeItsFirstCheckpoint() throws DecodeException {
        trainTo(5);
        loseAllPeers(true);

        reach(Map.of(0, 0, 1, 0, 2, 0));

        assertGoesOn(0, 0, 1, 2);
    }
}
