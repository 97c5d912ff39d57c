package laconic.research.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Event;
import laconic.node.Report;
import org.junit.jupiter.api.Test;

/** Tests how the benchmark attributes profiler samples to the stages of a round. */
class CpuProfileTest {

    /** Adding signs and reading them are both done by the compressor's classes. */
    @Test
    void sampleBelongsToWhatItIsDoneFor() {
        assertThat(CpuProfile.Stage.of(List.of("laconic.compress.Signs.addTo", "laconic.replica.Replica.fold")))
                .isEqualTo(CpuProfile.Stage.FOLD);
        assertThat(CpuProfile.Stage.of(List.of(
                        "laconic.compress.SignCode.signs",
                        "laconic.compress.Payload.decode",
                        "laconic.replica.Replica.accept")))
                .isEqualTo(CpuProfile.Stage.RECEIVE);
        assertThat(CpuProfile.Stage.of(
                        List.of("laconic.compress.SignCode.write", "laconic.compress.NodeEncoder.encode")))
                .isEqualTo(CpuProfile.Stage.COMPRESS);
    }

    private static final class Other extends Event {}

    @Test
    void eventsOfOtherLibrariesAreNoSamples() throws IOException {
        CpuProfile stages = new CpuProfile();
        stages.mark();
        new Other().commit();
        stages.mark();
        assertThat(stages.close()).containsKey(CpuProfile.Stage.JVM);
    }

    @Test
    void neitherWarmingUpNorWhatFollowsTheRunIsTimed() {
        long[] millis = {0};
        Stopwatch watch = new Stopwatch(100, () -> Duration.ofMillis(millis[0]), () -> {});
        for (int round = 0; round < 100; round++) {
            millis[0] += round < 50 ? 70 : 3;
            watch.accept(new Report.RoundClosed(round, 1, new int[] {0}, 0, 0, 0));
        }
        millis[0] += 5000;
        assertThat(watch.processor()).isEqualTo(3);
    }
}
