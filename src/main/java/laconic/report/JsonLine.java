package laconic.report;

import com.fasterxml.jackson.databind.node.POJONode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import laconic.report.directory.Run;

/** Formats one line of {@code --json} output as a JSON object. */
public final class JsonLine {

    private JsonLine() {}

    /** @param fields a map or a record */
    public static String of(Object fields) {
        return new POJONode(fields).toString();
    }

    /** A run's summary with the added field {@code run_directory}. */
    public static String of(Run run, Path directory) {
        Map<String, Object> fields = new LinkedHashMap<>(run.summary());
        fields.put("run_directory", directory.toString());
        return of(fields);
    }
}
