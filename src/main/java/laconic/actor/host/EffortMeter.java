package laconic.actor.host;

import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import laconic.actor.wire.TrafficMeter;
import laconic.node.Effort;

/** Measures a node's {@link Effort}. It begins at the first {@link #take}, so a node that never asks pays nothing. One thread at a time uses it. */
final class EffortMeter {

    private final TrafficMeter traffic;
    private final LongSupplier clock;
    private final LongSupplier coreClock;
    private boolean measures;
    private long takenNanos;
    private long busyNanos;
    private long coreNanos;

    EffortMeter(TrafficMeter traffic) {
        this(
                traffic,
                System::nanoTime,
                () -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }

    /** @param coreClock the processor time of the calling thread */
    EffortMeter(TrafficMeter traffic, LongSupplier clock, LongSupplier coreClock) {
        this.traffic = traffic;
        this.clock = clock;
        this.coreClock = coreClock;
    }

    /** Each event may have another thread, so each reads the clocks twice. */
    void run(Runnable event) {
        if (!measures) {
            event.run();
            return;
        }
        long began = clock.getAsLong();
        long coreBegan = coreClock.getAsLong();
        event.run();
        coreNanos += coreClock.getAsLong() - coreBegan;
        busyNanos += clock.getAsLong() - began;
    }

    /** The effort since the last call. An event counts when it ends. */
    Effort take() {
        long now = clock.getAsLong();
        Effort effort = new Effort(
                now - takenNanos, busyNanos, coreNanos, traffic.takeSentBytes(), traffic.takeReceivedBytes());
        boolean isFirst = !measures;
        measures = true;
        takenNanos = now;
        busyNanos = 0;
        coreNanos = 0;
        return isFirst ? Effort.NONE : effort;
    }
}
