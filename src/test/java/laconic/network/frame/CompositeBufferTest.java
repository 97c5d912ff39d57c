package laconic.network.frame;

import static laconic.Contents.contentsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;
import laconic.compress.coding.DecodeException;
import laconic.node.Message;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import org.junit.jupiter.api.Test;

/** Tests the checksums and stream transfer of large frames that consist of several buffers. */
class CompositeBufferTest {

    private static final int MOST = 1 << 20;
    private final FrameCodec codec = new FrameCodec(7, 2);
    private final Random random = new Random(1);

    private static int crc(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    @Test
    void checksumOfAWholeFollowsFromThoseOfItsParts() {
        byte[] bytes = new byte[100_000];
        random.nextBytes(bytes);
        for (int cut : new int[] {0, 1, 7, 256, 65_537, 99_999, 100_000}) {
            assertThat(Crc.joined(crc(bytes, 0, cut), crc(bytes, cut, bytes.length), bytes.length - cut))
                    .isEqualTo(crc(bytes, 0, bytes.length));
        }
    }

    private static void write(Iterator<ByteBuffer> pieces, ByteArrayOutputStream into) {
        pieces.forEachRemaining(
                piece -> into.write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining()));
    }

    private static byte[] written(CompositeBuffer frame) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(new CompositeBufferWriter().pieces(frame, () -> null), bytes);
        return bytes.toByteArray();
    }

    private byte[] written(Message message) {
        return written(codec.encode(2, 0, message));
    }

    private static CompositeBuffer read(byte[] written, int most) throws IOException {
        return Optional.ofNullable(new CompositeBufferReader(most).read(ByteBuffer.wrap(written)))
                .orElseThrow(EOFException::new);
    }

    private Message read(byte[] written) throws IOException, DecodeException {
        return codec.decode(0, read(written, MOST)).message();
    }

    @Test
    void aLongPartArrivesInPiecesOfAnySize() throws IOException {
        byte[] part = new byte[(8 << 20) + 5];
        random.nextBytes(part);
        ByteBuffer bytes = ByteBuffer.wrap(written(CompositeBuffer.of(List.of(new byte[3], part))))
                .limit(0);
        CompositeBufferReader reader = new CompositeBufferReader(2 * part.length);
        CompositeBuffer frame = null;
        for (int size = 1; frame == null; size++) {
            frame = reader.read(bytes.limit(Math.min(bytes.capacity(), bytes.limit() + size)));
        }

        assertThat(Arrays.equals(frame.toBytes(3, frame.length()), part)).isTrue();
    }

    @Test
    void framesComeAsTheyWentAndNoChangedByteDoes() throws Exception {
        byte[] payload = new byte[200_000];
        random.nextBytes(payload);
        double[] state = random.doubles(50_000).toArray();
        List<CatchUp> offers = List.of(
                new CatchUp.Replay(6, List.of(new Increment(6, payload), new Increment(7, new byte[] {3}))),
                new CatchUp.Snapshot(8, state, null));
        Message message = new Message.Downlink(3, 1, 8, 2, 7, offers, -17);
        byte[] written = written(message);
        assertThat(read(written)).has(contentsOf(message));
        for (int at : new int[] {6, 1000, 200_050, 400_000, written.length - 5}) {
            byte[] changed = written.clone();
            changed[at] ^= 4;
            assertThatThrownBy(() -> read(changed)).as("byte " + at).isInstanceOf(DecodeException.class);
        }
        Message small = new Message.Join(5);
        assertThat(read(written(small))).has(contentsOf(small));
    }

    @Test
    void bytesDoNotDependOnTheWay() throws Exception {
        Message message = new Message.EvaluationRequest(4, new float[70_000]);
        CompositeBuffer written = codec.encode(2, 0, message);
        written(written);
        assertThat(written.toBytes()).isEqualTo(codec.encode(2, 0, message).toBytes());
        assertThatThrownBy(() -> read(written(message), 1000)).hasMessage("a frame of more than 1000 bytes");
    }

    /** Three workers of one process get the same increment and state, the last of them a payload more. */
    @Test
    void whatTheNextFrameHasTooGoesOnce() throws Exception {
        byte[] payload = new byte[100_000];
        random.nextBytes(payload);
        double[] state = random.doubles(5_000).toArray();
        CatchUp replay = new CatchUp.Replay(6, List.of(new Increment(6, payload)));
        CatchUp snapshot = new CatchUp.Snapshot(7, state, null);
        CatchUp own = new CatchUp.Replay(6, List.of(new Increment(6, payload.clone())));
        List<Message> messages = List.of(
                new Message.Downlink(3, 1, 7, 0, 6, List.of(replay, snapshot), 1),
                new Message.Downlink(3, 4, 7, 0, 5, List.of(replay, snapshot), 1),
                new Message.Downlink(3, 2, 7, 0, 6, List.of(own, replay), 1),
                new Message.Join(5),
                new Message.Downlink(3, 1, 7, 0, 6, List.of(replay), 1));
        List<CompositeBuffer> frames =
                messages.stream().map(message -> codec.encode(2, 0, message)).toList();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CompositeBufferWriter writer = new CompositeBufferWriter();
        for (int k = 0; k < frames.size(); k++) {
            CompositeBuffer next = k + 1 == frames.size() ? null : frames.get(k + 1);
            write(writer.pieces(frames.get(k), () -> next), bytes);
        }

        assertThat(frames).extracting(CompositeBuffer::spared).containsExactly(0, 140_000, 100_000, 0, 0);
        assertThat(bytes.size())
                .isBetween(
                        340_000,
                        341_000); // three times the payload, once where it is another array, and the state once
        CompositeBufferReader reader = new CompositeBufferReader(MOST);
        ByteBuffer in = ByteBuffer.wrap(bytes.toByteArray());
        for (int k = 0; k < frames.size(); k++) {
            CompositeBuffer frame = reader.read(in);
            assertThat(frame.spared()).isEqualTo(frames.get(k).spared());
            assertThat(codec.decode(0, frame).message()).has(contentsOf(messages.get(k)));
        }
        assertThatThrownBy(() -> read(new byte[] {-1, -1, -1, -2}, MOST)).hasMessage("a part that did not come before");
    }
}
