package laconic.script.channel;

import java.util.List;

/** Thrown when a request to a script process fails for good. The message is one sentence with the cause and the remedy. */
public final class ProcessException extends RuntimeException {

    private final List<String> output;

    private final int code;

    public ProcessException(String sentence, List<String> output) {
        this(sentence, output, 0);
    }

    public ProcessException(String sentence, List<String> output, int code) {
        super(sentence);
        this.output = List.copyOf(output);
        this.code = code;
    }

    /** The exit code of a training loop's error; 0 for any other failure. */
    int code() {
        return code;
    }

    /** The message, and below it the script's last output. */
    public String withOutput() {
        return output.isEmpty()
                ? getMessage()
                : getMessage() + "\n  the script's last output:\n    " + String.join("\n    ", output);
    }

    /** The last lines that the process printed; empty if this JVM did not start it. */
    public List<String> output() {
        return output;
    }
}
