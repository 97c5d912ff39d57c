package laconic.experiment.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import org.junit.jupiter.api.Test;

/** Tests the injected fault {@code spoil}. */
class SpoiledWorkerTest {

    private static final long SECOND = 1_000_000_000;

    private final Experiment experiment = Experiment.parse("""
            workers = 2, optimum = none
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 } }
            method { type = sgd }
            faults { spoil = [ { node = worker-1, at = 2s, back = 4s } ] }
            stop { rounds = 3 }
            """, "spoil.conf", Path.of(""), List.of());

    @Test
    void itMultipliesOneWorkersRateForItsTime() {
        assertThat(LongStream.of(1, 2, 3, 4)
                        .mapToDouble(at -> experiment.faults().spoiling(1, at * SECOND)))
                .containsExactly(1.0, 1000.0, 1000.0, 1.0);
        assertThat(experiment.faults().spoiling(0, 3 * SECOND)).isOne();
    }

    @Test
    void itNeedsATrainingLoop() {
        assertThatThrownBy(() -> Trial.of(experiment))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("has spoil, which needs a script with laconic.sync");
    }
}
