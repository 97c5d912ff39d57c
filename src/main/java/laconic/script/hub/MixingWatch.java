package laconic.script.hub;

import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.gossip.Spread;

/** Shows how far gossiping peers are apart, and warns once if they do not mix. */
final class MixingWatch {

    /** The largest {@link Spread#share} of peers that mix. Four peers with different classes have about 0.1, and peers that never mix 0.4. */
    private static final double APART = 0.25;

    /** In its first turns the mean has hardly moved. */
    private static final double TURNS_MIN = 50;

    /** Peers are apart for a moment after the rounds have waited. So the warning needs so many measurements in a row. */
    private static final int PERSISTENT = 3;

    private final Supplier<Spread> spread;
    private final Consumer<RunEvent> events;
    private Spread last;
    private int apart;
    private boolean hasWarned;

    MixingWatch(Supplier<Spread> spread, Consumer<RunEvent> events) {
        this.spread = spread;
        this.events = events;
    }

    /** @param turns of the worker that has had the most */
    void onReport(LoopProgress progress, double turns) {
        Spread now = spread.get();
        progress.lines().forEach(line -> line.set(LoopProgress.Field.PEER_DISTANCE_SHARE, now.share()));
        if (!now.equals(last) && turns >= TURNS_MIN) {
            apart = now.share() > APART ? apart + 1 : 0;
        }
        last = now;
        if (apart >= PERSISTENT) {
            warnIfApart();
        }
    }

    void warnIfApart() {
        double share = spread.get().share();
        if (share > APART && !hasWarned) {
            hasWarned = true;
            events.accept(
                    new RunEvent.Warning(
                            "The peers do not agree: their distance from their mean is "
                                    + Math.round(100 * share)
                                    + " % of the way that the mean has moved. So they learn little from each other."
                                    + " With signs, method.consensus-step should be from 0.3 to 0.6. More edges or more rounds help, too."));
        }
    }
}
