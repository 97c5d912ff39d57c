package laconic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import laconic.golden.GoldenRun;
import org.junit.jupiter.api.Test;

/**
 * Replays the reference trajectories of golden files through the production nodes. {@code mvn -q test -Dtest=GoldenTest -Dgolden.dir=DIR}
 * reads another directory than the project's own.
 */
class GoldenTest {

    @Test
    void replaysEveryFileWhoseMethodExists() throws IOException {
        GoldenRun run = GoldenRun.of(Path.of(System.getProperty("golden.dir", "src/test/resources/golden")));
        System.out.println(run.summary());
        assertThat(run.failed()).isEmpty();
        assertThat(run.passed()).as("files that were replayed").isNotEmpty();
    }
}
