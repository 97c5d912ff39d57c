package laconic.actor.protocol;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One entry in a server's list of current and recent runs.
 *
 * @param session the run's number
 * @param name of the run's experiment
 * @param active whether the run is waiting or running
 * @param state in a few words: its round, what it waits for, or why it ended
 * @param seconds since it was submitted
 */
public record Run(long session, String name, boolean active, String state, long seconds) {

    /** The run's number in hexadecimal, as commands print it. */
    public String number() {
        return HexFormat.of().toHexDigits(session);
    }

    /** The named fields for machine-readable output. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("run", number());
        fields.put("name", name);
        fields.put("active", active);
        fields.put("state", state);
        fields.put("seconds", seconds);
        return fields;
    }
}
