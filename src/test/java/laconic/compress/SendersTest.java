package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.math.ModelSpan;
import laconic.math.Span;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rotation of the senders, also beside a slow uplink. */
class SendersTest {

    private static final int DIMENSION = 120;

    @ParameterizedTest
    @CsvSource({
        "0.5, 4, 2, 2, 1",
        "0.5, 4, 2, 4, 2",
        "0.5, 3, 2, 3, 1",
        "0.01, 5, 1, 5, 2",
        "0.4, 7, 3, 1, 1",
        "1, 3, 3, 2, 3"
    })
    void theShareSendsAndEachWorkerSendsEverythingInAnyPeriod(
            double share, int workers, int count, int pieces, int turns) {
        Fragments fragments =
                new Fragments(new long[] {0, DIMENSION}, round -> pieces, round -> turns, Senders.of(share, workers));
        Compressor up = fragments.compressor(ModelSpan.all(DIMENSION), round -> new Identity());
        List<LongFunction<Span>> spans = IntStream.range(0, workers)
                .mapToObj(worker -> ((FragmentCompressor) up.member(worker, workers)).span())
                .toList();

        for (long round : LongStream.range(0, 60).toArray()) {
            assertThat(spans).filteredOn(own -> !own.apply(round).isEmpty()).hasSize(count);
            for (LongFunction<Span> own : spans) {
                BitSet sent = new BitSet();
                LongStream.range(round, round + fragments.period(round))
                        .mapToObj(own)
                        .forEach(span -> sent.set(span.from(), span.to()));
                assertThat(sent.cardinality()).isEqualTo(DIMENSION);
            }
        }
    }
}
