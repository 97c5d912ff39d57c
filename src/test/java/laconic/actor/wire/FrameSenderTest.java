package laconic.actor.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import laconic.network.frame.CompositeBuffer;
import org.junit.jupiter.api.Test;

class FrameSenderTest {

    private static final long LONG = 6_000_000_000L;

    private final ArrayDeque<TransportMessage> wire = new ArrayDeque<>();
    private Reassembler reassembler = new Reassembler();
    private final List<byte[]> arrived = new ArrayList<>();
    private FrameSender sender = new FrameSender(3, false, 8, wire::add);

    private static byte[] frame(int bytes) {
        byte[] frame = new byte[bytes];
        new Random(bytes).nextBytes(frame);
        return frame;
    }

    private void deliver(TransportMessage message) {
        if (message instanceof TransportMessage.Frame frame) {
            arrived.add(frame.bytes());
        } else {
            TransportMessage.Piece piece = (TransportMessage.Piece) message;
            CompositeBuffer frame = reassembler.add(piece);
            if (frame != null) {
                arrived.add(frame.toBytes());
            }
            if (piece.last() || reassembler.creditDue()) {
                sender.credit(reassembler.received(), 0);
            }
        }
    }

    private void deliverAll() {
        while (!wire.isEmpty()) {
            deliver(wire.remove());
        }
    }

    @Test
    void smallFramesGoWhole() {
        assertThat(sender.send(CompositeBuffer.of(frame(FrameSender.PIECE_BYTES)), 0))
                .isTrue();
        assertThat(wire).singleElement().isInstanceOf(TransportMessage.Frame.class);
        assertThat(sender.idle()).isTrue();
    }

    /** A snapshot of 10^6 doubles, twice, with smaller frames before, between and behind. */
    @Test
    void largeFramesArriveInOrder() {
        List<byte[]> frames = List.of(
                frame(10),
                frame(16_000_100),
                frame(20),
                frame(FrameSender.PIECE_BYTES + 1),
                frame(8_000_000),
                frame(30));
        frames.forEach(
                frame -> assertThat(sender.send(CompositeBuffer.of(frame), 0)).isTrue());
        deliverAll();
        assertThat(arrived).containsExactlyElementsOf(frames);
    }

    @Test
    void noMorePiecesThanTheWindowAreUnderWay() {
        sender.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        assertThat(wire).hasSize(FrameSender.WINDOW).allMatch(it -> it.size() <= FrameSender.PIECE_BYTES + 20);
        int most = 0;
        while (!wire.isEmpty()) {
            deliver(wire.remove());
            most = Math.max(most, wire.size());
        }
        assertThat(most).isLessThanOrEqualTo(FrameSender.WINDOW);
        assertThat(arrived).hasSize(1);
    }

    @Test
    void countedFramesGoAsPiecesAndALossShows() {
        sender = new FrameSender(3, true, 8, wire::add);
        for (int k = 1; k <= 8; k++) {
            sender.send(CompositeBuffer.of(frame(k)), 0);
        }
        deliver(wire.remove());
        assertThat(reassembler.lost()).isZero();
        wire.remove();
        deliverAll();
        assertThat(reassembler.lost()).isEqualTo(1);
        assertThat(arrived).hasSize(7);
    }

    @Test
    void frameWithALostPieceNeverArrivesAndTheNextOnesDo() {
        byte[] first = frame(5 * FrameSender.PIECE_BYTES);
        byte[] second = frame(3 * FrameSender.PIECE_BYTES);
        sender.send(CompositeBuffer.of(first), 0);
        sender.send(CompositeBuffer.of(second), 0);
        int number = 0;
        while (!wire.isEmpty()) {
            TransportMessage message = wire.remove();
            if (number++ != 2) {
                deliver(message);
            }
        }
        assertThat(arrived).containsExactly(second);
        assertThat(reassembler.lost()).isEqualTo(1);
    }

    @Test
    void repeatedPiecesAreIgnored() {
        byte[] frame = frame(3 * FrameSender.PIECE_BYTES);
        sender.send(CompositeBuffer.of(frame), 0);
        while (!wire.isEmpty()) {
            TransportMessage piece = wire.remove();
            deliver(piece);
            deliver(piece);
        }
        assertThat(arrived).containsExactly(frame);
    }

