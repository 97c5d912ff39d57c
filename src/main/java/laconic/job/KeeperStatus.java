package laconic.job;

import java.util.Locale;
import java.util.Optional;
import laconic.node.DismissalCause;
import laconic.process.ExitCodes;

/** What a keeper has last heard of its run. The text is a stored format, and the keeper's page {@code /status}. */
public record KeeperStatus(State state, int exitCode, String reason) {
    public enum State {
        /** The run trains, or waits for machines. */
        UNFINISHED,
        /** The run has ended early. The same commands continue it. */
        FAILED,
        /** By {@code laconic stop}. */
        STOPPED,
        FINISHED;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static final KeeperStatus UNFINISHED = new KeeperStatus(State.UNFINISHED, 0, "");

    static KeeperStatus finished(int exitCode) {
        String flaw = exitCode == ExitCodes.DONE ? "" : ", whose summary.json says how it has suffered";
        return new KeeperStatus(State.FINISHED, exitCode, "the run has finished, and its keeper has the result" + flaw);
    }

    /** Empty if the text is damaged. */
    public static Optional<KeeperStatus> parse(String text) {
        String[] parts = text.split(" ", 3);
        try {
            return Optional.of(new KeeperStatus(
                    State.valueOf(parts[0].toUpperCase(Locale.ROOT)), Integer.parseInt(parts[1]), parts[2]));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    /** For a machine that has missed the run's end. */
    Ending ending() {
        boolean isFinished = state == State.FINISHED || exitCode == ExitCodes.DONE;
        return new Ending(exitCode, isFinished ? DismissalCause.FINISHED : DismissalCause.OTHER, reason);
    }

    /** Whether a machine that a scheduler starts again has nothing to do. */
    public boolean isFinal() {
        return state == State.STOPPED || state == State.FINISHED;
    }

    public String text() {
        return state.word() + " " + exitCode + " " + reason;
    }
}
