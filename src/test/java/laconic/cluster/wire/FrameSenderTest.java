package laconic.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import laconic.frame.CompositeBuffer;
import org.junit.jupiter.api.Test;

class FrameSenderTest {

    private static final long LONG = 6_000_000_000L;

    private final ArrayDeque<TransportMessage> wire = new ArrayDeque<>();
    private final Reassembler assembly = new Reassembler();
    private final List<byte[]> arrived = new ArrayList<>();
    private FrameSender lane = new FrameSender(3, false, 8, wire::add);

    private static byte[] frame(int bytes) {
        byte[] frame = new byte[bytes];
        new Random(bytes).nextBytes(frame);
        return frame;
    }

    private void deliver(TransportMessage message) {
        if (message instanceof TransportMessage.Frame frame) {
            arrived.add(frame.bytes());
        } else {
            CompositeBuffer frame = message instanceof TransportMessage.Whole whole
                    ? assembly.add(whole)
                    : assembly.add((TransportMessage.Piece) message);
            if (frame != null) {
                arrived.add(frame.toBytes());
            }
            if (assembly.creditDue()) {
                lane.credit(assembly.received(), 0);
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
        assertThat(lane.send(CompositeBuffer.of(frame(FrameSender.PIECE_BYTES)), 0))
                .isTrue();
        assertThat(wire).singleElement().isInstanceOf(TransportMessage.Frame.class);
        assertThat(lane.idle()).isTrue();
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
                frame -> assertThat(lane.send(CompositeBuffer.of(frame), 0)).isTrue());
        deliverAll();
        assertThat(arrived).containsExactlyElementsOf(frames);
    }

    @Test
    void noMorePiecesThanTheWindowAreUnderWay() {
        lane.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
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
        lane = new FrameSender(3, true, 8, wire::add);
        for (int k = 1; k <= 8; k++) {
            lane.send(CompositeBuffer.of(frame(k)), 0);
        }
        deliver(wire.remove());
        assertThat(assembly.lost()).isZero();
        wire.remove();
        deliverAll();
        assertThat(assembly.lost()).isEqualTo(1);
        assertThat(arrived).hasSize(7);
    }

    @Test
    void frameWithALostPieceNeverArrivesAndTheNextOnesDo() {
        byte[] first = frame(5 * FrameSender.PIECE_BYTES);
        byte[] second = frame(3 * FrameSender.PIECE_BYTES);
        lane.send(CompositeBuffer.of(first), 0);
        lane.send(CompositeBuffer.of(second), 0);
        int number = 0;
        while (!wire.isEmpty()) {
            TransportMessage message = wire.remove();
            if (number++ != 2) {
                deliver(message);
            }
        }
        assertThat(arrived).containsExactly(second);
        assertThat(assembly.lost()).isEqualTo(1);
    }

    @Test
    void repeatedPiecesAreIgnored() {
        byte[] frame = frame(3 * FrameSender.PIECE_BYTES);
        lane.send(CompositeBuffer.of(frame), 0);
        while (!wire.isEmpty()) {
            TransportMessage piece = wire.remove();
            deliver(piece);
            deliver(piece);
        }
        assertThat(arrived).containsExactly(frame);
    }

    @Test
    void laneWithoutCreditStartsAgainWithTheNextFrame() {
        lane.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        wire.clear();
        byte[] next = frame(40);
        assertThat(lane.send(CompositeBuffer.of(next), 1)).isTrue();
        assertThat(wire).as("too early to give up").isEmpty();
        byte[] last = frame(50);
        assertThat(lane.send(CompositeBuffer.of(last), LONG)).isTrue();
        deliverAll();
        assertThat(arrived).containsExactly(next, last);
    }

    /** A model file follows a long silence, and a row follows it at once, or while the client writes to its disk. */
    @Test
    void countedLaneGivesUpNoFrame() {
        lane = new FrameSender(3, true, 8, wire::add);
        List<byte[]> frames = List.of(frame(10), frame(40 * FrameSender.PIECE_BYTES), frame(20), frame(30));
        long[] times = {0, LONG, LONG, 2 * LONG};
        for (int k = 0; k < times.length; k++) {
            lane.send(CompositeBuffer.of(frames.get(k)), times[k]);
        }
        deliverAll();
        assertThat(arrived).containsExactlyElementsOf(frames);
    }

    @Test
    void fullQueueTakesNoMore() {
        lane.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        for (int k = 0; k < 7; k++) {
            assertThat(lane.send(CompositeBuffer.of(frame(k)), 0)).isTrue();
        }
        assertThat(lane.send(CompositeBuffer.of(frame(9)), 0)).isFalse();
        deliverAll();
        assertThat(arrived).hasSize(8);
        assertThat(lane.send(CompositeBuffer.of(frame(9)), 0)).isTrue();
    }

    /** A connection for large frames, which the test opens, breaks and lets stand still. */
    private final class Straight implements FrameSender.Wire, FrameSender.Bulk {

        private boolean there = true;
        private boolean closed;
        private long movedAt;
        private int lost;

        @Override
        public void lost() {
            lost++;
        }

        @Override
        public void send(TransportMessage message) {
            wire.add(message);
        }

        @Override
        public FrameSender.Bulk sendWhole(TransportMessage.Whole whole) {
            if (there) {
                wire.add(whole);
            }
            return there ? this : null;
        }

        @Override
        public boolean closed() {
            return closed;
        }

        @Override
        public long movedAt() {
            return movedAt;
        }

        @Override
        public void close() {
            closed = true;
            there = false;
        }
    }

    @Test
    void largeFramesGoWholeWhereAConnectionIsOpenAndWhatFollowsWaits() {
        Straight straight = new Straight();
        straight.there = false;
        lane = new FrameSender(3, false, 8, straight);
        List<byte[]> frames = List.of(frame(1_000_000), frame(2_000_000), frame(20), frame(3_000_000), frame(30));
        lane.send(CompositeBuffer.of(frames.get(0)), 0);
        assertThat(wire).hasSize(8);
        deliverAll();
        straight.there = true;
        frames.subList(1, 5).forEach(frame -> lane.send(CompositeBuffer.of(frame), 0));
        assertThat(wire).singleElement().isInstanceOf(TransportMessage.Whole.class);
        deliverAll();
        assertThat(arrived).containsExactlyElementsOf(frames);
        assertThat(lane.idle()).isTrue();
    }

    @Test
    void frameWhoseConnectionHasBrokenGoesInPieces() {
        Straight straight = new Straight();
        lane = new FrameSender(3, false, 8, straight);
        byte[] frame = frame(1_000_000);
        lane.send(CompositeBuffer.of(frame), 0);
        wire.clear();
        straight.close();
        lane.send(CompositeBuffer.of(frame(5)), 1);
        deliverAll();
        assertThat(arrived).containsExactly(frame, frame(5));
    }

    @Test
    void frameIsGivenUpWhenItsConnectionStandsStillButNotWhileItMoves() {
        Straight straight = new Straight();
        lane = new FrameSender(3, false, 8, straight);
        lane.send(CompositeBuffer.of(frame(1_000_000)), 0);
        wire.clear();
        straight.movedAt = LONG;
        lane.send(CompositeBuffer.of(frame(5)), LONG + 1);
        assertThat(wire).as("it still moves").isEmpty();
        assertThat(straight.lost).isZero();
        lane.send(CompositeBuffer.of(frame(6)), 2 * LONG);
        assertThat(straight.closed).isTrue();
        assertThat(straight.lost).isEqualTo(1);
        deliverAll();
        assertThat(arrived).containsExactly(frame(5), frame(6));
    }

    @Test
    void creditForWhatWasNeverSentIsIgnored() {
        lane.send(CompositeBuffer.of(frame(100 * FrameSender.PIECE_BYTES)), 0);
        lane.credit(1000, 0);
        assertThat(wire).hasSize(FrameSender.WINDOW);
    }

    @Test
    void framesBeyondTheLimitAreRefused() {
        assertThatThrownBy(() -> lane.send(CompositeBuffer.of(new byte[FrameSender.FRAME_BYTES_MAX + 1]), 0))
                .hasMessageContaining("at most 1073741824 are sent");
    }
}
