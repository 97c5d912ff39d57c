package laconic.node.event;

import java.util.Collection;

/**
 * The steps of a script that has ended, or of all scripts.
 *
 * @param asked by the script; 0 if not known, as when it has left a loop over epochs early
 * @param reached the script's last step
 * @param lost those of its steps that were in an accident, and that nobody has taken again
 * @param numbersInStep how many of a dealer's numbers make a step
 * @param isRetired whether the worker gets no more steps, because it has had too many accidents
 */
public record Tally(long asked, long reached, double lost, double numbersInStep, boolean isRetired)
        implements RunEvent {

    /** The tally of a run; null without any. */
    public static Tally of(Collection<Tally> scripts) {
        return scripts.stream().reduce(Tally::and).orElse(null);
    }

    private Tally and(Tally other) {
        return new Tally(
                Math.max(asked, other.asked),
                Math.max(reached, other.reached),
                lost + other.lost,
                Math.max(numbersInStep, other.numbersInStep),
                isRetired && other.isRetired);
    }
}
