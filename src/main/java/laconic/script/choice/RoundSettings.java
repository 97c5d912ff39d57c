package laconic.script.choice;

import java.util.function.Supplier;
import laconic.compress.Compressor;
import laconic.node.event.MeasuredLinks;

/**
 * Gives each round of a run with automatic settings its steps, fragments and compressor. Each JVM has one for all its workers. Messages
 * describe themselves, so JVMs need not change their settings in the same round.
 */
public interface RoundSettings {

    /**
     * The seconds of one worker's round.
     *
     * @param trained the time of all the round's steps
     * @param pause the time for which the loop stopped to copy and merge
     * @param exchange from the loop's report until the next model arrived
     * @param period from the round's request until the next model arrived
     */
    record Times(long round, int steps, double trained, double pause, double exchange, double period) {

        /** Of a round that ends with its steps, or with its exchange if that takes longer. */
        public Times(long round, int steps, double trained, double pause, double exchange) {
            this(round, steps, trained, pause, exchange, Math.max(exchange, trained + pause));
        }
    }

    int steps(long round);

    int fragments(long round);

    /** The turns in which the workers of this JVM send the model once. */
    default int turns(long round) {
        return 1;
    }

    /** Whether a round's uplink may leave before the last round's answer has been merged. The loop then reports one round ahead. */
    default boolean overlaps(long round) {
        return false;
    }

    /** Whether this round's report may serve the next round. Only in an overlap does that fix the next round's settings early. */
    default boolean reportsAhead(long round) {
        return overlaps(round) && overlaps(round + 1);
    }

    Compressor compressor(long round);

    /** The highest rank of the part that precedes an uplink's signs; 0 for no such part. */
    default int uplinkRank() {
        return 0;
    }

    /** Gives the links' newest rates. Call it before the first round. */
    default void expectLinks(Supplier<MeasuredLinks> links) {}
}
