package laconic.actor.host;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.actor.wire.TrafficMeter;
import laconic.node.Effort;
import org.junit.jupiter.api.Test;

class EffortMeterTest {

    private final TrafficMeter traffic = new TrafficMeter(0, 2, null, 0);
    private long nanos;
    private long coreNanos;
    private final EffortMeter meter = new EffortMeter(traffic, () -> nanos, () -> coreNanos);

    private void work(long busy, long core) {
        meter.run(() -> {
            nanos += busy;
            coreNanos += core;
        });
    }

    @Test
    void onlyTheEventsSinceTheLastCallCount() {
        work(50, 50);
        traffic.received(1000);
        assertThat(meter.take()).isEqualTo(Effort.NONE);

        work(30, 10);
        nanos += 60;
        coreNanos += 5000; // The next event has another thread.
        work(10, 10);
        traffic.received(7);
        assertThat(meter.take()).isEqualTo(new Effort(100, 40, 20, 0, 7));

        nanos += 5;
        assertThat(meter.take()).isEqualTo(new Effort(5, 0, 0, 0, 0));
    }
}
