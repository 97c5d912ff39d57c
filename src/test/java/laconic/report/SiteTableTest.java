package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import laconic.node.event.SiteTable;
import laconic.report.directory.SiteSummary;
import org.junit.jupiter.api.Test;

class SiteTableTest {

    private final SiteSummary sites = SiteSummary.of(new SiteTable(List.of(
            new SiteTable.Site("Oslo", 300L, 75L, 0L, 0.0, Map.of("loss", 1.0, "f1", 0.5)),
            new SiteTable.Site("Lima", 100L, 18L, 7L, 8.5, Map.of("loss", 2.0)))));

    @Test
    void theLastLineWeighsTheScoresThatAllSitesHave() {
        assertThat(sites.lines())
                .startsWith(
                        "site  rows  steps  skipped  absent   f1  loss",
                        "Oslo   300     75        0   never  0.5     1",
                        "Lima   100     18        7   8.5 s    -     2",
                        "all    400     93        7       -    -  1.25");
    }

    @Test
    void theSummaryHasThatLinesScore() {
        assertThat(sites.score()).isEqualTo(Map.of("loss", 1.25));
    }

    @Test
    void aSiteWithSkippedStepsIsNotCalledNeverAbsent() {
        SiteSummary pinned =
                SiteSummary.of(new SiteTable(List.of(new SiteTable.Site("Lima", 100L, 18L, 4L, 0.0, Map.of()))));
        assertThat(pinned.cells().get(1)).containsExactly("Lima", "100", "18", "4", "-");
    }

    @Test
    void skippedStepsAreAShortfall() {
        assertThat(new StepCount(100, 100, List.of()).without(sites).shortfall())
                .containsExactly("Only 93 of 100 steps have reached the model: 7 were skipped while Lima was absent.");
    }

    @Test
    void theTrainedStepsAreThoseOfTheTableWhereverTheScriptsHaveEnded() {
        assertThat(new StepCount(0, 109, List.of()).without(sites).trained()).isEqualTo(93);
        assertThat(new StepCount(0, 97, List.of()).without(sites).trained()).isEqualTo(93);
    }

    @Test
    void withoutADealerTheScriptsPositionCounts() {
        SiteSummary fixed =
                SiteSummary.of(new SiteTable(List.of(new SiteTable.Site("Lima", 100L, 18L, null, null, Map.of()))));
        assertThat(new StepCount(0, 16, List.of()).without(fixed).trained()).isEqualTo(16);
    }
}
