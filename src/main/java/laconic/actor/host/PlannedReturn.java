package laconic.actor.host;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.node.event.RunEvent.WentBack;

/** Corrects a continued run's warning of lost nodes. The nodes themselves cannot tell a stop or an end from a power cut. */
public final class PlannedReturn implements UnaryOperator<Report> {

    private final WentBack.After after;

    /** The nodes that have returned since the stop. Their next loss is a real one. */
    private final Set<Integer> returned = ConcurrentHashMap.newKeySet();

    /** @param after null for a run that had ended */
    public PlannedReturn(WentBack.After after) {
        this.after = after;
    }

    @Override
    public Report apply(Report report) {
        if (report instanceof Report.Script it && it.event() instanceof WentBack back && returned.add(back.who())) {
            boolean lacksCheckpoint = back.round() < 0 && (after == null || after == WentBack.After.ORDERLY_STOP);
            RunEvent event = after == null && !lacksCheckpoint
                    ? new RunEvent.Remark("The run had ended, and is trained longer.")
                    : new WentBack(back.who(), back.round(), lacksCheckpoint ? WentBack.After.HASTY_STOP : after);
            return new Report.Script(it.worker(), it.round(), event);
        }
        return report;
    }
}
