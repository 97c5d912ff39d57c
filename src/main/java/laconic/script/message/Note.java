package laconic.script.message;

import java.util.List;
import java.util.Map;
import laconic.node.Effort;
import laconic.node.event.Gpus;
import laconic.node.event.Logged;
import laconic.node.event.Tally;
import laconic.node.event.WorkerNames;
import laconic.script.choice.Calibration;
import laconic.script.deal.Hand;

/**
 * What a worker tells the hub beside the rounds. {@code timings}, {@code meter} and {@code logged} are null without news.
 *
 * @param hands by lane
 * @param site null for common data, and in most notes
 */
public record Note(
        Status status,
        Map<Integer, Hand.Note> hands,
        Calibration.Timings timings,
        Meter meter,
        SiteNote site,
        Logged logged)
        implements LoopRequest.ToHub<Board> {

    /** A note without logged numbers. */
    public Note(Status status, Map<Integer, Hand.Note> hands, Calibration.Timings timings, Meter meter, SiteNote site) {
        this(status, hands, timings, meter, site, null);
    }

    public Note withoutHands() {
        return new Note(status, Map.of(), timings, meter, site, logged);
    }

    /**
     * @param kept the round of the worker's newest checkpoint; 0 for none
     * @param jump the round of the worker's newest update that was far beyond its recent ones, and has gone out because other workers had
     *     such updates too; 0 for none, or if it has done no harm
     * @param early where and why the script has ended before its last step; else null
     * @param tally null until the script has ended
     * @param name null if neither the machine nor the site has one
     * @param lacksScript whether the script has died or failed, and no new process is ready
     */
    public record Status(long kept, long jump, String early, Tally tally, WorkerNames.Name name, boolean lacksScript) {
        public static final Status NONE = new Status(0, 0, null, null, null);

        /** The status of a worker with a script. */
        public Status(long kept, long jump, String early, Tally tally, WorkerNames.Name name) {
            this(kept, jump, early, tally, name, false);
        }

        public Status withoutScript() {
            return new Status(kept, jump, early, tally, name, true);
        }
    }

    /** The measurements since the last ones. {@code roundTrip} is the seconds of the last note; NaN for none. */
    public record Meter(
            TimeSpent spent, Effort effort, LinkClock.Reading link, double roundTrip, List<Gpus.Gpu> gpus) {}
}
