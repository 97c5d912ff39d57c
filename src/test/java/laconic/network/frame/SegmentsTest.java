package laconic.network.frame;

import static laconic.Contents.contentsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import laconic.compress.coding.DecodeException;
import laconic.node.Message;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a message split over several frames arrives whole or not at all. */
class SegmentsTest {

    private final FrameCodec codec = new FrameCodec(7, 2, node -> 100 + node);

    private static Message downlink(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<CatchUp> offers = new ArrayList<>();
        for (int range = 0; range < 4; range++) {
            byte[] bytes = new byte[random.nextInt(70_000)];
            random.nextBytes(bytes);
            offers.add(new CatchUp.Replay(3, List.of(new Increment(4, bytes))));
            offers.add(new CatchUp.Snapshot(
                    4, random.doubles(random.nextInt(9_000)).toArray(), null));
        }
        return new Message.Downlink(0, 1, 4, 0, 3, offers, seed);
    }

    private List<Message> received(List<CompositeBuffer> frames, long room) throws DecodeException {
        Segments segments = new Segments(room);
        List<Message> messages = new ArrayList<>();
        for (CompositeBuffer frame : frames) {
            FrameCodec.Envelope envelope = codec.decode(0, CompositeBuffer.of(frame.toBytes()), segments);
            if (envelope != null) {
                messages.add(envelope.message());
            }
        }
        return messages;
    }

    @ParameterizedTest
    @ValueSource(ints = {101, 4_099, 50_000})
    void noFrameIsLongerThanAllowed(int limit) throws DecodeException {
        for (int seed = 0; seed < 5; seed++) {
            List<CompositeBuffer> frames = codec.frames(2, 0, downlink(seed), limit);

            assertThat(frames).hasSizeGreaterThan(1).allMatch(frame -> frame.length() <= limit);
            assertThat(received(frames, Long.MAX_VALUE)).has(contentsOf(List.of(downlink(seed))));
        }
    }

    @Test
    void aMessageThatFitsIsTheFrameThatEarlierReleasesRead() {
        assertThat(codec.frames(2, 0, downlink(1), 1 << 20))
                .singleElement()
                .satisfies(frame -> assertThat(frame.toBytes())
                        .isEqualTo(codec.encode(2, 0, downlink(1)).toBytes()));
    }

    @Test
    void aLostSegmentLosesOnlyItsMessage() throws DecodeException {
        List<CompositeBuffer> first = codec.frames(2, 0, downlink(1), 50_000);
        for (int lost = 0; lost < first.size(); lost++) {
            List<CompositeBuffer> frames = new ArrayList<>(first);
            frames.remove(lost);
            frames.addAll(codec.frames(2, 0, downlink(2), 50_000));

            assertThat(received(frames, Long.MAX_VALUE)).has(contentsOf(List.of(downlink(2))));
        }
    }

    @Test
    void theReceiverRefusesWhatItHasNoRoomFor() {
        assertThatThrownBy(() -> received(codec.frames(2, 0, downlink(1), 50_000), 60_000))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("more than 60000 bytes");
    }
}
