package laconic.actor.host;

import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import laconic.node.Message;

/**
 * One node's knowledge of the time since a run's first step. Each worker tells the hub that its script has begun to train, until the hub
 * answers. The hub starts the clock when enough workers have, and sends all of them its reading. After a takeover the workers' readings set
 * the new hub's clock.
 */
final class FaultClock {

    /** The round of a heartbeat that carries a reading in place of its interval. A worker's reading is 0 until it has one. */
    private static final long READING = Long.MIN_VALUE;

    /**
     * @param workers how many must have begun
     * @param ofWorker completes when a worker of this JVM begins its first step
     */
    record FirstSteps(int workers, IntFunction<CompletableFuture<?>> ofWorker) {}

    private final FirstSteps firstSteps;
    private final BitSet stepping = new BitSet();
    private boolean isRunning;
    private boolean isConfirmed;

    /** The first step's time, by {@link System#nanoTime}. */
    private long origin;

    FaultClock(FirstSteps firstSteps) {
        this.firstSteps = firstSteps;
    }

    static boolean isReading(Message message) {
        return message instanceof Message.Heartbeat beat && beat.round() == READING;
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Negative before the first step. */
    long nanos() {
        return isRunning ? System.nanoTime() - origin : -1;
    }

    Message reading() {
        return new Message.Heartbeat(READING, Math.max(0, nanos()));
    }

    /** Whether a worker has to send the hub its reading. */
    boolean isReadingDue(int worker) {
        return !isConfirmed && (isRunning || firstSteps.ofWorker().apply(worker).isDone());
    }

    /** A worker may have a new hub. */
    void onNewHub() {
        isConfirmed = false;
    }

    /** Returns the time with which the clock has started now; else -1. */
    long onReadingOfHub(Message reading) {
        isConfirmed = true;
        return isRunning ? -1 : start(((Message.Heartbeat) reading).nextHeartbeatNanos());
    }

    /**
     * Returns as {@link #onReadingOfHub}. A continued run whose workers are all new assumes that their first start took as long as this one.
     *
     * @param before the run's clock at this hub's start
     * @param now the run's clock
     */
    long onReadingOfWorker(int worker, Message reading, long before, long now) {
        long known = ((Message.Heartbeat) reading).nextHeartbeatNanos();
        stepping.set(worker);
        if (isRunning || known == 0 && stepping.cardinality() < firstSteps.workers()) {
            return -1;
        }
        return start(known > 0 ? known : Math.max(0, before - (now - before)));
    }

    private long start(long elapsed) {
        isRunning = true;
        origin = System.nanoTime() - elapsed;
        return elapsed;
    }
}
