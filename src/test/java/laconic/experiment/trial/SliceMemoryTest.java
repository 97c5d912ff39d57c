package laconic.experiment.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import laconic.script.process.MemoryUse;
import org.junit.jupiter.api.Test;

class SliceMemoryTest {

    private static final long GB = 1_000_000_000L;
    private static final SliceMemory SEVEN_BILLION = new SliceMemory(7 * GB);

    @Test
    void aLargeMachineHasAllInMemory() {
        assertThat(SEVEN_BILLION.plan(1, 3 * GB, 205 * GB, 256 * GB)).isEqualTo(new MemoryUse(7 * GB, true));
    }

    /** 85 % are 85 GB. The model, the script and the server take 68.3 GB, and a window may take 28. */
    @Test
    void theWindowsGoToTheDiskFirst() {
        assertThat(SEVEN_BILLION.plan(1, 3 * GB, 90 * GB, 100 * GB)).isEqualTo(new MemoryUse(7 * GB, false));
    }

    /** 90 % of the heap are 46.08 GB. The model and Java take 30.44, and a served coordinate 4.968 bytes. */
    @Test
    void sixtyFourGigabytesServeAPartFromMemory() {
        MemoryUse use = SEVEN_BILLION.plan(1, 3 * GB, 51_200_000_000L, 64 * GB);

        assertThat(use.served()).isBetween(3_140_000_000L, 3_150_000_000L);
        assertThat(use.hasWindows()).isFalse();
    }

    @Test
    void roomForTheModelAloneIsEnough() {
        assertThat(SEVEN_BILLION.plan(1, 3 * GB, 31 * GB, 34 * GB)).isEqualTo(new MemoryUse(0, false));
    }

    @Test
    void aRefusalNamesWhatIsShort() {
        assertThatThrownBy(() -> SEVEN_BILLION.plan(1, 3 * GB, 26 * GB, 32 * GB))
                .hasMessage("7000000000 parameters need 30.5 GB here for 1 worker, and 3.0 GB for the scripts, but this"
                        + " machine has 32.0 GB; now there is room for about 5972 million parameters");
        assertThatThrownBy(() -> SEVEN_BILLION.plan(1, 3 * GB, 8 * GB, 128 * GB))
                .hasMessageContaining("but Java may take 8.0 GB: JDK_JAVA_OPTIONS=-Xmx61g allows enough");
    }
}
