package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import laconic.node.Plan;
import org.junit.jupiter.api.Test;

/** Tests the defaults that follow from {@code workers-min}. */
class WorkerRangeTest {

    private static final String EXPERIMENT = "problem.type = quadratic, method { type = gd, step = 0.1 }";

    @Test
    void theFewestWorkersAreAQuorum() {
        for (int workers = 2; workers <= 30; workers++) {
            for (int least = 1; least < workers; least++) {
                Experiment experiment = Experiment.parse(
                        EXPERIMENT, "test", Path.of(""), List.of("workers=" + workers, "workers-min=" + least));
                assertThat(experiment.participation().of(workers, null).quorumOf(workers))
                        .isEqualTo(Math.min(least, (workers + 1) / 2));
                assertThat(experiment.participation().lost()).isEqualTo(Plan.Lost.LEAVE);
            }
        }
    }

    @Test
    void theOuterRateIsThatOfTheFewestWorkers() {
        String text = "workers = 8, workers-min = 2, problem { type = process, script = train.py }";
        assertThat(Experiment.parse(text, "test", Path.of(""), List.of("method.aggregation=mean"))
                        .method()
                        .settings()
                        .text())
                .contains("step = 1.25");
    }
}
