package laconic.network.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One direction of a link in virtual time: a sender, a line with a shaper, and a receiver with a clock of its own. Rates are bits a second. */
final class VirtualLine {

    private static final int CHUNK = 16_000;
    private static final int NOTE = 60;

    /** The receiver's clock is hours off, and gains 100 parts in a million. */
    private static final double OFFSET = 9e6;

    private static final double GAIN = 1.0001;

    final RateEstimate estimate = new RateEstimate();

    double rate;
    double delayMillis = 10;
    /** The bytes that an idle line passes at once. */
    double bucket;

    double encoding = Double.POSITIVE_INFINITY;
    double encrypting = Double.POSITIVE_INFINITY;
    /** The receiver's event loop is late while it decrypts. */
    double decrypting = Double.POSITIVE_INFINITY;

    double millis;

    private final Arrivals arrivals = new Arrivals();
    private final Deliveries deliveries = new Deliveries(moment -> 0, estimate::onSample);
    private double lineFree = Double.NEGATIVE_INFINITY;
    private double read;
    private double late;

    VirtualLine(double rate) {
        this.rate = rate;
        send(NOTE);
    }

    double roundTrip() {
        return deliveries.roundTrip();
    }

    /** Rounds with a message, its acknowledgement, a pause with a note in its middle. */
    VirtualLine rounds(double seconds, int bytes, double pauseMillis) {
        for (double end = millis + 1e3 * seconds; millis < end; ) {
            send(bytes);
            millis += pauseMillis / 2;
            send(NOTE);
            millis += pauseMillis / 2;
        }
        return this;
    }

    /** The line carries nothing for this time. */
    void stall(double stallMillis) {
        lineFree = millis + stallMillis;
    }

    private void send(int bytes) {
        List<Map.Entry<Double, Signal.Timing>> acknowledgements = new ArrayList<>();
        for (int left = bytes; left > 0; left -= CHUNK) {
            int piece = Math.min(CHUNK, left);
            millis += time(piece, encoding);
            Deliveries.Write write = deliveries.onWrite(piece, (long) millis);
            millis += time(piece, encrypting);
            write.onEncrypted((long) millis);
            lineFree = Math.max(lineFree, millis - time(bucket, rate)) + time(piece, rate);
            read = Math.max(read, Math.max(millis, lineFree) + delayMillis) + time(piece, decrypting);
            late += time(piece, decrypting);
            arrivals.add(piece, atReceiver(read), (long) late);
            if (left <= CHUNK || left / CHUNK % Chunk.ACKNOWLEDGED == 0) {
                acknowledgements.add(
                        Map.entry(read + delayMillis, new Signal.Timing(atReceiver(read), arrivals.take())));
            }
        }
        for (Map.Entry<Double, Signal.Timing> each : acknowledgements) {
            millis = each.getKey();
            deliveries.onAcknowledgement(
                    each.getValue().millis(), each.getValue().arrivals(), (long) millis);
        }
    }

    private static long atReceiver(double moment) {
        return (long) (OFFSET + GAIN * moment);
    }

    private static double time(double bytes, double bitsPerSecond) {
        return 8e3 * bytes / bitsPerSecond;
    }
}
