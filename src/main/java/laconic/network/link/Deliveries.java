package laconic.network.link;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import laconic.network.link.Arrivals.Arrival;

/**
 * Makes {@link RateSample}s from the moments at which one end of a link has written its bytes, and those at which the other end has read them. It
 * has no thread and no clock. All times are milliseconds.
 *
 * <p>The quickest transit so far holds the link's delay and the difference of the two clocks. Without it, an arrival is the moment at which the
 * bytes have passed the narrowest part of the path. A <b>burst</b> is traffic without a pause. Its whole time gives the least rate. Only the time
 * during which encrypted bytes were under way, and neither end was late, gives the highest rate. So a sender without data, or a busy
 * processor at either end, widens the bounds and does not move them down.
 */
final class Deliveries {

    /** Bytes that were given to a connection together. */
    static final class Write {
        private final long end;
        private final long millis;
        private volatile long encrypted = Long.MAX_VALUE;

        private Write(long end, long millis) {
            this.end = end;
            this.millis = millis;
        }

        /** On any thread. From now on the bytes need no more of the sender's processor. */
        void onEncrypted(long now) {
            encrypted = now;
        }
    }

    /** The least of some differences between the two ends' clocks. */
    private static final class Quickest {

        /** Two clocks drift apart by less than this share of the time. */
        private static final double DRIFT = 2e-4;

        private double millis = Double.POSITIVE_INFINITY;
        private long updated;

        void add(long transit, long now) {
            millis = Math.min(transit, millis + DRIFT * (now - updated));
            updated = now;
        }
    }

    /** A shorter pause belongs to its burst. A burst counts as so much longer, because a shaper saves up some of an idle link's rate. */
    private static final double PAUSE_MILLIS = 20;

    /** For so long, and for a round trip in which TCP gathers speed, a burst's bytes do not count as waiting. */
    private static final double JITTER_MILLIS = 10;

    /** So few bytes with none behind them end a burst. Else frequent notes would join all bursts into one. */
    private static final int NOTE_BYTES = 300;

    private final LongUnaryOperator ownLateness;
    private final Consumer<RateSample> samples;
    private final Deque<Write> underWay = new ArrayDeque<>();
    private final Quickest out = new Quickest();
    private final Quickest back = new Quickest();
    private long written;
    private Arrival last = new Arrival(0, Long.MIN_VALUE, 0);

    private boolean isInBurst;
    private long burstBegan;
    private long burstBytes;

    /** Of the burst's previous sample. */
    private double previousRate;

    private long sampleBytes;
    private long sampleBegan;
    private double sampleMillis;
    private double queuedMillis;

    /** @param ownLateness gives this end's late milliseconds before a moment */
    Deliveries(LongUnaryOperator ownLateness, Consumer<RateSample> samples) {
        this.ownLateness = ownLateness;
        this.samples = samples;
    }

    Write onWrite(int bytes, long now) {
        written += bytes;
        underWay.add(new Write(written, now));
        return underWay.getLast();
    }

    /** The milliseconds of the shortest round trip; infinite if unknown. */
    double roundTrip() {
        return Math.max(1, out.millis + back.millis);
    }

    /** @param sent when the other end has written this acknowledgement, by its clock */
    void onAcknowledgement(long sent, List<Arrival> arrivals, long now) {
        back.add(now - sent, now);
        for (Arrival each : arrivals) {
            if (each.bytes() > last.bytes() && each.bytes() <= written) {
                endBurstIfIdle(now);
                onArrival(each, now);
            }
        }
        endBurstIfIdle(now);
    }

    private double passed(Arrival arrival) {
        return arrival.millis() - out.millis;
    }

    private void endBurstIfIdle(long now) {
        if ((underWay.isEmpty() ? now : underWay.peek().millis) - passed(last) > PAUSE_MILLIS) {
            endBurst();
        }
    }

    private void onArrival(Arrival arrival, long now) {
        Write oldest = underWay.peek();
        while (underWay.peek().end < arrival.bytes()) {
            underWay.remove();
        }
        Write newest = underWay.peek().end == arrival.bytes() ? underWay.remove() : underWay.peek();
        out.add(arrival.millis() - newest.millis, now);
        long bytes = arrival.bytes() - last.bytes();
        double end = passed(arrival);
        boolean isNote = bytes < NOTE_BYTES && (underWay.isEmpty() || underWay.peek().millis >= end);
        if (isNote) {
            endBurst();
        }
        double begin = isInBurst ? passed(last) : oldest.millis - PAUSE_MILLIS;
        if (!isInBurst) {
            isInBurst = true;
            burstBegan = oldest.millis;
            burstBytes = 0;
            previousRate = Double.POSITIVE_INFINITY;
        }
        sampleBegan = sampleBytes == 0 ? oldest.millis : sampleBegan;
        sampleBytes += bytes;
        burstBytes += bytes;
        sampleMillis += end - begin;
        queuedMillis += queued(arrival, newest);
        last = arrival;
        if (isNote) {
            endBurst();
        } else if (sampleMillis >= RateSample.LONG_MILLIS) {
            endSample();
        }
    }

    /** The time since the last arrival during which these bytes have surely waited for the link. */
    private double queued(Arrival arrival, Write newest) {
        double end = passed(arrival);
        double begin = Math.max(Math.max(passed(last), newest.encrypted), burstBegan + JITTER_MILLIS + roundTrip());
        if (begin >= end) {
            return 0;
        }
        long lateHere = ownLateness.applyAsLong((long) end) - ownLateness.applyAsLong((long) begin);
        return Math.max(0, end - begin - Math.max(lateHere, arrival.late() - last.late()));
    }

    private void endBurst() {
        endSample();
        isInBurst = false;
    }

    /**
     * Bytes may count in a later sample than their time: after a stall, or within an unfinished TLS record. So only two samples in a row prove a
     * rate, or the whole burst so far.
     */
    private void endSample() {
        if (sampleBytes == 0) {
            return;
        }
        double bits = (double) Byte.SIZE * sampleBytes;
        double rate = 1e3 * bits / Math.max(1, sampleMillis);
        double ofBurst = 1e3 * Byte.SIZE * burstBytes / Math.max(1, passed(last) - burstBegan + PAUSE_MILLIS);
        samples.accept(new RateSample(
                sampleBytes,
                sampleBegan,
                sampleMillis,
                Math.max(ofBurst, Math.min(rate, previousRate)),
                1e3 * bits / queuedMillis,
                2 * queuedMillis > sampleMillis));
        previousRate = rate;
        sampleBytes = 0;
        sampleMillis = 0;
        queuedMillis = 0;
    }
}
