package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import laconic.process.Work;
import org.junit.jupiter.api.Test;

class ScriptWorkTest {
    private static final long MODEL = 28_000_000_001L;

    private static JsonNode line(Map<String, Object> fields) {
        return new ObjectMapper().valueToTree(fields);
    }

    /** Other tests have work, too. */
    private static List<String> awaited() {
        return Work.awaited().stream()
                .filter(each -> each.total() == MODEL)
                .map(each -> each.name() + " " + each.done())
                .toList();
    }

    @Test
    void aScriptsCopiesAndLinesAreWorkUntilTheyEnd() {
        ScriptWork work = new ScriptWork();
        work.expectCopies(4_000_000, MODEL);
        work.onCopy(line(Map.of("copy", "read", "range", 999)));
        assertThat(awaited()).containsExactly("loading the model into the script 4000000000");
        work.onCopy(line(Map.of("copy", "read", "range", 7000)));
        assertThat(awaited()).isEmpty();

        work.onLine(line(Map.of("work", "writing", "done", 5_000_000_000L, "total", MODEL)));
        work.onCopy(line(Map.of("copy", "read", "range", 0)));
        assertThat(awaited()).containsExactly("writing 5000000000");
        work.onLine(line(Map.of("work", "")));
        assertThat(awaited()).isEmpty();
    }
}
