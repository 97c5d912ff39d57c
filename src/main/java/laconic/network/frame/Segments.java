package laconic.network.frame;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import laconic.compress.coding.DecodeException;

/**
 * Splits a message that exceeds the frame size limit into several frames, and reassembles it at the receiver. If one segment is lost, the
 * whole message is lost.
 */
public final class Segments {

    /** The most bytes of a segment's frame besides its content. */
    private static final int OVERHEAD_BYTES = 32;

    /** The segments of one sender's message that have arrived so far. */
    private static final class Begun {
        private final long number;
        private final List<ByteBuffer> content = new ArrayList<>();
        private int segments;
        private long bytes;

        Begun(long number) {
            this.number = number;
        }
    }

    private final Map<Integer, Begun> begun = new HashMap<>();
    private final long messageBytesMax;

    /** @param messageBytesMax the longest message that this receiver has room for */
    public Segments(long messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /**
     * Cuts a message.
     *
     * @param number differs from that of the sender's message before
     * @param begin begins the frame of a segment
     */
    static List<FrameWriter> cut(FrameWriter message, long number, int frameBytesMax, Supplier<FrameWriter> begin) {
        int room = frameBytesMax - OVERHEAD_BYTES;
        long count = (message.length() + room - 1) / room;
        List<FrameWriter> frames = new ArrayList<>();
        int free = 0;
        for (CompositeBuffer.Part part : message.parts()) {
            for (int at = 0; at < part.length(); ) {
                if (free == 0) {
                    frames.add(begin.get().varint(number).varint(frames.size()).varint(count));
                    free = room;
                }
                int length = Math.min(free, part.length() - at);
                frames.getLast().part(length == part.length() ? part : new CompositeBuffer.Section(part, at, length));
                at += length;
                free -= length;
            }
        }
        return frames;
    }

    /** Takes a segment. Returns the message that it completes; else null. */
    FrameReader add(int from, FrameReader segment) throws DecodeException {
        long number = segment.varint();
        int index = segment.number();
        int count = segment.number();
        Begun earlier = begun.remove(from);
        Begun message = index == 0 ? new Begun(number) : earlier;
        if (message == null || message.number != number || message.segments++ != index) {
            return null;
        }
        for (ByteBuffer bytes : segment.rest()) {
            message.content.add(bytes);
            message.bytes += bytes.remaining();
        }
        if (message.bytes > messageBytesMax) {
            throw new DecodeException(
                    "a message of more than " + messageBytesMax + " bytes, which this JVM has no room for");
        }
        if (message.segments == count) {
            return new FrameReader(message.content);
        }
        begun.put(from, message);
        return null;
    }
}
