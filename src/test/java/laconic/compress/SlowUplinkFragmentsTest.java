package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import laconic.math.ModelSpan;
import org.junit.jupiter.api.Test;

/** Tests the fragments of a worker that spreads the model over several turns. */
class SlowUplinkFragmentsTest {

    @Test
    void anyPeriodCarriesEachCoordinateOnceAndWithinTheAnswersFragment() {
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long[] bounds = {0, random.nextInt(1, 100), random.nextInt(100, 300)};
            int count = random.nextInt(1, 12);
            int turns = random.nextInt(1, 12);
            long first = random.nextInt(1000);
            Fragments fragments = new Fragments(bounds, round -> count, round -> turns, Senders.ALL);
            int[] carried = new int[(int) bounds[2]];

            for (long round = first; round < first + fragments.period(first); round++) {
                List<ModelSpan> answered = fragments.ofAnswers().spans(round);
                for (int slice = 0; slice < 2; slice++) {
                    ModelSpan sent = fragments.spans(round).get(slice);
                    assertThat(sent.and(answered.get(slice)).length()).isEqualTo(sent.length());
                    for (int j = (int) sent.from(); j < sent.to(); j++) {
                        carried[j]++;
                    }
                }
            }

            assertThat(carried).as("seed %d", seed).containsOnly(1);
        }
    }
}
