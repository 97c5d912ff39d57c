package laconic.script.message;

import java.util.Map;
import laconic.script.choice.Calibration;
import laconic.script.deal.Hand;

/**
 * The hub's answer to a {@link Note}.
 *
 * @param effectiveWorkers as {@link laconic.script.deal.Dealer#effectiveWorkers}; 0 if nothing is dealt
 * @param decision null unless the hub has chosen settings
 * @param arrivedRound the messages of earlier rounds have arrived everywhere, so their times can be summed
 * @param pin null if the hub does not know
 * @param jumps what the hub knows of {@link Note.Status#jump}s
 * @param isExcused whether the run goes on without this worker's script, while that starts again
 * @param reachable the number of workers that the hub can reach. No worker learns that in another way
 */
public record Board(
        Map<Integer, Hand.Board> hands,
        double effectiveWorkers,
        Calibration.Decision decision,
        long arrivedRound,
        Pin pin,
        Jumps jumps,
        boolean isExcused,
        int reachable) {

    /**
     * @param areInDoubt whether a worker's jump may have spoiled the model, so that the model from before that jump must stay
     * @param heard this worker's newest jump that the hub has heard of
     */
    public record Jumps(boolean areInDoubt, long heard) {}

    /** What a worker does with its checkpoint while the model may lack a site. */
    public enum Pin {
        NONE,
        /** It writes one more, and keeps that. */
        NEXT,
        /** It keeps the one that it has. */
        LAST
    }
}
