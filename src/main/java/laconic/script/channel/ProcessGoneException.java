package laconic.script.channel;

/** Thrown when a script process exits or times out before it replies. The request may be retried on a new process. */
public final class ProcessGoneException extends Exception {

    public ProcessGoneException(String sentence) {
        super(sentence);
    }
}
