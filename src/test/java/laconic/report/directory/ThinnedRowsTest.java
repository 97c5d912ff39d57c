package laconic.report.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import laconic.node.Column;
import laconic.node.Row;
import org.junit.jupiter.api.Test;

/** Tests the sample of a long {@code rounds.csv}. */
class ThinnedRowsTest {

    @Test
    void aSampleKeepsBothEndsASpikeAndTheRoundThatReachesATarget() {
        ThinnedRows rows = new ThinnedRows(400 << 20);
        for (int round = 0; round < 100_000; round++) {
            rows.add(new Row()
                    .set(Column.ROUND, round)
                    .set(Column.LOSS, round == 54_321 ? 9 : 1)
                    .set(Column.GAP, round < 77_777 ? 0.011 : 0.01));
        }

        List<Long> rounds = rows.all().stream().map(Row::round).toList();

        assertThat(rounds)
                .hasSizeLessThan(4000)
                .startsWith(0L, 1L)
                .contains(54_321L, 77_777L)
                .endsWith(99_999L);
    }
}
