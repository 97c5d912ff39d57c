package laconic.node;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;

/**
 * How long a node waits for one other node's answer before it asks again: four times what answers take, and twice as long after every
 * question that is repeated. Real transports lose a message only with its connection, so that a repeat is a safety net, and one that
 * comes too soon delays the answer.
 */
public final class AdaptiveTimeout {

    private static final int MARGIN = 4;

    /** Answers after which one that was out of the ordinary is all but forgotten. */
    private static final int MEMORY = 64;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final RetryBounds retry;
    private long nanos;
    private long usual;
    private long before = NEVER;
    private long begun = NEVER;
    private long asked = NEVER;
    private long silentUntil = NEVER;
    private boolean repeated;
    /** The size of questions that it knows the answers' time of. */
    private long bits;

    public AdaptiveTimeout(RetryBounds retry) {
        this.retry = retry;
        nanos = retry.firstNanos();
    }

    public void save(StateWriter out) {
        out.count(nanos).count(usual);
    }

    public void load(StateReader in) throws DecodeException {
        nanos = within(in.count());
        usual = in.count();
    }

    /**
     * A new question is asked, which takes so many bits. One that is much larger than those before it has the time of a first one: where
     * a model begins at zero, the first messages are small.
     */
    public void ask(long now, long bits) {
        if (bits > 2 * this.bits) {
            nanos = Math.max(nanos, retry.firstNanos());
        }
        this.bits = Math.max(bits, this.bits - this.bits / MEMORY);
        ask(now);
    }

    /** A new question is asked, as large as those before it. */
    public void ask(long now) {
        before = begun;
        begun = now;
        asked = now;
        repeated = false;
    }

    /** The same is asked again, because it is time or for another reason. */
    public void askAgain(long now) {
        nanos = isOver(now) ? within(2 * nanos) : nanos;
        asked = now;
        repeated = true;
    }

    /** The other node is at work on the answer, and will say so again. */
    public void works(long againNanos, long now) {
        silentUntil = now + Math.min(againNanos, retry.mostNanos());
    }

    /** Whether it is time to ask again. */
    public boolean isOver(long now) {
        return now - Math.max(asked, silentUntil) >= nanos;
    }

    /** Whether what was sent last may still be on its way. */
    public boolean isFresh(long now) {
        return now - asked < nanos / 2;
    }

    /**
     * A node has answered that waits for nobody else. The longest answer counts, for methods send whole vectors now and then. One to
     * a repeated question does not say which of the two it answers: where it is too late for the newer one, the longer time stays
     * until a question is answered at once.
     */
    public void answered(long now) {
        if (!repeated) {
            usual = Math.max(now - begun, usual - usual / MEMORY);
        }
        if (now - asked <= usual) {
            nanos = within(MARGIN * usual);
        }
    }

    /**
     * A node has answered that waits for others, too. A message that is lost anywhere delays it, which must not make everybody wait
     * longer for the next one that is lost: so the shortest time counts, from the question before this one, as a whole step lies
     * between two.
     */
    public void answeredInTime(long now) {
        if (before != NEVER) {
            long took = now - before;
            usual = usual == 0 ? took : Math.min(took, usual + usual / MEMORY);
            nanos = within(MARGIN * usual);
        }
    }

    private long within(long time) {
        return Math.max(retry.leastNanos(), Math.min(retry.mostNanos(), time));
    }
}
