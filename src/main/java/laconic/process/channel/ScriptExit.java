package laconic.process.channel;

import java.nio.charset.StandardCharsets;

/**
 * How a worker's script has ended.
 *
 * @param code the exit code of its first error; 0 for none. A script that was killed during the run has made no error
 * @param error what its last process failed with; empty if a restart has mended the error
 */
public record ScriptExit(int code, String error) {

    /** The code of a script that Laconic cannot train. */
    public static final int REFUSED = 2;

    public byte[] bytes() {
        return (code + " " + error).getBytes(StandardCharsets.UTF_8);
    }

    public static ScriptExit of(byte[] bytes) {
        String[] parts = new String(bytes, StandardCharsets.UTF_8).split(" ", 2);
        return new ScriptExit(Integer.parseInt(parts[0]), parts[1]);
    }
}
