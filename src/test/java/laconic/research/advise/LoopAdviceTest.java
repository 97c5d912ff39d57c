package laconic.research.advise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import laconic.math.ModelLayer;
import laconic.script.choice.UplinkFactors;
import org.junit.jupiter.api.Test;

class LoopAdviceTest {

    /** An exchange of 1/9 of the model just fits into a step. At their own pace the workers report up to half a step later. */
    @Test
    void theAdviceKnowsThatStepsAtTheirOwnPaceDoNotEndTogether() {
        LoopAdvice aligned = LoopAdvice.of(2, 26_000_000, false, 0.25, 0.03, 1.6, 0);
        LoopAdvice ownPace = LoopAdvice.of(2, 26_000_000, true, 0.25, 0.03, 1.6, 0);

        assertThat(ownPace.choice()).isNotEqualTo(aligned.choice());
    }

    @Test
    void theAdviceForSitesHasTheLowRankPart() {
        int dimension = 256 * 256;
        UplinkFactors factors = UplinkFactors.of(
                List.of(new ModelLayer("weight", 0, 256, 256)), new long[] {0, dimension / 2, dimension});

        assertThat(LoopAdvice.bitsPerLoad(2, dimension, UplinkFactors.NONE)).isEqualTo(dimension);
        assertThat(LoopAdvice.bitsPerLoad(2, dimension, factors)).isGreaterThan(1.1 * dimension);
        assertThat(LoopAdvice.of(2, 26_000_000, true, 0.25, 0.03, 1.6, 4).text())
                .contains("type = low-rank-signs, rank = 4");
    }
}
