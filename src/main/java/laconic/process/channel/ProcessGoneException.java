package laconic.process.channel;

/** Says that a process ended or was given up before it answered: another one may be asked the same. */
public final class ProcessGoneException extends Exception {

    private static final long serialVersionUID = 1;

    public ProcessGoneException(String sentence) {
        super(sentence);
    }
}
