package laconic.network.link;

import java.nio.ByteBuffer;
import laconic.network.connection.Connection;

/** A signal travels as a packet. The length of its content tells its kind, because an earlier release ignores that content. */
final class SignalCodec {

    private static final int HEARTBEAT = 0;
    private static final int OFFER = 1;
    private static final int PING = 2;
    private static final int PONG = 3;
    private static final int LOOPBACK = 2 * Integer.BYTES;
    private static final int FILLER_RECEIPT = Integer.BYTES + 2 * Long.BYTES;

    private SignalCodec() {}

    static byte[] encode(Signal signal) {
        if (signal instanceof Signal.Offer) {
            return ByteBuffer.allocate(OFFER).put((byte) 1).array();
        }
        if (signal instanceof Signal.Ping) {
            return new byte[PING];
        }
        if (signal instanceof Signal.Pong) {
            return new byte[PONG];
        }
        if (signal instanceof Signal.Loopback loopback) {
            return ByteBuffer.allocate(LOOPBACK)
                    .putInt(loopback.ports().lower())
                    .putInt(loopback.ports().higher())
                    .array();
        }
        if (signal instanceof Signal.FillerReceipt receipt) {
            return ByteBuffer.allocate(FILLER_RECEIPT)
                    .putInt(receipt.length())
                    .putLong(receipt.sentNanos())
                    .putLong(receipt.queuedNanos())
                    .array();
        }
        return new byte[HEARTBEAT];
    }

    /** A signal of a later release counts as a heartbeat. */
    static Signal decode(byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        return switch (content.length) {
            case OFFER -> new Signal.Offer();
            case PING -> new Signal.Ping();
            case PONG -> new Signal.Pong();
            case LOOPBACK -> new Signal.Loopback(new Connection.Ports(in.getInt(), in.getInt()));
            case FILLER_RECEIPT -> new Signal.FillerReceipt(in.getInt(), in.getLong(), in.getLong());
            default -> new Signal.Heartbeat();
        };
    }
}
