package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the bandwidth below which compression saves time. Example: 31 ms to reduce 32 Mbit to 1 Mbit breaks even at 1 Gbit/s. */
class PayoffTest {

    private final Payoff payoff = new Payoff(32e6, 1e6, 0.031);

    @Test
    void paysBelowTheBreakEvenBandwidth() {
        assertThat(payoff.breakEvenBitsPerSecond()).isCloseTo(1e9, within(1e-3));
    }

    /** 8 Mbit more for 2 s less are even at 4 Mbit/s. */
    @Test
    void moreBitsForLessWorkPayOnFastLinks() {
        Payoff more = new Payoff(2e6, 10e6, -2);
        assertThat(more.paysAbove()).isTrue();
        assertThat(more.breakEvenBitsPerSecond()).isEqualTo(4e6);
        assertThat(payoff.paysAbove()).isFalse();
        assertThat(new Payoff(100, 100, -1).breakEvenBitsPerSecond()).isInfinite();
    }

    /** Whatever is said of a bandwidth agrees with the times that the two messages take there. */
    @Test
    void saysWhatTheTimesSay() {
        Random random = new Random(1);
        for (int i = 0; i < 1000; i++) {
            double dense = 1 + random.nextInt(9);
            double bits = 1 + random.nextInt(9);
            double work = random.nextInt(9) - 4;
            double rate = 0.01 + 3 * random.nextDouble();
            Payoff some = new Payoff(dense, bits, work);
            double even = some.breakEvenBitsPerSecond();
            assertThat(some.paysAbove() ? rate > even : rate < even)
                    .as("%s at %s", some, rate)
                    .isEqualTo(bits / rate + work < dense / rate);
        }
    }

    @Test
    void workForNothingAndNothingForNoWork() {
        assertThat(new Payoff(100, 100, 1).breakEvenBitsPerSecond()).isZero();
        assertThat(new Payoff(100, 25, -1e-9).breakEvenBitsPerSecond()).isInfinite();
        assertThatIllegalArgumentException().isThrownBy(() -> new Payoff(0, 1, 1));
    }
}
