package laconic.script.message;

/**
 * The exit code and error message with which a worker's script ended.
 *
 * @param code the exit code of the first error; 0 for none. Being killed during the run is no error
 * @param error the last process's error; empty if a restart recovered from it
 */
public record ScriptExit(int code, String error) {

    /** The exit code of a script that Laconic cannot train. */
    public static final int REFUSED = 2;
}
