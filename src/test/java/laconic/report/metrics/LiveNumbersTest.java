package laconic.report.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import laconic.node.event.Logged;
import org.junit.jupiter.api.Test;

class LiveNumbersTest {
    private final LiveNumbers numbers = new LiveNumbers();

    private void report(long step, String name, double value) {
        numbers.accept(new Logged.Lines(List.of(new Logged.Line(step, 0, step, Map.of(name, value)))));
    }

    @SuppressWarnings("unchecked")
    private List<Double> curve(String name, String column) {
        return ((Map<String, List<Double>>) numbers.view().get(name)).get(column);
    }

    @Test
    void aReportGivesTheMeanOfTheWorkersThatHaveLoggedAName() {
        numbers.accept(new Logged.Lines(List.of(
                new Logged.Line(5, 0, 10, Map.of("loss", 1.0, "accuracy", 0.5)),
                new Logged.Line(5, 1, 12, Map.of("loss", 3.0)))));

        assertThat(numbers.view())
                .isEqualTo(Map.of(
                        "loss", Map.of("step", List.of(12.0), "time_s", List.of(5.0), "value", List.of(2.0)),
                        "accuracy", Map.of("step", List.of(10.0), "time_s", List.of(5.0), "value", List.of(0.5))));
    }

    @Test
    void aValueThatIsNotFiniteIsAGap() {
        report(1, "loss", Double.NaN);
        report(2, "loss", Double.POSITIVE_INFINITY);
        report(3, "loss", 1);

        assertThat(curve("loss", "value")).containsExactly(null, null, 1.0);
    }

    @Test
    void aLongCurveKeepsItsWholeShapeInBoundedSize() {
        IntStream.range(0, 5000).forEach(step -> report(step, "loss", step));

        List<Double> steps = curve("loss", "step");
        assertThat(steps).hasSizeBetween(100, 201).isSorted().startsWith(0.0).endsWith(4999.0);
        assertThat(IntStream.range(1, steps.size())).allMatch(k -> steps.get(k) - steps.get(k - 1) <= 100);
    }

    @Test
    void theFirstHundredNamesGoOn() {
        IntStream.range(0, 150).forEach(k -> report(1, "name " + k, k));
        report(2, "name 0", 7);

        assertThat(numbers.view()).hasSize(100).doesNotContainKey("name 100");
        assertThat(curve("name 0", "value")).containsExactly(0.0, 7.0);
    }
}
