package laconic.experiment.data;

/** Thrown for an unusable data file; the message is one sentence that names the file, the line, the token and what is allowed. */
public final class DataException extends RuntimeException {
    public DataException(String message) {
        super(message);
    }

    public DataException(String message, Throwable cause) {
        super(message, cause);
    }
}
