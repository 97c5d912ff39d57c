package laconic.store;

import java.io.IOException;

/** Signals that a checkpoint cannot be used; the message is one sentence naming the file and the defect. */
public class CheckpointException extends IOException {

    public CheckpointException(String message) {
        super(message);
    }
}
