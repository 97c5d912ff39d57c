package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import laconic.network.Garbage;
import laconic.network.socket.Lifetime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ChunkReceiverTest {

    private final List<Packet> packets = new ArrayList<>();

    private ChunkReceiver receiver() {
        LinkBudget budget = new LinkBudget(() -> 1, () -> 1);
        return new ChunkReceiver(new Lifetime("a test"), budget, (packet, taken) -> packets.add(packet), () -> {});
    }

    private static Chunk read(byte[] bytes) throws IOException {
        return Chunk.read(Unpooled.wrappedBuffer(bytes).skipBytes(Math.min(bytes.length, Chunk.LENGTH_BYTES)));
    }

    @Test
    void aRepeatedChunkCountsOnceAndOneBeyondTheWindowIsRefused() throws IOException {
        ChunkReceiver receiver = receiver();
        for (long number : new long[] {1, 1, 0, 0, 1}) {
            receiver.onChunk(
                    new Chunk(number, read(LinkBytes.bulk("to " + number)).bytes()));
        }

        assertThat(packets).extracting(Packet::to).containsExactly("to 0", "to 1");
        assertThatThrownBy(() -> receiver.onChunk(new Chunk(2 + Chunk.WINDOW, ByteBuffer.allocate(1))))
                .hasMessage("a chunk is beyond the window");
    }

    @Test
    void damagedChunksTakeLittleMemory() throws Exception {
        Garbage.feed(LinkBytes.bulk("b"), bytes -> receiver().onChunk(read(bytes)));
    }
}
