package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;
import laconic.process.Work;

/** Turns a script's long requests, and its lines {@code work}, into this process's {@link Work}. {@code _work.py} sends those lines. */
final class ScriptWork {

    private static final String SAVING = "saving the script's state";

    /** By a request's field {@code do}. The run's progress line tells of steps and evaluations. */
    private static final Map<String, String> REQUESTS = Map.of(
            "export", "writing the model file",
            "keep", SAVING,
            "stop", SAVING,
            "flush", SAVING,
            "prepare", "preparing the script's return");

    private String name = "";

    /** Null for none. */
    private Work told;

    /** Null for a request that is quick, or the training itself. */
    static Work of(Map<String, Object> request) {
        return Optional.ofNullable(REQUESTS.get(request.get("do"))).map(Work::begin).orElse(null);
    }

    /** Each line replaces the one before. A line with an empty name ends the work. */
    void onLine(JsonNode line) {
        String next = line.get("work").asText();
        if (!next.equals(name)) {
            end();
            name = next;
            Work.Kind kind = line.has("parts") ? Work.Kind.PARTS : Work.Kind.BYTES;
            told = next.isEmpty() ? null : Work.begin(next, kind, 0);
        }
        if (told != null) {
            told.reach(line.path("done").longValue(), line.path("total").longValue());
        }
    }

    void end() {
        if (told != null) {
            told.close();
        }
        told = null;
        name = "";
    }
}
