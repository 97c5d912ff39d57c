package laconic.compress.coding;

/** Thrown for bytes that are no valid encoding; checked, because the bytes come from outside and the caller decides. */
public final class DecodeException extends Exception {

    public DecodeException(String message) {
        super(message);
    }
}
