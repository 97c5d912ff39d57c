package laconic.script.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import laconic.compress.Wire;
import laconic.math.SeededRandomness;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Timer;
import org.junit.jupiter.api.Test;

/** Tests remote calls between a hub and two workers on a network that loses, duplicates and reorders messages. */
class RemoteCallsTest {

    private static final long SECOND = 1_000_000_000L;
    private static final int HUB = 2;
    private static final Plan PLAN = new Plan(HUB, new SeededRandomness(1, HUB), Wire.FLOAT32, SECOND);

    private record Envelope(int from, int to, Message message) {}

    private final List<RemoteCalls> nodes = new ArrayList<>();
    private final List<Recorder> boxes = new ArrayList<>();
    private final List<Envelope> envelopes = new ArrayList<>();
    private final List<String> asked = new ArrayList<>();
    private CompletableFuture<Object> result;

    private void begin(CompletableFuture<Object> answer) {
        result = answer;
        List.of(nodes, boxes, envelopes, asked).forEach(List::clear);
        for (int node = 0; node <= HUB; node++) {
            int self = node;
            nodes.add(new RemoteCalls(PLAN, node, node, (from, request) -> {
                asked.add(self + " state " + ((LoopRequest.State) request).which().length);
                return result;
            }));
            boxes.add(new Recorder());
        }
    }

    /** Lets so many seconds pass. A message is lost, repeated or held back with this probability each. */
    private void run(int seconds, double faults, Random random) {
        for (int second = 0; second < seconds; second++) {
            for (int node = 0; node <= HUB; node++) {
                Recorder out = boxes.get(node);
                out.now += SECOND;
                List<Timer> due = List.copyOf(out.timers);
                out.timers.clear();
                for (Timer timer : due) {
                    nodes.get(node).onTimer(timer, out);
                }
                flush(node);
            }
            while (!envelopes.isEmpty() && random.nextDouble() >= faults / 4) {
                Envelope envelope = envelopes.remove(random.nextInt(envelopes.size()));
                if (random.nextDouble() < faults / 4) {
                    envelopes.add(envelope);
                }
                if (random.nextDouble() >= faults) {
                    nodes.get(envelope.to).onMessage(envelope.from, envelope.message, boxes.get(envelope.to));
                    flush(envelope.to);
                }
            }
        }
    }

    private void flush(int node) {
        Recorder out = boxes.get(node);
        nodes.get(node).flush(out);
        out.sent.forEach(sent -> envelopes.add(new Envelope(node, sent.to(), sent.message())));
        out.sent.clear();
    }

    /** A node answers nothing while it writes 28 GB at 200 MB/s. */
    @Test
    void aCallerWaitsForALargeModelsCheckpointButNotForEver() {
        Plan large =
                new Plan(HUB, PLAN.randomness(), PLAN.wire(), PLAN.retry(), PLAN.lost(), Plan.nanosFor(7_000_000_000L));
        begin(new CompletableFuture<>());
        nodes.set(0, new RemoteCalls(large, 0, 0, null));
        CompletableFuture<byte[]> ofLarge = nodes.get(0).call(HUB, new LoopRequest.State(new byte[0]));
        CompletableFuture<byte[]> ofSmall = nodes.get(1).call(HUB, new LoopRequest.State(new byte[0]));
        run(2 * 140, 1, new Random(1));
        assertThat(ofSmall).isCompletedWithValue(null);
        assertThat(ofLarge).isNotDone();
        run(3600, 1, new Random(1));
        assertThat(ofLarge).isCompletedWithValue(null);
    }

    @Test
    void bothEndsHearOfEachPiece() {
        begin(CompletableFuture.completedFuture(new byte[(32 << 10) + (1 << 20) + 7]));
        List<String> heard = new ArrayList<>();
        nodes.forEach(node -> node.watchWith((_, peer, isSent, index, count, bytes) ->
                heard.add((isSent ? "to " : "from ") + peer + ": " + index + "/" + count + " " + bytes)));
        nodes.get(0).call(1, new LoopRequest.State(new byte[0]));
        run(1, 0, new Random(1));
        assertThat(heard)
                .containsExactly(
                        "to 0: 0/3 32768",
                        "from 1: 0/3 32768",
                        "to 0: 1/3 1048576",
                        "from 1: 1/3 1048576",
                        "to 0: 2/3 7",
                        "from 1: 2/3 7");
    }

