package laconic.actor.wire;

import io.netty.buffer.ByteBuf;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.CompositeBufferReader;
import laconic.network.frame.CompositeBufferWriter;
import laconic.network.socket.TcpConnection;

/**
 * The byte format of a direct connection. Each frame has its receiver's index, a flag, the receiver's name if the flag is set, and its parts.
 * An actor's name is longer than many frames, so both ends cache it under that index.
 */
final class DirectStream {

    private static final int NAMES = 256;

    private DirectStream() {}

    static final class Writer {
        private final CompositeBufferWriter frames = new CompositeBufferWriter();
        private final String[] names = new String[NAMES];

        /** What comes before a frame's {@link #pieces}. */
        ByteBuffer header(String to) {
            int index = Math.floorMod(to.hashCode(), NAMES);
            boolean named = !to.equals(names[index]);
            names[index] = to;
            return ByteBuffer.wrap(TcpConnection.bytesOf(out -> {
                out.write(index);
                out.writeBoolean(named);
                if (named) {
                    out.writeUTF(to);
                }
            }));
        }

        /** @param next gives the frame after this one, or null; parts that both have are sent once */
        Iterator<ByteBuffer> pieces(CompositeBuffer frame, Supplier<CompositeBuffer> next) {
            return frames.pieces(frame, next);
        }
    }

    record Arrived(Consumer<TransportMessage> receiver, CompositeBuffer frame) {}

    static final class Reader {
        private final CompositeBufferReader frames = new CompositeBufferReader(FrameSender.FRAME_BYTES_MAX);
        private final Function<String, Consumer<TransportMessage>> actors;
        private final Map<Integer, Consumer<TransportMessage>> receivers = new HashMap<>();

        /** Of the frame that is arriving; empty between two frames. */
        private Optional<Consumer<TransportMessage>> receiver = Optional.empty();

        /** @param actors finds a receiver by its name */
        Reader(Function<String, Consumer<TransportMessage>> actors) {
            this.actors = actors;
        }

        /** Consumes bytes up to the end of the next frame, and returns that frame. Returns null if the bytes end earlier. */
        Arrived read(ByteBuf in) throws IOException {
            if (receiver.isEmpty()) {
                receiver = TcpConnection.parse(in, this::readHeader);
            }
            if (receiver.isEmpty()) {
                return null;
            }
            ByteBuffer bytes = in.nioBuffer();
            CompositeBuffer frame = frames.read(bytes);
            in.readerIndex(in.writerIndex() - bytes.remaining());
            if (frame == null) {
                return null;
            }
            Arrived arrived = new Arrived(receiver.get(), frame);
            receiver = Optional.empty();
            return arrived;
        }

        private Consumer<TransportMessage> readHeader(DataInputStream in) throws IOException {
            int index = in.readUnsignedByte();
            if (in.readBoolean()) {
                receivers.put(index, actors.apply(in.readUTF()));
            }
            if (!receivers.containsKey(index)) {
                throw new IOException("a frame for the unnamed receiver " + index);
            }
            return receivers.get(index);
        }
    }
}
