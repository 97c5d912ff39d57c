package laconic.actor.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import laconic.network.Garbage;
import laconic.network.frame.CompositeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes and the heartbeats of a direct connection. */
class DirectStreamTest {

    private static final long SECOND = 1_000_000_000L;

    /** Returns a line for each whole frame. The bytes arrive in pieces of 7. */
    private static List<String> read(byte[] bytes) throws IOException {
        List<String> got = new ArrayList<>();
        DirectStream.Reader reader = new DirectStream.Reader(to -> message -> got.add(to + message));
        ByteBuf in = Unpooled.wrappedBuffer(bytes).writerIndex(0);
        while (in.writerIndex() < bytes.length) {
            in.writerIndex(Math.min(bytes.length, in.writerIndex() + 7));
            for (DirectStream.Arrived next = reader.read(in); next != null; next = reader.read(in)) {
                next.receiver().accept(new TransportMessage.Direct(next.frame(), null, null));
            }
        }
        return got;
    }

    /** Each node gets a frame with as many bytes as its number. */
    private static byte[] written(int... nodes) {
        DirectStream.Writer writer = new DirectStream.Writer();
        ByteBuf bytes = Unpooled.buffer();
        for (int node : nodes) {
            bytes.writeBytes(writer.header("node-" + node));
            writer.pieces(CompositeBuffer.of(new byte[node]), () -> null).forEachRemaining(bytes::writeBytes);
        }
        return ByteBufUtil.getBytes(bytes);
    }

    @Test
    void moreReceiversThanCachedNamesGetTheirOwnFrames() throws Exception {
        int[] nodes = new Random(1).ints(3000, 1, 600).toArray();

        assertThat(read(written(nodes)))
                .isEqualTo(IntStream.of(nodes)
                        .mapToObj(node -> "node-" + node + "Direct[" + node + " bytes]")
                        .toList());
    }

    @Test
    void damagedFramesTakeLittleMemory() throws Exception {
        Garbage.feed(written(5, 20, 5), DirectStreamTest::read);
    }

    @ParameterizedTest
    @CsvSource({
        "000000000000, a frame for the unnamed receiver 0",
        "000100016140000001, a frame of more than 1073741824 bytes",
        "0001000161fffffffb, a part that did not come before"
    })
    void refusesWhatNoMemberWrites(String bytes, String reason) {
        assertThatThrownBy(() -> read(HexFormat.of().parseHex(bytes)))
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
