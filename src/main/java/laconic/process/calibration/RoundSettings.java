package laconic.process.calibration;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import laconic.compress.Compressor;
import laconic.node.MeasuredLinks;

/**
 * Gives each round of a run with automatic settings its steps, fragments and compressor. Each JVM has one for all its workers. Messages
 * describe themselves, so JVMs need not change their settings in the same round.
 */
public interface RoundSettings {

    /** The topic of the calls between the workers' settings. */
    String TOPIC = "choice";

    /**
     * The seconds of one worker's round.
     *
     * @param trained the time of all the round's steps
     * @param pause the time for which the loop stopped to copy and merge
     * @param exchange from the loop's report until the next model arrived
     */
    record Times(long round, int steps, double trained, double pause, double exchange) {}

    /** The operations of a worker that the settings need. */
    interface Worker {

        int number();

        default boolean hasOwnPace() {
            return false;
        }

        /** Calls {@link #answer} at a worker. The result is null if that worker cannot be reached. */
        CompletableFuture<byte[]> call(int worker, byte[] argument);

        /** Reports the text of a {@link laconic.node.Report.Script.Kind#CHOICE}. */
        void announce(String choice);

        /** Tells the user a sentence that begins with this worker's name. */
        void tell(String sentence);
    }

    int steps(long round);

    int fragments(long round);

    /** The turns in which the workers of this JVM send the model once. */
    default int turns(long round) {
        return 1;
    }

    Compressor compressor(long round);

    /** A worker of this JVM has finished a round. */
    void onRound(Worker worker, Times times);

    /** Handles another worker's call to a worker of this JVM. */
    byte[] answer(int worker, byte[] argument);

    /** Gives the links' rates, as measured when the machines joined. Call it before the first round. */
    default void expectLinks(Supplier<MeasuredLinks> links) {}

    /** Names the file in which an earlier process of a worker may have stored its settings. */
    default void readStored(Path file) {}
}
