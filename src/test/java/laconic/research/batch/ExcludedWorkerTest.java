package laconic.research.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.simulator.Simulation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that without compression a worker that is lost from the start and excluded from the mean has no effect on any method. */
class ExcludedWorkerTest {

    private static final int ROWS_EACH = 4;
    private static final int ROUNDS = 40;
    private static final String EXACT_UP = ", up { type = identity }";
    private static final String EXACT_DOWN = ", down { type = identity }";

    @TempDir
    private Path directory;

    @BeforeEach
    void writeSamples() throws IOException {
        Random random = new Random(7);
        StringBuilder rows = new StringBuilder();
        for (int k = 0; k < 3 * ROWS_EACH; k++) {
            rows.append(random.nextBoolean() ? "1" : "-1");
            for (int j = 1; j <= 5; j++) {
                rows.append(String.format(Locale.ROOT, " %d:%.3f", j, random.nextGaussian()));
            }
            rows.append('\n');
            if (k + 1 == 2 * ROWS_EACH) {
                Files.writeString(directory.resolve("two"), rows);
            }
        }
        Files.writeString(directory.resolve("three"), rows);
    }

    private Trial trial(String data, String method, String more) {
        String text =
                "problem { type = least-squares, data = " + data + " }, precision { wire = float64 }, optimum = none\n"
                        + "evaluate.every = " + ROUNDS + ", stop.rounds = " + ROUNDS + "\nmethod { step = 0.05, type = "
                        + method
                        + " }\n" + more;
        return Trial.of(Experiment.parse(text, method, directory, List.of()));
    }

    private double[] without(String method) {
        Trial trial = trial(
                "three",
                method,
                "workers = 3, participation.lost = leave, network.latency = 1ms\n"
                        + "faults { crash = [ { node = worker-2, at = 0ms } ] }");
        RunHistory history =
                RunHistory.of(trial, (same, reports) -> Simulation.of(same).run(same, reports));
        assertThat(history.finished().absent()).hasSize(1);
        return history.finished().model();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gd",
                "ef-sgd" + EXACT_UP,
                "ef21" + EXACT_UP,
                "diana" + EXACT_UP,
                "diana, init = gradient, up-memory-rate = 0.3" + EXACT_UP,
                "marina, sync-probability = 0.5" + EXACT_UP,
                "artemis" + EXACT_UP + EXACT_DOWN,
                "artemis, correction = pp1" + EXACT_UP + EXACT_DOWN,
                "double-squeeze" + EXACT_UP + EXACT_DOWN,
                "dore" + EXACT_UP + EXACT_DOWN,
                "mcm" + EXACT_UP + EXACT_DOWN,
                "rand-mcm" + EXACT_UP + EXACT_DOWN,
                "ef21-p" + EXACT_DOWN,
                "ef21-p-diana" + EXACT_UP + EXACT_DOWN,
                "marina-p, sync-probability = 0.5" + EXACT_DOWN,
                "m3, beta = 1, sync-probability = 0.5, up-sync-probability = 0.5" + EXACT_UP + EXACT_DOWN,
                "agd, strong-convexity = 20"
            })
    void theOthersDescendOnTheirOwnData(String method) {
        double[] model = without(method);
        double[] others =
                RunHistory.of(trial("two", "gd", "workers = 2")).finished().model();

        for (int j = 0; j < others.length; j++) {
            assertThat(model[j]).isCloseTo(others[j], within(1e-12));
        }
    }

    @Test
    void aMethodThatNeedsEveryoneIsRefused() {
        assertThatThrownBy(() -> without("pp-marina, sync-probability = 0.5" + EXACT_UP))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("participation lost = leave: pp-marina has rounds that wait for every worker");
    }
}