    @Test
    void senderWithoutCreditStartsAgainWithTheNextFrame() {
        sender.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        wire.clear();
        byte[] next = frame(40);
        assertThat(sender.send(CompositeBuffer.of(next), 1)).isTrue();
        assertThat(wire).as("too early to give up").isEmpty();
        byte[] last = frame(50);
        assertThat(sender.send(CompositeBuffer.of(last), LONG)).isTrue();
        deliverAll();
        assertThat(arrived).containsExactly(next, last);
    }

    /** A model file follows a long silence, and a row follows it at once, or while the client writes to its disk. */
    @Test
    void numberingSenderGivesUpNoFrame() {
        sender = new FrameSender(3, true, 8, wire::add);
        List<byte[]> frames = List.of(frame(10), frame(40 * FrameSender.PIECE_BYTES), frame(20), frame(30));
        long[] times = {0, LONG, LONG, 2 * LONG};
        for (int k = 0; k < times.length; k++) {
            sender.send(CompositeBuffer.of(frames.get(k)), times[k]);
        }
        deliverAll();
        assertThat(arrived).containsExactlyElementsOf(frames);
    }

    @Test
    void fullQueueTakesNoMore() {
        sender.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        for (int k = 0; k < 7; k++) {
            assertThat(sender.send(CompositeBuffer.of(frame(k)), 0)).isTrue();
        }
        assertThat(sender.send(CompositeBuffer.of(frame(9)), 0)).isFalse();
        deliverAll();
        assertThat(arrived).hasSize(8);
        assertThat(sender.send(CompositeBuffer.of(frame(9)), 0)).isTrue();
    }

    /** Akka takes any time, and the direct connection none: the worst case for the order. */
    private final class Both implements FrameSender.Transports {
        private boolean open;
        private int direct;

        @Override
        public void sendThroughAkka(TransportMessage message) {
            wire.add(message);
        }

        @Override
        public boolean isDirectOpen() {
            return open;
        }

        @Override
        public void sendDirectly(CompositeBuffer frame) {
            direct++;
            arrived.add(frame.toBytes());
        }
    }

    @Test
    void noFrameOvertakesAnotherWhileTheConnectionComesAndGoes() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Both both = new Both();
            sender = new FrameSender(3, false, 1000, both);
            reassembler = new Reassembler();
            arrived.clear();
            List<Integer> lengths = new ArrayList<>();
            for (int k = 1; k <= 300; k++) {
                both.open = k % 60 >= 2 * seed;
                lengths.add(random.nextInt(20) == 0 ? 3 * FrameSender.PIECE_BYTES + k : k);
                sender.send(CompositeBuffer.of(new byte[lengths.get(k - 1)]), k);
                for (int some = random.nextInt(5); some > 0 && !wire.isEmpty(); some--) {
                    deliver(wire.remove());
                }
            }
            deliverAll();
            assertThat(arrived)
                    .as("seed %d", seed)
                    .extracting(frame -> frame.length)
                    .isEqualTo(lengths);
            assertThat(both.direct).as("seed %d", seed).isPositive();
        }
    }

    @Test
    void lostCreditDelaysTheDirectConnectionOnlyUntilTheTimeout() {
        Both both = new Both();
        sender = new FrameSender(3, false, 8, both);
        sender.send(CompositeBuffer.of(frame(1)), 0);
        both.open = true;
        sender.send(CompositeBuffer.of(frame(2)), 0);
        assertThat(wire).hasExactlyElementsOfTypes(TransportMessage.Frame.class, TransportMessage.Piece.class);
        wire.clear();
        sender.send(CompositeBuffer.of(frame(3)), 1);
        assertThat(arrived).isEmpty();

        sender.send(CompositeBuffer.of(frame(1_000_000)), LONG);

        assertThat(arrived).containsExactly(frame(3), frame(1_000_000));
        assertThat(wire).isEmpty();
    }

    @Test
    void creditForWhatWasNeverSentIsIgnored() {
        sender.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        sender.credit(1000, 0);
        assertThat(wire).hasSize(FrameSender.WINDOW);
    }

    @Test
    void framesBeyondTheLimitAreRefused() {
        assertThatThrownBy(() -> sender.send(CompositeBuffer.of(new byte[FrameSender.FRAME_BYTES_MAX + 1]), 0))
                .hasMessageContaining("at most 1073741824 are sent");
    }
}
