package laconic.actor.wire;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.scaladsl.Framing;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates Akka's framing on an incoming connection, and closes the connection at the first malformed header.
 *
 * <p>A connection begins with {@code AKKA} and its stream number. Each frame begins with its length (little endian) and its header version.
 * Akka does not check the length: a value near 2³¹, or of −4 and less, makes it read the same frame forever. A length of a gigabyte makes
 * it buffer a gigabyte.
 */
final class FrameCheck extends GraphStage<FlowShape<ByteString, ByteString>> {

    private static final int MAGIC = 'A' | 'K' << 8 | 'K' << 16 | 'A' << 24;
    /** The first byte of a TLS handshake. */
    private static final int TLS = 0x16;

    private static final int TLS_MASK = 0xFF;
    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    static final int STREAMS = 3;
    private static final int VERSION = 0;
    /** The length of a frame without sender, recipient and payload. */
    private static final int FRAME_MIN = 28;

    private final Inlet<ByteString> in = Inlet.create("FrameCheck.in");
    private final Outlet<ByteString> out = Outlet.create("FrameCheck.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
    private final int frameMax;

    FrameCheck(int frameMax) {
        this.frameMax = frameMax;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes inherited) {
        return new Reading();
    }

    /** The parser's state for one connection. */
    private final class Reading extends GraphStageLogic {

        private boolean begun;
        private int head;
        private int headBytes;
        private int frameLeft;

        Reading() {
            super(shape);
            setHandlers(in, out, new AbstractInOutHandler() {
                @Override
                public void onPush() {
                    ByteString bytes = grab(in);
                    if (passes(bytes)) {
                        push(out, bytes);
                    } else {
                        if (!begun && (head & TLS_MASK) == TLS) {
                            LOG.warn("somebody speaks TLS to this member, which does not: it has no tls.directory");
                        }
                        failStage(new Framing.FramingException("no frame of a member"));
                    }
                }

                @Override
                public void onPull() {
                    pull(in);
                }
            });
        }

        private boolean passes(ByteString bytes) {
            int at = 0;
            while (at < bytes.length()) {
                if (frameLeft > 0) {
                    int skipped = Math.min(frameLeft, bytes.length() - at);
                    frameLeft -= skipped;
                    at += skipped;
                } else if (!acceptHeaderByte(bytes.apply(at++))) {
                    return false;
                }
            }
            return true;
        }

        /** Consumes one byte of a five-byte header: magic and stream number, or length and version. Returns false if it is invalid. */
        private boolean acceptHeaderByte(byte next) {
            if (headBytes < Integer.BYTES) {
                head |= (next & 0xFF) << Byte.SIZE * headBytes++;
                return headBytes < Integer.BYTES || (begun ? head >= FRAME_MIN && head <= frameMax : head == MAGIC);
            }
            boolean known = begun ? next == VERSION : next >= 1 && next <= STREAMS;
            frameLeft = begun ? head - 1 : 0;
            begun = true;
            head = 0;
            headBytes = 0;
            return known;
        }
    }
}
