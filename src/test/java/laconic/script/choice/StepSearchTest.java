package laconic.script.choice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a run with a preset chooses its local steps. A step takes 0.25 s. */
class StepSearchTest {

    private final StepSearch search = new StepSearch();
    private AutomaticChoice choice = StepSearch.FIRST;

    private int stepsAfter(double exchange) {
        choice = search.next(new Measurement(choice, 0.25, 0, exchange, exchange, 0, -1, false), 1);
        return choice.steps();
    }

    @ParameterizedTest
    @CsvSource({"0.001, 8", "1, 8", "5, 40", "60, 480"})
    void aRoundLastsTwoExchangesAndAtLeastEightSteps(double exchange, int steps) {
        assertThat(stepsAfter(exchange)).isEqualTo(steps);
    }

    @Test
    void onlyALargeChangeOfTheLinkChangesTheSteps() {
        stepsAfter(5);
        assertThat(search.takeNews()).isNotNull();

        assertThat(stepsAfter(6)).isEqualTo(40);
        assertThat(search.takeNews()).isNull();

        assertThat(stepsAfter(2.5)).isEqualTo(20);
        assertThat(search.takeNews().choice().steps()).isEqualTo(20);
    }

    @Test
    void aMeetingSaysNothingOfTheLink() {
        assertThat(search.next(new Measurement(choice, 0.25, 0, 60, 60, 0, -1, true), 1))
                .isEqualTo(StepSearch.FIRST);
        assertThat(search.hasChosen()).isFalse();
    }

    @Test
    void aContinuedRunKeepsItsSteps() {
        stepsAfter(5);

        assertThat(new StepSearch().resume(search.result()).steps()).isEqualTo(40);
    }
}
