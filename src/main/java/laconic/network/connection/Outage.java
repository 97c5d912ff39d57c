package laconic.network.connection;

import java.util.concurrent.TimeUnit;

/** An injected outage of an endpoint's network. As with TCP, packets wait for the end of a short outage, and a long outage breaks the links. */
public final class Outage {

    private volatile long end = System.nanoTime();

    /** Begins an outage, or prolongs the present one. */
    public synchronized void begin(long nanos) {
        end = System.nanoTime() + Math.max(nanos, nanosLeft());
    }

    private long nanosLeft() {
        return end - System.nanoTime();
    }

    public boolean isOn() {
        return nanosLeft() > 0;
    }

    /** Waits for at most that time. Returns whether the network works. */
    public boolean endsWithin(long millis) throws InterruptedException {
        long limit = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (isOn() && limit - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.sleep(Math.min(nanosLeft(), limit - System.nanoTime()));
        }
        return !isOn();
    }
}
