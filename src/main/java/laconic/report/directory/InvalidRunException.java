package laconic.report.directory;

import java.io.IOException;

/** Signals a malformed run directory; the message is one sentence naming file, line and column. */
public final class InvalidRunException extends IOException {
    public InvalidRunException(String sentence) {
        super(sentence);
    }
}
