package laconic.script.hub;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import laconic.script.message.Note;

/** Follows the scripts that start again, and decides when the run goes on without one. {@link laconic.script.worker.Restart} is the other end. */
final class Restarts {

    /** Rows that no other worker can train are worth a short wait. A lost machine holds up the run for about as long. */
    private static final long OWN_ROWS_NANOS = 8_000_000_000L;

    /** For each worker without a script, when the hub first heard of that. */
    private final Map<Integer, Long> since = new HashMap<>();

    /** The workers whose scripts train, or are ready to. Without one, the rounds would race on with no step in them. */
    private final BitSet training = new BitSet();

    private final BitSet givenUp = new BitSet();

    /**
     * Returns whether the run goes on without this worker's script.
     *
     * @param hasOwnRows whether no other worker can take its batches
     */
    boolean hear(int worker, Note note, boolean hasOwnRows, long nanos) {
        if (!note.status().lacksScript()) {
            if (since.remove(worker) != null || !note.hands().isEmpty()) {
                training.set(worker);
            }
            givenUp.clear(worker);
            return false;
        }
        training.clear(worker);
        long waited = nanos - since.computeIfAbsent(worker, absent -> nanos);
        return !training.isEmpty() && (!hasOwnRows || waited >= OWN_ROWS_NANOS);
    }

    /** Returns true once for each restart. */
    boolean giveUp(int worker) {
        boolean isNew = !givenUp.get(worker);
        givenUp.set(worker);
        return isNew;
    }

    boolean isAnyGivenUp() {
        return !givenUp.isEmpty();
    }

    void onLost(int worker) {
        since.remove(worker);
        training.clear(worker);
        givenUp.clear(worker);
    }

    /** The workers without a script. */
    BitSet workers() {
        return since.keySet().stream().collect(BitSet::new, BitSet::set, BitSet::or);
    }
}
