package laconic.network.link;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import laconic.network.connection.Connection;

/** A signal's bytes are its kind, and then its numbers with eight bytes each. */
final class SignalCodec {

    /** The order is the format. */
    private enum Kind {
        START,
        ACKNOWLEDGEMENT,
        GOODBYE,
        PING,
        PONG,
        FILLER_RECEIPT
    }

    private SignalCodec() {}

    static void write(Signal signal, DataOutputStream out) throws IOException {
        switch (signal) {
            case Signal.Start start -> write(out, Kind.START, start.next(), start.ends());
            case Signal.Acknowledgement counts ->
                write(out, Kind.ACKNOWLEDGEMENT, counts.messages(), counts.chunks(), counts.room());
            case Signal.FillerReceipt receipt ->
                write(out, Kind.FILLER_RECEIPT, receipt.length(), receipt.sentNanos(), receipt.queuedNanos());
            case Signal.Goodbye _ -> write(out, Kind.GOODBYE);
            case Signal.Ping _ -> write(out, Kind.PING);
            case Signal.Pong _ -> write(out, Kind.PONG);
        }
    }

    private static void write(DataOutputStream out, Kind kind, long... numbers) throws IOException {
        out.write(kind.ordinal());
        for (long number : numbers) {
            out.writeLong(number);
        }
    }

    static Signal read(DataInputStream in) throws IOException {
        return switch (Connection.readKind(in, Kind.values())) {
            case START -> new Signal.Start(in.readLong(), in.readLong());
            case ACKNOWLEDGEMENT -> new Signal.Acknowledgement(in.readLong(), in.readLong(), in.readLong());
            case GOODBYE -> new Signal.Goodbye();
            case PING -> new Signal.Ping();
            case PONG -> new Signal.Pong();
            case FILLER_RECEIPT -> new Signal.FillerReceipt(in.readLong(), in.readLong(), in.readLong());
        };
    }
}
