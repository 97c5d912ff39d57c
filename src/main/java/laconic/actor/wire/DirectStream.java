package laconic.actor.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.CompositeBufferReader;
import laconic.network.frame.CompositeBufferWriter;
import laconic.network.link.WaitingFrames;

/**
 * The byte format of a direct connection. Each frame has its receiver's index, a flag, the receiver's name if the flag is set, and its parts.
 * An actor's name is longer than many frames, so both ends cache it under that index.
 */
final class DirectStream {

    private static final int NAMES = 256;

    /** Smaller frames wait for their receiver without a limit, because counting them would slow down short rounds. */
    private static final int LARGE = 1 << 17;

    private DirectStream() {}

    static final class Writer {

        private final DataOutputStream out;
        private final CompositeBufferWriter frames;
        private final String[] names = new String[NAMES];

        Writer(DataOutputStream out) {
            this.out = out;
            frames = new CompositeBufferWriter(out);
        }

        /** @param next gives the frame after this one, or null; parts that both have are sent once */
        void write(String to, CompositeBuffer frame, Supplier<CompositeBuffer> next) throws IOException {
            int index = Math.floorMod(to.hashCode(), NAMES);
            boolean named = !to.equals(names[index]);
            names[index] = to;
            out.write(index);
            out.writeBoolean(named);
            if (named) {
                out.writeUTF(to);
            }
            frames.write(frame, next);
        }
    }

    static final class Reader {

        private final DataInputStream in;
        private final CompositeBufferReader frames;
        private final Function<String, Consumer<TransportMessage>> actors;
        private final Map<Integer, Consumer<TransportMessage>> receivers = new HashMap<>();
        private final WaitingFrames waiting = new WaitingFrames();

        /** @param actors finds a receiver by its name */
        Reader(DataInputStream in, Function<String, Consumer<TransportMessage>> actors) {
            this.in = in;
            this.actors = actors;
            frames = new CompositeBufferReader(in, FrameSender.FRAME_BYTES_MAX);
        }

        /**
         * Reads the next frame, and passes it to its receiver. A large frame waits until the receivers have taken enough earlier ones.
         *
         * @param heartbeats gets a heartbeat for each second of that wait, so that the sender keeps the connection
         */
        void deliver(OutputStream heartbeats) throws IOException, InterruptedException {
            int index = in.readUnsignedByte();
            if (in.readBoolean()) {
                receivers.put(index, actors.apply(in.readUTF()));
            }
            Consumer<TransportMessage> receiver = receivers.get(index);
            if (receiver == null) {
                throw new IOException("a frame for the unnamed receiver " + index);
            }
            CompositeBuffer frame = frames.read();
            Runnable taken = frame.length() < LARGE ? () -> {} : waiting.admit(frame, 0);
            while (taken == null) {
                heartbeats.write(DirectPort.HEARTBEAT);
                taken = waiting.admit(frame, LivenessDetector.HEARTBEAT_NANOS);
            }
            receiver.accept(new TransportMessage.Direct(frame, null, taken));
        }
    }
}
