package laconic.node;

import laconic.compress.Wire;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Randomness;

/**
 * What every node of one run agrees on besides the method.
 *
 * @param n workers or peers; the server or coordinator is node n
 * @param randomness of the run
 * @param wire type of values on the wire
 * @param retry after which an answer that is missing is asked for again
 * @param lost what becomes of workers that are lost; of no meaning for peers
 */
public record Plan(int n, Randomness randomness, Wire wire, RetryBounds retry, Plan.Lost lost) {

    /** What becomes of workers that are lost. */
    public enum Lost {
        /** What the server holds of them stands in for them, as for any uplink that is missing. */
        STAND_IN,
        /** The server's means are taken without them until they count again. */
        LEAVE
    }

    /** A plan in which what the server holds of lost workers stands in for them. */
    public Plan(int n, Randomness randomness, Wire wire, RetryBounds retry) {
        this(n, randomness, wire, retry, Plan.Lost.STAND_IN);
    }

    /** The same where it is known after which time an answer is missing. */
    public Plan(int n, Randomness randomness, Wire wire, long retryNanos) {
        this(n, randomness, wire, RetryBounds.every(retryNanos));
    }

    /** After which messages without a payload are sent again, and hosts look whether others are due. */
    public long retryNanos() {
        return retry.leastNanos();
    }

    /** How long to wait where nothing is known of how long an answer takes. */
    public long timeoutNanos() {
        return retry.firstNanos();
    }

    /** The number of the server or coordinator. */
    public int hub() {
        return n;
    }

    /** The random choices that all nodes share in a round. */
    public Draw common(Purpose purpose, long round) {
        return randomness.draw(purpose, n, round);
    }
}
