package laconic.cluster.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The bytes of a connection for small frames and credits. A message is a slot, flags, the receiver's name if the slot does not have it
 * yet, a length, and what {@link TransportSerializer} writes. So an actor's name, which is longer than many frames, mostly goes once.
 */
final class SmallMessages {

    private static final int SLOTS = 256;
    private static final int NAMED = 1;
    private static final int CREDIT = 2;
    private static final TransportSerializer SERIALIZER = new TransportSerializer(null);

    private SmallMessages() {}

    /** The sending end. */
    static final class Writer {

        private final DataOutputStream out;
        private final String[] names = new String[SLOTS];

        Writer(DataOutputStream out) {
            this.out = out;
        }

        /** @param message a {@link TransportMessage.Frame} or a {@link TransportMessage.Credit} */
        void write(String to, TransportMessage message) throws IOException {
            int slot = Math.floorMod(to.hashCode(), SLOTS);
            boolean named = !to.equals(names[slot]);
            names[slot] = to;
            out.write(slot);
            out.write((named ? NAMED : 0) | (message instanceof TransportMessage.Credit ? CREDIT : 0));
            if (named) {
                out.writeUTF(to);
            }
            byte[] bytes =
                    message instanceof TransportMessage.Frame frame ? frame.bytes() : SERIALIZER.toBinary(message);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    /** The receiving end. */
    static final class Reader {

        private final DataInputStream in;
        private final Function<String, Consumer<TransportMessage>> actors;
        private final Map<Integer, Consumer<TransportMessage>> receivers = new HashMap<>();

        /** @param actors finds a receiver by its name */
        Reader(DataInputStream in, Function<String, Consumer<TransportMessage>> actors) {
            this.in = in;
            this.actors = actors;
        }

        /** Hands the next message to its receiver. */
        void deliver() throws IOException {
            int slot = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            if ((flags & NAMED) != 0) {
                receivers.put(slot, actors.apply(in.readUTF()));
            }
            Consumer<TransportMessage> receiver = receivers.get(slot);
            int length = in.readInt();
            if (receiver == null || length < 0 || length > FrameSender.PIECE_BYTES) {
                throw new IOException("a small message of " + length + " bytes for slot " + slot);
            }
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            receiver.accept(
                    (flags & CREDIT) == 0
                            ? new TransportMessage.Frame(bytes)
                            : TransportSerializer.credit(ByteBuffer.wrap(bytes)));
        }
    }
}
