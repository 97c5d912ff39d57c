package laconic.network.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import laconic.node.Message;
import org.junit.jupiter.api.Test;

/** Tests frames between the workers of three members. Worker 5 has lost its member. */
class PairKeysTest {

    private static final int HUB = 6;
    private static final List<List<Integer>> BLOCKS = List.of(List.of(0, 1), List.of(2, 3), List.of(4));
    private static final Message JOIN = new Message.Join(-9);

    private final NodeKeys keys = new NodeKeys(new byte[32]);

    private FrameCodec member(int number) {
        List<Integer> own = BLOCKS.get(number);
        FrameCodec codec = new FrameCodec(7, HUB, node -> own.contains(node) ? keys.applyAsLong(node) : 0);
        codec.setPairKeys(keys.pairs(own, BLOCKS, HUB));
        return codec;
    }

    @Test
    void workersOfTwoMembersUnderstandEachOther() throws Exception {
        assertThat(member(1).decode(2, member(0).encode(1, 2, JOIN))).isEqualTo(new FrameCodec.Envelope(1, JOIN, null));
        assertThat(member(0).decode(1, member(1).encode(3, 1, JOIN))).isEqualTo(new FrameCodec.Envelope(3, JOIN, null));
    }

    @Test
    void noKeyOfAThirdMemberSealsAFrameInAnotherNodesName() {
        FrameCodec receiver = member(1);
        for (int name : new int[] {0, 1, 3, 5, HUB}) {
            for (FrameCodec third : List.of(member(2), new FrameCodec(7, HUB))) {
                for (int key = 0; key <= HUB; key++) {
                    CompositeBuffer frame = third.encode(name, key, JOIN);
                    assertThatThrownBy(() -> receiver.decode(2, frame)).hasMessageContaining("wrong checksum");
                }
            }
        }
    }
}
