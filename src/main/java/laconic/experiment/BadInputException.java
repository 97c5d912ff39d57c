package laconic.experiment;

/**
 * Signals invalid user input, found before any work; the program exits with code 2. The message is one sentence that names file, line, key
 * and value, and what is allowed.
 */
public final class BadInputException extends RuntimeException {

    private final String unknownKey;
    private final transient Place place;
    private final String rest;

    public BadInputException(String sentence) {
        this(sentence, null);
    }

    public BadInputException(String sentence, Throwable cause) {
        this(null, sentence, cause, null);
    }

    BadInputException(Place place, String rest, Throwable cause, String unknownKey) {
        super(place == null ? rest : place.source() + ": " + place.before(rest), cause);
        this.place = place;
        this.rest = rest;
        this.unknownKey = unknownKey;
    }

    BadInputException ofUnknown(String key) {
        return new BadInputException(place, rest, getCause(), key);
    }

    /** The unknown key, such as {@code method.consensus-step}; null for other errors. */
    public String unknownKey() {
        return unknownKey;
    }

    /** Where the refused value stands; null if the message does not begin with that. */
    public Place place() {
        return place;
    }

    /** The message after its {@link #place}, for a caller that names the place otherwise. */
    public String rest() {
        return rest;
    }
}
