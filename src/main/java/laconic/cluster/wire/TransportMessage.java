package laconic.cluster.wire;

import laconic.cluster.protocol.Commands;
import laconic.frame.CompositeBuffer;

/** What crosses the network on the data path, by {@link TransportSerializer} or a {@link DirectConnection}. */
public sealed interface TransportMessage extends Commands.Node, Commands.Run, Commands.Submit {

    /** Bytes of the serialized form. */
    int size();

    /** A whole frame of {@link laconic.frame.FrameCodec}. */
    record Frame(byte[] bytes) implements TransportMessage {

        @Override
        public int size() {
            return bytes.length;
        }

        @Override
        public String toString() {
            return "Frame[" + bytes.length + " bytes]";
        }
    }

    /**
     * A part of a frame.
     *
     * @param from the sending node
     * @param number of the piece on its lane, from 0
     * @param first whether a frame begins with it
     * @param last whether a frame ends with it
     */
    record Piece(int from, long number, boolean first, boolean last, byte[] bytes) implements TransportMessage {

        private static final int FLAGS = 1;

        @Override
        public int size() {
            return varintBytes(from) + varintBytes(number) + FLAGS + bytes.length;
        }

        @Override
        public String toString() {
            return "Piece[" + number + " from " + from + ", " + bytes.length + " bytes]";
        }
    }

    /**
     * A frame that comes in one piece over a connection of its own, and not by way of Akka.
     *
     * @param from the sending node
     * @param number of the piece on its lane
     */
    record Whole(int from, long number, CompositeBuffer frame) implements TransportMessage {

        @Override
        public int size() {
            return varintBytes(from) + varintBytes(number) + frame.length() - frame.spared();
        }

        @Override
        public String toString() {
            return "Whole[" + number + " from " + from + ", " + frame.length() + " bytes]";
        }
    }

    /**
     * The receiver's answer to pieces: the lane may go on.
     *
     * @param from the node that received them
     * @param received the number of the newest piece plus one
     * @param port where the receiver's member takes large frames, 0 for nowhere; {@link DirectPort}
     * @param key that it asks for there
     */
    record Credit(int from, long received, int port, long key) implements TransportMessage {

        public Credit(int from, long received) {
            this(from, received, 0, 0);
        }

        @Override
        public int size() {
            return varintBytes(from) + varintBytes(received) + (port == 0 ? 0 : varintBytes(port) + varintBytes(key));
        }

        @Override
        public String toString() {
            return "Credit[" + received + " from " + from + "]";
        }
    }

    private static int varintBytes(long value) {
        return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
    }
}
