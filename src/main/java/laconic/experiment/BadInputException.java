package laconic.experiment;

/**
 * Signals invalid user input, found before any work; the program exits with code 2. The message is one sentence that names file, line, key
 * and value, and what is allowed.
 */
public final class BadInputException extends RuntimeException {

    private final String unknownKey;

    public BadInputException(String sentence) {
        this(sentence, null, null);
    }

    public BadInputException(String sentence, Throwable cause) {
        this(sentence, cause, null);
    }

    private BadInputException(String sentence, Throwable cause, String unknownKey) {
        super(sentence, cause);
        this.unknownKey = unknownKey;
    }

    BadInputException ofUnknown(String key) {
        return new BadInputException(getMessage(), getCause(), key);
    }

    /** The unknown key, such as {@code method.consensus-step}; null for other errors. */
    public String unknownKey() {
        return unknownKey;
    }
}
