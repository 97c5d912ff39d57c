package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import laconic.math.PassThreads;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the number of threads changes no bit of a run. */
class ThreadCountTest {

    @ParameterizedTest
    @EnumSource
    void aRunHasTheSameBitsWithAnyNumberOfThreads(LongRun.Kind kind, @TempDir Path directory) {
        List<Long> alone = PassThreads.using(1, new LongRun(kind, directory)::digests);
        assertThat(alone.getLast()).as("the model moves").isNotEqualTo(alone.getFirst());
        for (int threads : new int[] {3, 64}) {
            assertThat(PassThreads.using(threads, new LongRun(kind, directory)::digests))
                    .as(threads + " threads")
                    .isEqualTo(alone);
        }
    }
}
