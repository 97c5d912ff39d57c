package laconic.math;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelLayerTest {

    private static final List<ModelLayer> LAYERS = List.of(
            new ModelLayer("a", 0, 2, 5),
            new ModelLayer("b", 10, 1, 5),
            new ModelLayer("c", 20, 1 << 16, 1 << 16),
            new ModelLayer("d", 20 + (1L << 32), 1, 1));

    @ParameterizedTest
    @CsvSource({
        "0, 10, a",
        "9, 11, ab",
        "10, 20, b",
        "15, 20, ''",
        "3, 3, ''",
        "14, 5000000000, bcd",
        "4294967316, 4294967317, d"
    })
    void aSpanHasTheLayersThatReachIntoIt(long from, long to, String names) {
        assertThat(ModelLayer.reaching(LAYERS, new ModelSpan(from, to)).stream().map(ModelLayer::name))
                .containsExactlyElementsOf(
                        names.chars().mapToObj(Character::toString).toList());
    }
}
