package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import laconic.node.event.WorkerNames;
import laconic.node.event.WorkerNames.Name;
import org.junit.jupiter.api.Test;

class ScriptFailureTest {

    private static final WorkerNames NAMES =
            new WorkerNames(Map.of(0, new Name("a", "Oslo"), 1, new Name("b", "Lima")));
    private static final String LATE = "the script of worker 1 has not come that far";

    private static String read(int worker, String reason, Map<Integer, String> errors) {
        return NAMES.in(new ScriptFailure(worker, reason).cause(errors).sentence(NAMES));
    }

    @Test
    void theHealthySiteReadsTheOtherSitesErrorWhicheverCameFirst() {
        Map<Integer, String> errors = Map.of(0, LATE, 1, "the loader has no batch");
        assertThat(read(0, LATE, errors)).isEqualTo("Lima: the loader has no batch");
        assertThat(read(1, errors.get(1), errors)).isEqualTo("Lima: the loader has no batch");
    }

    @Test
    void aSentenceThatNamesItsSiteBlamesNoOther() {
        assertThat(read(0, LATE, Map.of(0, LATE))).isEqualTo("the script of Lima has not come that far");
        assertThat(read(0, "Lima has changed", Map.of())).isEqualTo("Lima has changed");
    }

    @Test
    void workersOfOneProcessNeedNoName() {
        assertThat(new ScriptFailure(1, "no batch").sentence(WorkerNames.NONE)).isEqualTo("no batch");
    }
}
