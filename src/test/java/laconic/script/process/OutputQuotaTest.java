package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import laconic.store.BoundedLog;
import org.junit.jupiter.api.Test;

/** Tests what travels of a script that prints too much. */
class OutputQuotaTest {

    private static final String KILOBYTE = "x".repeat(1023) + "\n";
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final OutputQuota quota = new OutputQuota(0);

    @Test
    void aFloodIsCutAndCountedButItsLastLineArrives() {
        StringBuilder sent = new StringBuilder();
        for (int second = 0; second < 60; second++) {
            sent.append(quota.pass(KILOBYTE.repeat(1024), second * SECOND, false));
        }
        sent.append(quota.pass("accuracy 0.97\n", 60 * SECOND, true));

        assertThat(sent.length()).isBetween(16 << 20, (17 << 20) + (1 << 17));
        assertThat(sent.substring(sent.length() - 16)).isEqualTo("x\naccuracy 0.97\n");
        assertThat(sent.toString()
                        .lines()
                        .mapToLong(line -> BoundedLog.linesInGap(line).orElse(1))
                        .sum())
                .isEqualTo(60 * 1024 + 1);
    }

    @Test
    void aSteadyScriptLosesNoLineInAWeek() {
        for (long minute = 0; minute < 7 * 24 * 60; minute++) {
            assertThat(quota.pass(KILOBYTE.repeat(10), 60 * minute * SECOND, false)
                            .length())
                    .isEqualTo(10 << 10);
        }
    }
}
