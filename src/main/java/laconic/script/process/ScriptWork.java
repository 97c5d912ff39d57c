package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;
import laconic.process.Work;

/** Turns a script's long requests, its copies of the model and its lines {@code work} into this process's {@link Work}. See {@code _work.py}. */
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

    /** The copy of a whole model through the shared memory; null for none. */
    private Work copy;

    private long rangeBytes;
    private long modelBytes;

    /** Null for a request that is quick, or the training itself. */
    static Work of(Map<String, Object> request) {
        return Optional.ofNullable(REQUESTS.get(request.get("do")))
                .map(Work::begin)
                .orElse(null);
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

    /** The bytes of a range of the shared memory, and of the whole model. */
    void expectCopies(long ofRange, long ofModel) {
        rangeBytes = ofRange;
        modelBytes = ofModel;
    }

    /** A copy that is a part of work with a size, such as the model file, says nothing itself. */
    void onCopy(JsonNode line) {
        long done = (line.path("range").longValue() + 1) * rangeBytes;
        if (done >= modelBytes) {
            endCopy();
        } else if (told == null) {
            boolean loads = line.path("copy").asText().equals("read");
            String what = loads ? "loading the model into the script" : "reading the script's model";
            copy = copy == null ? Work.begin(what) : copy;
            copy.reach(done, modelBytes);
        }
    }

    /** A script may stop before the last range. */
    void endCopy() {
        if (copy != null) {
            copy.close();
        }
        copy = null;
    }

    void end() {
        endCopy();
        if (told != null) {
            told.close();
        }
        told = null;
        name = "";
    }
}
