package laconic.script.hub;

import java.util.Arrays;
import java.util.Optional;
import laconic.node.Report;
import laconic.node.event.Count;
import laconic.node.event.Fault;

/** Counts the rounds in which at most half of the workers have trained. The model then follows the data of these few. */
final class LowTurnout {

    private final int workersMin;
    private long count;
    private Report.RoundClosed first;

    /** @param workersMin the workers that suffice to train */
    LowTurnout(int workersMin) {
        this.workersMin = workersMin;
    }

    void onRound(Report.RoundClosed closed) {
        if (closed.missed()
                && 2 * Arrays.stream(closed.responders()).distinct().count()
                        <= Math.min(workersMin, closed.participants())) {
            count++;
            first = first == null ? closed : first;
        }
    }

    /** @param rounds all rounds of the run */
    Optional<String> warning(long rounds) {
        if (count == 0) {
            return Optional.empty();
        }
        return Optional.of("At most half of the workers trained in " + count + " of " + Count.of(rounds, "round")
                + ", first in round "
                + first.round() + " (only "
                + Fault.names(
                        Arrays.stream(first.responders()).distinct().boxed().toList())
                + "), so the model follows their data."
                + " The others were lost or late, or had ended: by break, or because only they call run.average().");
    }
}