    @Test
    void aResultArrivesWholeAndIsComputedOnce() {
        int[][] pairs = {{0, 1}, {1, HUB}, {HUB, 0}};
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            byte[] bytes = new byte[seed < 3 ? 0 : random.nextInt(3 << 20)];
            random.nextBytes(bytes);
            begin(new CompletableFuture<>());
            int[] pair = pairs[seed % 3];

            CompletableFuture<byte[]> call = nodes.get(pair[0]).call(pair[1], new LoopRequest.State(new byte[5]));
            run(200, 0.15, random); // longer than a silent callee is waited for
            assertThat(call).isNotDone();
            result.complete(bytes);
            run(200, 0.15, random);

            assertThat(call.getNow(null)).as("seed %d", seed).isEqualTo(bytes);
            assertThat(asked).containsExactly(pair[1] + " state 5");
        }
    }

    @Test
    void aNewProcessDoesNotGetTheResultOfItsPredecessor() {
        begin(CompletableFuture.completedFuture(new byte[] {1}));
        nodes.get(0).call(1, new LoopRequest.State(new byte[0]));
        run(3, 0, new Random(1));

        result = CompletableFuture.completedFuture(new byte[] {2});
        nodes.set(0, new RemoteCalls(PLAN, 0, 7, (from, request) -> result));
        CompletableFuture<byte[]> call = nodes.get(0).call(1, new LoopRequest.State(new byte[0]));
        run(3, 0, new Random(1));

        assertThat(call.getNow(null)).containsExactly(2);
    }

    @Test
    void onlyTheCalleeAnswersACall() {
        for (int[] pair : new int[][] {{0, HUB}, {HUB, 0}}) {
            begin(CompletableFuture.completedFuture(new byte[] {1}));
            CompletableFuture<byte[]> call = nodes.get(pair[0]).call(pair[1], new LoopRequest.State(new byte[0]));
            flush(pair[0]);
            long id = ((Message.Call) envelopes.get(0).message).id();

            nodes.get(HUB).onMessage(1, new Message.Reply(id, pair[0], 1, 0, new byte[] {9}), boxes.get(HUB));
            boxes.get(HUB).sent.forEach(it -> nodes.get(it.to()).onMessage(HUB, it.message(), boxes.get(it.to())));

            assertThat(call).isNotDone();
            run(3, 0, new Random(1));
            assertThat(call.getNow(null)).containsExactly(1);
        }
    }

    @Test
    void aWorkerThatIsLostHasNoResult() {
        begin(new CompletableFuture<>());
        CompletableFuture<byte[]> ofWorker = nodes.get(0).call(1, new LoopRequest.State(new byte[0]));
        CompletableFuture<byte[]> ofHub = nodes.get(HUB).call(1, new LoopRequest.State(new byte[0]));
        run(3, 0, new Random(1));

        nodes.get(HUB).onPeers(BitSet.valueOf(new long[] {0b101}));
        run(2, 0, new Random(1));

        assertThat(ofWorker).isCompletedWithValue(null);
        assertThat(ofHub).isCompletedWithValue(null);
    }

    @Test
    void aSilentWorkerIsGivenUpAfterTwoMinutes() {
        begin(CompletableFuture.completedFuture(new byte[1]));
        CompletableFuture<byte[]> call = nodes.get(HUB).call(1, new LoopRequest.State(new byte[0]));

        run((int) Duration.ofMinutes(2).toSeconds() - 1, 1, new Random(1));
        assertThat(call).isNotDone();
        run(4, 1, new Random(1));

        assertThat(call).isCompletedWithValue(null);
    }

    @Test
    void aLargeResultArrivesPieceByPiece() {
        begin(CompletableFuture.completedFuture(
                RemoteCalls.vector(300_000, Double.BYTES, span -> new byte[(int) span.length()])));
        List<Integer> lengths = new ArrayList<>();
        CompletableFuture<?> call =
                nodes.get(0).call(1, new LoopRequest.State(new byte[0]), piece -> lengths.add(piece.length));
        run(1000, 0.15, new Random(1));

        assertThat(call).isCompleted();
        assertThat(lengths).hasSize(16).containsOnly(300_000 / 16);
    }
}
