package laconic.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import laconic.frame.CompositeBuffer;
import org.junit.jupiter.api.Test;

/** Small frames that go past Akka: when they do, their bytes, and a connection that falls silent. */
class SmallMessagesTest {

    private static final long SECOND = 1_000_000_000L;

    /** Akka's way takes any time, the direct one none: the worst case for the order. */
    private static final class Ways implements FrameSender.Wire {
        final FrameSender lane = new FrameSender(3, false, 8, this);
        final ArrayDeque<TransportMessage> akka = new ArrayDeque<>();
        final List<Integer> arrived = new ArrayList<>();
        boolean open = true;
        int direct;
        int sent;

        @Override
        public void send(TransportMessage message) {
            akka.add(message);
        }

        @Override
        public boolean connects() {
            return true;
        }

        @Override
        public boolean sendDirect(TransportMessage.Frame frame) {
            direct += open ? 1 : 0;
            return open && arrived.add(ByteBuffer.wrap(frame.bytes()).getInt());
        }

        void next(long nanos) {
            lane.send(CompositeBuffer.of(ByteBuffer.allocate(4).putInt(sent++).array()), nanos);
        }

        void deliver(int most, long nanos) {
            for (int k = 0; k < most && !akka.isEmpty(); k++) {
                TransportMessage next = akka.remove();
                if (next instanceof TransportMessage.Piece piece) {
                    arrived.add(ByteBuffer.wrap(piece.bytes()).getInt());
                    lane.credit(piece.number() + 1, nanos);
                } else {
                    arrived.add(ByteBuffer.wrap(((TransportMessage.Frame) next).bytes())
                            .getInt());
                }
            }
        }
    }

    @Test
    void noFrameOvertakesAnotherWhileTheConnectionComesAndGoes() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            Ways ways = new Ways();
            for (int k = 0; k < 1000; k++) {
                ways.open = k % 300 >= seed;
                ways.next(k);
                ways.deliver(random.nextInt(4), k);
            }
            ways.deliver(1000, 1000);
            assertThat(ways.arrived).as("seed %d", seed).hasSize(1000).isSorted();
            assertThat(ways.direct).as("seed %d", seed).isPositive();
        }
    }

    @Test
    void fourthFrameGoesDirectly() {
        Ways ways = new Ways();
        for (int k = 0; k < 10; k++) {
            ways.next(0);
            ways.deliver(1, 0);
        }
        assertThat(ways.direct).isEqualTo(7);
    }

    @Test
    void lostFramesHoldNothingUp() {
        Ways ways = new Ways();
        for (int k = 0; k < 100; k++) {
            ways.next(0);
        }
        assertThat(ways.akka).hasSize(100);
        ways.akka.clear();
        for (int k = 0; k < 300; k++) {
            ways.next(6 * SECOND);
            ways.deliver(1, 6 * SECOND);
        }
        assertThat(ways.arrived).hasSize(300).isSorted();
        assertThat(ways.direct).isPositive();
    }

    private static SmallMessages.Reader reader(byte[] bytes, List<String> got) {
        return new SmallMessages.Reader(
                new DataInputStream(new ByteArrayInputStream(bytes)), to -> message -> got.add(to + message));
    }

    @Test
    void moreReceiversThanSlotsGetTheirOwnMessages() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SmallMessages.Writer writer = new SmallMessages.Writer(new DataOutputStream(bytes));
        List<String> sent = new ArrayList<>();
        for (int node : new Random(1).ints(3000, 0, 600).toArray()) {
            TransportMessage message =
                    node % 2 == 0 ? new TransportMessage.Credit(node, 5) : new TransportMessage.Frame(new byte[node]);
            writer.write("node-" + node, message);
            sent.add("node-" + node + message);
        }
        List<String> got = new ArrayList<>();
        SmallMessages.Reader reader = reader(bytes.toByteArray(), got);
        while (got.size() < sent.size()) {
            reader.deliver();
        }
        assertThat(got).isEqualTo(sent);
    }

    /** A slot without a name, a length above 128 KiB, and a negative one. */
    @Test
    void refusesWhatNoMemberWrites() {
        for (String bytes : List.of("000000000000", "000100016100020001", "0001000161ffffffff")) {
            assertThatThrownBy(reader(HexFormat.of().parseHex(bytes), List.of())::deliver)
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("a small message of");
        }
    }

    @Test
    void connectionIsDeadWithoutHeartbeatsButNotWhileIdle() {
        LivenessDetector silence = new LivenessDetector();
        silence.heard(0);
        assertThat(silence.admits(SECOND / 2)).isTrue();
        assertThat(silence.admits(100 * SECOND)).as("no heartbeat was due").isTrue();
        silence.heard(101 * SECOND);
        assertThat(silence.admits(200 * SECOND)).isTrue();
        assertThat(silence.admits(204 * SECOND)).isTrue();
        assertThat(silence.admits(206 * SECOND)).isFalse();
    }
}
