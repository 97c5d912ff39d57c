package laconic.actor.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.List;
import laconic.actor.wire.TransportMessage;
import laconic.compress.coding.DecodeException;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.FrameCodec;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.event.RunEvent;
import org.junit.jupiter.api.Test;

/** Tests that worker 1, with well-sealed frames, takes neither the hub's part nor another worker's. */
class SenderRulesTest {

    private static final int HUB = 3;

    private final FrameCodec codec = new FrameCodec(9, HUB);

    private FrameCodec.Envelope receive(int node, CompositeBuffer frame) throws DecodeException {
        return Router.local(node, HUB, codec).receive(new TransportMessage.Frame(frame.toBytes()));
    }

    private static Report output(int worker) {
        return new Report.Script(worker, 0, new RunEvent.Output("text"));
    }

    @Test
    void theHubTakesOnlyAWorkersOwnReports() throws Exception {
        assertThat(receive(HUB, codec.encode(1, output(1))).report()).isEqualTo(output(1));
        for (Report report : List.of(output(2), new Report.Finished(Report.Outcome.FAILED, "no", new double[0]))) {
            assertThatThrownBy(() -> receive(HUB, codec.encode(1, report)))
                    .hasMessage("node 1 has sent what only another node may send");
        }
    }

    @Test
    void withoutSlicesOrGossipAWorkerHearsOnlyTheHub() throws Exception {
        Message welcome = new Message.Welcome(1, 0, 1);
        assertThat(receive(0, codec.encode(HUB, 0, welcome)).message()).isEqualTo(welcome);
        assertThatThrownBy(() -> receive(0, codec.encode(1, 0, welcome))).hasMessageContaining("only another node");
    }

    @Test
    void theHubsMessagesDoNotPassBetweenWorkersWrappedOrBare() {
        for (Message message : List.of(
                new SliceMessage.Assignment(1, 0, new BitSet(), List.of(), List.of(), new BitSet()),
                new Message.EvaluationResult(0, new Evaluator.Evaluation(0, 0, 0)),
                new Message.Fetch(0, 0))) {
            assertThat(SenderRules.toWorker(message)).isFalse();
            assertThat(SenderRules.toWorker(new SliceMessage.Addressed(0, 1, message)))
                    .isFalse();
        }
        assertThat(SenderRules.toWorker(new SliceMessage.Addressed(0, 1, new Message.Call(1, 2, new byte[0], 0))))
                .isFalse();
        assertThat(SenderRules.toWorker(null)).as("a report").isFalse();
        assertThat(SenderRules.toWorker(new SliceMessage.Addressed(0, 1, new Message.Join(1))))
                .isTrue();
    }
}
