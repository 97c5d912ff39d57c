package laconic.network.link;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import laconic.network.connection.Connection;

/** A signal's bytes are its kind, and then its numbers with eight bytes each. One byte counts the arrivals of an acknowledgement. */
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
            case Signal.Acknowledgement counts -> {
                write(out, Kind.ACKNOWLEDGEMENT, counts.messages(), counts.chunks(), counts.room());
                writeTiming(counts.timing(), out);
            }
            case Signal.FillerReceipt receipt ->
                write(out, Kind.FILLER_RECEIPT, receipt.length(), receipt.queuedNanos());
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

    /** Differences are small numbers, which deflate well. */
    private static void writeTiming(Signal.Timing timing, DataOutputStream out) throws IOException {
        out.writeLong(timing.millis());
        out.write(timing.arrivals().size());
        Arrivals.Arrival last = new Arrivals.Arrival(0, timing.millis(), 0);
        for (Arrivals.Arrival each : timing.arrivals()) {
            out.writeLong(each.bytes() - last.bytes());
            out.writeLong(each.millis() - last.millis());
            out.writeLong(each.late() - last.late());
            last = each;
        }
    }

    private static Signal.Timing readTiming(DataInputStream in) throws IOException {
        long millis = in.readLong();
        List<Arrivals.Arrival> arrivals = new ArrayList<>();
        Arrivals.Arrival last = new Arrivals.Arrival(0, millis, 0);
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            last = new Arrivals.Arrival(
                    last.bytes() + in.readLong(), last.millis() + in.readLong(), last.late() + in.readLong());
            arrivals.add(last);
        }
        return new Signal.Timing(millis, arrivals);
    }

    static Signal read(DataInputStream in) throws IOException {
        return switch (Connection.readKind(in, Kind.values())) {
            case START -> new Signal.Start(in.readLong(), in.readLong());
            case ACKNOWLEDGEMENT ->
                new Signal.Acknowledgement(in.readLong(), in.readLong(), in.readLong(), readTiming(in));
            case GOODBYE -> new Signal.Goodbye();
            case PING -> new Signal.Ping();
            case PONG -> new Signal.Pong();
            case FILLER_RECEIPT -> new Signal.FillerReceipt(in.readLong(), in.readLong());
        };
    }
}
