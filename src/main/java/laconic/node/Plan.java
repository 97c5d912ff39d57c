package laconic.node;

import laconic.compress.Wire;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Randomness;

/**
 * The settings that all nodes of a run share, besides the method: number of workers, random numbers, wire precision and time-outs.
 *
 * @param n the number of workers or peers; the server or coordinator is node n
 * @param wire the type of values on the wire
 * @param lost how the server treats lost workers; peers ignore it
 * @param modelNanos as {@link #nanosFor}. A time-out that spans a checkpoint or a model file is so much longer
 */
public record Plan(int n, Randomness randomness, Wire wire, RetryBounds retry, Plan.Lost lost, long modelNanos) {

    /** One parameter's residual at 100 Mbit/s, or its checkpoint with Adam's moments at 40 MB/s. */
    private static final long NANOS_PER_PARAMETER = 320;

    /** How the server treats lost workers. */
    public enum Lost {
        /** The server uses its state of each lost worker in that worker's place, as for any missing uplink. */
        STAND_IN,
        /** The server leaves lost workers out of its means until they count again. */
        LEAVE
    }

    /** A plan for a small model. */
    public Plan(int n, Randomness randomness, Wire wire, RetryBounds retry, Plan.Lost lost) {
        this(n, randomness, wire, retry, lost, 0);
    }

    /** A plan with a fixed time-out. */
    public Plan(int n, Randomness randomness, Wire wire, long retryNanos) {
        this(n, randomness, wire, RetryBounds.fixed(retryNanos), Lost.STAND_IN);
    }

    /** The time that a slow machine needs to store or to hand over a model. */
    public static long nanosFor(long parameters) {
        return NANOS_PER_PARAMETER * parameters;
    }

    /** The interval at which messages without a payload are resent, and at which the time-outs of others are checked. */
    public long retryNanos() {
        return retry.minNanos();
    }

    /** The time-out while no response time has been measured. */
    public long timeoutNanos() {
        return retry.initialNanos();
    }

    /** The number of the server or coordinator. */
    public int hub() {
        return n;
    }

    /** The random numbers that all nodes share in a round. */
    public Draw common(Purpose purpose, long round) {
        return randomness.draw(purpose, n, round);
    }
}
