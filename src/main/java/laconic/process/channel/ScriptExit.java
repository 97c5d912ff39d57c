package laconic.process.channel;

import java.nio.charset.StandardCharsets;

/**
 * The exit code and error message with which a worker's script ended.
 *
 * @param code the exit code of the first error; 0 for none. Being killed during the run is no error
 * @param error the last process's error; empty if a restart recovered from it
 */
public record ScriptExit(int code, String error) {

    /** The exit code of a script that Laconic cannot train. */
    public static final int REFUSED = 2;

    public byte[] bytes() {
        return (code + " " + error).getBytes(StandardCharsets.UTF_8);
    }

    public static ScriptExit of(byte[] bytes) {
        String[] parts = new String(bytes, StandardCharsets.UTF_8).split(" ", 2);
        return new ScriptExit(Integer.parseInt(parts[0]), parts[1]);
    }
}
