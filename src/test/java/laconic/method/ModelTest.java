package laconic.method;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.Laconic;
import laconic.experiment.Experiment;
import laconic.node.Report;
import laconic.node.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the uncompressed downlink of the model in rounds that sample half of the workers. */
class ModelTest {

    private static final int D = 40;

    /** D float32 values behind a tag and D itself, a byte each (docs/internals/wire.md, kind 1). */
    private static final long MESSAGE = 32 * D + 16;

    private final List<Report.RoundClosed> rounds = new ArrayList<>();

    private Row last(String settings) {
        String text = """
                workers = 10
                problem { type = quadratic, dimension = %d, strong-convexity = 0.1 }
                participation { fraction = 0.5 }
                optimum = none
                """.formatted(D);
        Experiment experiment = Experiment.parse(text + settings, "test", Path.of(""), List.of());
        return Laconic.of(experiment)
                .watchedBy(report -> {
                    if (report instanceof Report.RoundClosed closed) {
                        rounds.add(closed);
                    }
                })
                .simulate()
                .last();
    }

    /** Whoever is asked gets one message, whatever it has missed. Everyone knows x0, which ef21 has moved on from in round 0. */
    @ParameterizedTest
    @CsvSource({"gd, 1", "'diana, up { type = natural }', 1", "'ef21, up { type = top-k, k = 4 }', 0"})
    void isOneMessageOfTheWiresType(String method, int first) {
        Row last = last("stop.rounds = 50, method { type = " + method + " }");

        long messages = rounds.stream()
                .filter(round -> round.round() >= first)
                .mapToLong(Report.RoundClosed::participants)
                .sum();
        assertThat(messages).isBetween(150L, 350L);
        assertThat(last.downBits()).isEqualTo(messages * MESSAGE);
        assertThat(last.resyncBits()).isZero();
        if (method.equals("gd")) {
            long uplinks = messages + rounds.get(0).participants();
            assertThat(last.upBits()).isEqualTo(uplinks * MESSAGE);
            assertThat(last.theoryBits()).isEqualTo((messages + uplinks) * 32.0 * D);
        }
    }

    /** A model in float32 would be off by 2^-25 of itself, and the squared gradient by about the square of that. */
    @Test
    void isAsPreciseAsItsState() {
        Row last = last("stop.rounds = 3000, evaluate.every = 3000, method { type = diana, up { type = natural } }");

        assertThat(last.gradNormSq()).isLessThan(1e-26);
    }
}
