package laconic.actor.wire;

import laconic.actor.protocol.Commands;
import laconic.network.frame.CompositeBuffer;

/** A message that carries frames between JVMs, through Akka or over a {@link DirectConnection}. */
public sealed interface TransportMessage extends Commands.Node, Commands.Run, Commands.Submit {

    /** Bytes of the serialized form. */
    int size();

    /** A small frame of {@link laconic.network.frame.FrameCodec} that Akka carries. */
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
     * @param number counts the pieces from this sender to this receiver, from 0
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
     * A frame that has arrived over a direct connection or an endpoint's link. Akka never serializes it.
     *
     * @param endpoint the sending endpoint; null for a direct connection
     * @param taken the receiver runs this when it has the frame, which makes room for further frames
     */
    record Direct(CompositeBuffer frame, String endpoint, Runnable taken) implements TransportMessage {

        @Override
        public int size() {
            return frame.length() - frame.spared();
        }

        @Override
        public String toString() {
            return "Direct[" + frame.length() + " bytes]";
        }
    }

    /**
     * Acknowledges pieces, and offers the receiver's {@link DirectPort}.
     *
     * @param from the receiving node
     * @param received the number of the newest piece plus one
     * @param port 0 for none
     * @param key the secret that the port requires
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
