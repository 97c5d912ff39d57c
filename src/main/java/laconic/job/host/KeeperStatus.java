package laconic.job.host;

import java.io.IOException;
import java.util.Locale;

/** What a keeper has last heard of its run. The text is a stored format, and the keeper's page {@code /status}. */
record KeeperStatus(State state, int exitCode, String reason) {
    enum State {
        /** The run trains, or waits for machines. */
        UNFINISHED,
        /** The run has ended early. The same commands continue it. */
        FAILED,
        /** By {@code laconic stop}. */
        STOPPED,
        FINISHED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static final KeeperStatus UNFINISHED = new KeeperStatus(State.UNFINISHED, 0, "");

    static KeeperStatus finished(int exitCode) {
        return new KeeperStatus(State.FINISHED, exitCode, "the run has finished, and its keeper has the result");
    }

    static KeeperStatus parse(String text) throws IOException {
        String[] parts = text.split(" ", 3);
        try {
            return new KeeperStatus(
                    State.valueOf(parts[0].toUpperCase(Locale.ROOT)), Integer.parseInt(parts[1]), parts[2]);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("the keeper's file \"status\" is damaged", e);
        }
    }

    /** Whether a machine that a scheduler starts again has nothing to do. */
    boolean isFinal() {
        return state == State.STOPPED || state == State.FINISHED;
    }

    String text() {
        return state.word() + " " + exitCode + " " + reason;
    }
}
