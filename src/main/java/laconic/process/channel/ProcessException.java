package laconic.process.channel;

import java.util.List;

/** Says in one sentence why a process gave no answer, and what can be done. */
public final class ProcessException extends RuntimeException {

    private static final long serialVersionUID = 1;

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

    /** The exit code that a training loop has given its error; 0 for any other failure. */
    int code() {
        return code;
    }

    /** The last lines that the process printed; none where it was not started from here. */
    public List<String> output() {
        return output;
    }
}
