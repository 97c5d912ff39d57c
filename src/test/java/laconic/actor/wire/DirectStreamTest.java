package laconic.actor.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import laconic.network.frame.CompositeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes and the heartbeats of a direct connection. */
class DirectStreamTest {

    private static final long SECOND = 1_000_000_000L;

    private static DirectStream.Reader reader(byte[] bytes, List<String> got) {
        return new DirectStream.Reader(
                new DataInputStream(new ByteArrayInputStream(bytes)), to -> message -> got.add(to + message));
    }

    @Test
    void moreReceiversThanCachedNamesGetTheirOwnFrames() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DirectStream.Writer writer = new DirectStream.Writer(new DataOutputStream(bytes));
        List<String> sent = new ArrayList<>();
        for (int node : new Random(1).ints(3000, 1, 600).toArray()) {
            CompositeBuffer frame = CompositeBuffer.of(new byte[node]);
            writer.write("node-" + node, frame, () -> null);
            sent.add("node-" + node + new TransportMessage.Direct(frame, null, null));
        }
        List<String> got = new ArrayList<>();
        DirectStream.Reader reader = reader(bytes.toByteArray(), got);
        while (got.size() < sent.size()) {
            reader.deliver(OutputStream.nullOutputStream());
        }
        assertThat(got).isEqualTo(sent);
    }

    /** Two frames of 24 MiB fit into 64 MiB. The receiver takes the first one when the sender gets a heartbeat. */
    @Test
    void aThirdLargeFrameWaitsWithHeartbeatsUntilTheReceiverTakesOne() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(73 << 20);
        DirectStream.Writer writer = new DirectStream.Writer(new DataOutputStream(bytes));
        List<Runnable> waiting = new ArrayList<>();
        List<Integer> waitingAtHeartbeats = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            writer.write("node", CompositeBuffer.of(new byte[24 << 20]), () -> null);
        }
        DirectStream.Reader reader = new DirectStream.Reader(
                new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())),
                to -> message -> waiting.add(((TransportMessage.Direct) message).taken()));
        OutputStream heartbeats = new OutputStream() {
            @Override
            public void write(int heartbeat) {
                waitingAtHeartbeats.add(waiting.size());
                waiting.get(0).run();
            }
        };

        for (int i = 0; i < 3; i++) {
            reader.deliver(heartbeats);
        }

        assertThat(waitingAtHeartbeats).containsExactly(2);
        assertThat(waiting).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({
        "000000000000, a frame for the unnamed receiver 0",
        "000100016140000001, a frame of more than 1073741824 bytes",
        "0001000161fffffffb, a part that did not come before"
    })
    void refusesWhatNoMemberWrites(String bytes, String reason) {
        assertThatThrownBy(() ->
                        reader(HexFormat.of().parseHex(bytes), List.of()).deliver(OutputStream.nullOutputStream()))
                .isInstanceOf(IOException.class)
                .hasMessage(reason);
    }

    @Test
    void connectionIsDeadWithoutHeartbeatsButNotWhileIdle() {
        LivenessDetector liveness = new LivenessDetector();
        liveness.onHeartbeat(0);
        liveness.onSend(SECOND / 2);
        assertThat(liveness.isDead(100 * SECOND)).as("no heartbeat was due").isFalse();
        liveness.onSend(100 * SECOND);
        liveness.onHeartbeat(101 * SECOND);
        liveness.onSend(200 * SECOND);
        assertThat(liveness.isDead(204 * SECOND)).isFalse();
        assertThat(liveness.isDead(206 * SECOND)).isTrue();
    }
}
