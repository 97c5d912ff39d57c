package laconic.compress;

/** Thrown when a vector cannot be sent because it holds an infinity, NaN, or a value too large for the wire type. */
public final class NonFiniteException extends RuntimeException {

    public NonFiniteException(String message) {
        super(message);
    }
}
