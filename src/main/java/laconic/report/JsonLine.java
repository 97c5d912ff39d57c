package laconic.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import laconic.report.directory.Run;

/** Formats one line of {@code --json} output as a JSON object. */
public final class JsonLine {

    private static final ObjectMapper JSON = new ObjectMapper();

    private JsonLine() {}

    public static String of(Map<String, ?> fields) throws JsonProcessingException {
        return JSON.writeValueAsString(fields);
    }

    /** A run's summary with the added field {@code run_directory}. */
    public static String of(Run run, Path directory) throws JsonProcessingException {
        Map<String, Object> fields = new LinkedHashMap<>(run.summary());
        fields.put("run_directory", directory.toString());
        return of(fields);
    }
}
