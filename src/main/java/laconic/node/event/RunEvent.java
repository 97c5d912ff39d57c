package laconic.node.event;

import java.util.List;
import java.util.Locale;

/** What a {@link laconic.node.Report.Script} tells of a run. A server's log stores these records by their names, so a changed record needs a new name. Run directories and earlier logs also store the sentences in the constants, so those cannot change. */
public sealed interface RunEvent
        permits RunEvent.Output,
                RunEvent.Bar,
                RunEvent.Understood,
                RunEvent.Exit,
                RunEvent.Refused,
                RunEvent.Untrained,
                RunEvent.Lacking,
                RunEvent.Vanished,
                RunEvent.Skipped,
                RunEvent.Accident,
                RunEvent.LossAlarm,
                RunEvent.Awaited,
                RunEvent.Evaluates,
                RunEvent.Replay,
                RunEvent.News,
                RunEvent.Trouble,
                LoopProgress,
                Logged.Lines,
                Validation,
                SiteTable,
                WorkerNames,
                Gpus,
                Fault.FirstStep,
                Tally {

    /** The words for the user. Only code that prints or stores them calls this. */
    default String text() {
        return "";
    }

    /** Lines that a script has printed. */
    record Output(String text) implements RunEvent {}

    /** The line that a script has not ended, such as a progress bar; empty if there is none any more. */
    record Bar(String text) implements RunEvent {}

    /** What Laconic has detected about the training loop. */
    record Understood(String text) implements RunEvent {}

    /** A script has failed. It may have been restarted. */
    record Exit(int code, String text) implements RunEvent {}

    /** The run ends because a script is refused, and no worker has taken a step under this hub. */
    record Refused(String text) implements RunEvent {}

    /** The dealers' numbers that the final model lacks, over the whole run. */
    record Untrained(long lost, long leftOut) implements RunEvent {}

    /**
     * Whom the final model may lack.
     *
     * @param clause on the sites that the model may have forgotten, or the peers that their mean lacks; null for none
     * @param vanished the workers at their own pace that have fallen silent without handing over their last steps
     */
    record Lacking(String clause, List<Integer> vanished) implements RunEvent {

        public static final Lacking NOBODY = new Lacking(null, List.of());

        public Lacking and(Lacking later) {
            return new Lacking(later.clause == null ? clause : later.clause, later.vanished);
        }
    }

    /** A worker at its own pace is lost, and has not handed over its last steps. */
    record Vanished(int worker) implements RunEvent {}

    /**
     * A worker has skipped steps, and no other worker takes them. The scripts may tell that several times.
     *
     * @param from the first of these steps; negative for an absent machine, whose rounds the run counts
     * @param until the step at which the worker went on; {@link #END} if it never did
     * @param fromEpoch in epochs, such as 1.5
     */
    record Skipped(int worker, long from, long until, double fromEpoch, double untilEpoch) implements RunEvent {

        public static final int END = Integer.MAX_VALUE;
    }

    /** A worker's state was not finite, or its update was far too large. A warning has the words. */
    record Accident(boolean isSetAside) implements RunEvent {}

    /** The training loss has become far higher than at first, or has fallen again. Another event has the words. */
    record LossAlarm(boolean isOn) implements RunEvent {}

    /** The sites or workers for which the others wait, while nobody takes a step. Empty once the run goes on. */
    record Awaited(List<String> names) implements RunEvent {}

    /** A worker's script has begun or ended an evaluation that lasts for seconds. */
    record Evaluates(boolean isOn) implements RunEvent {}

    /** Encloses the reports of earlier servers. A restarted server repeats them for the tables, but the user has read them. */
    record Replay(boolean isOn) implements RunEvent {}

    /** A line for the terminal and the log. */
    sealed interface News extends RunEvent
            permits Remark,
                    LossRise,
                    Chosen,
                    PaceSetter,
                    Limit,
                    SlowUplink,
                    RecoveredUplink,
                    Devices,
                    Fault,
                    Fault.Healed {}

    /** A sentence on a worker's script, such as the step at which it goes on. */
    record Remark(String text) implements News {}

    /** A sentence on a training loss that has risen. That may be the script's wish, so it is no warning. */
    record LossRise(String text) implements News {

        /** The file of the model from before a jump, in the run directory. */
        public static final String EARLIER_MODEL = "model-earlier.safetensors";
    }

    /** The automatic settings, which replace any earlier ones. {@code keys} are lines of an experiment file. */
    record Chosen(String explained, String keys) implements News {

        public static final String OPENING = "Laconic has chosen ";

        @Override
        public String text() {
            return OPENING + explained;
        }
    }

    /** The others wait for a worker for a share of their time. The host may be empty. */
    record PaceSetter(int worker, String host, double share) implements News {
        @Override
        public String text() {
            return "The pace is set by worker " + worker + (host.isEmpty() ? "" : " on " + host)
                    + ": the others wait for it for " + Math.round(100 * share)
                    + " % of their time. With pace=\"own\" in laconic.sync or laconic.prepare, nobody waits.";
        }
    }

    record SlowUplink(int worker, Rates rates) implements News {

        /** The part of {@link MeasuredLinks} that a server's log stores. */
        public record Rates(double slowest, double downlink, double uplink, double roundTrip) {}

        public static SlowUplink of(int worker, MeasuredLinks links) {
            return new SlowUplink(
                    worker, new Rates(links.slowest(), links.downlink(), links.uplink(), links.roundTrip()));
        }

        @Override
        public String text() {
            String words = "Worker %d has a slow uplink: %.3g Mbit/s, where the slowest downlink has %.3g."
                    + " It gets every answer, and sends only as much as its link allows.";
            return String.format(Locale.ROOT, words, worker, rates.uplink / 1e6, rates.downlink / 1e6);
        }
    }

    /** Ends a {@link SlowUplink}. The rate is in bits a second. */
    record RecoveredUplink(int worker, double uplink) implements News {
        @Override
        public String text() {
            String words = "The uplink of worker %d is no longer slow: it carries at least %.3g Mbit/s."
                    + " The worker sends as much as the others again.";
            return String.format(Locale.ROOT, words, worker, uplink / 1e6);
        }
    }

    /** A warning for the reader of the result. */
    sealed interface Trouble extends RunEvent {}

    record Warning(String text) implements Trouble {}

    /** A training loop's state was damaged or missing, and no other worker could give it back. */
    record LostState(String text) implements Trouble {}

    /** A slice's server was lost with the worker {@code before}. */
    record SliceLost(int slice, int before, int next, long round, long modelRound) implements Trouble {

        public static final String ANEW = " The server's momentum and unsent updates begin anew there.";
        public static final String SENTENCE =
                "Slice %s of the server was lost with worker %s. Worker %s continues it in round %s, from its model of round %s.";

        /** In place of this event, if the owner has removed the machine of {@code before}. */
        public Warning afterRemoval() {
            String words = "Worker %s continues slice %s of the server in round %s, because worker %s was removed.";
            return new Warning(words.formatted(next, slice, round, before) + ANEW);
        }

        @Override
        public String text() {
            return SENTENCE.formatted(slice, before, next, round, modelRound) + ANEW;
        }
    }

    /**
     * Nodes begin again from their disks.
     *
     * @param who a peer, {@link #SERVER}, {@link #WORKERS} or {@link #PEERS}
     * @param round of the checkpoint; −1 for none
     */
    record WentBack(int who, long round, After after) implements Trouble {

        public static final int SERVER = -1;
        public static final int WORKERS = -2;
        public static final int PEERS = -3;

        /** In the order of {@link After}. */
        public static final List<String> RETURNS = List.of(
                " lost. The run returns to ",
                " stopped. The run returns to ",
                " stopped. The run continues from ",
                " ended by the last failure. The run returns to ");

        public enum After {
            LOSS,
            /** A stop that has cost rounds. */
            HASTY_STOP,
            ORDERLY_STOP,
            /** The last command has ended with an error, but has lost no machine. */
            FAILURE
        }

        @Override
        public String text() {
            String how = RETURNS.get(after.ordinal());
            String where =
                    round < 0 ? "its start" : (who <= WORKERS ? "their" : "its") + " checkpoint of round " + round;
            return switch (who) {
                case SERVER -> "The server was" + how + where + ".";
                case WORKERS ->
                    "All workers were" + how + where + (round < 0 ? ", for they have no checkpoint" : "")
                            + ", without their unsent updates." + SliceLost.ANEW;
                case PEERS -> "All peers were" + how + where + ".";
                default -> "Peer " + who + " and its neighbours were" + how + where + " there.";
            };
        }
    }

    /** Further batches of lost or silent workers were trained twice, or are missed. {@code soFar} counts those of one hub. */
    record Batches(boolean areMissed, long more, long soFar) implements Trouble {

        public static final String REPEATED =
                "Batches of an absent or silent worker were trained again, because the model may lack them: ";
        public static final String MISSED =
                "The model may lack batches of an absent worker, whose epoch the others had left: ";

        @Override
        public String text() {
            return (areMissed ? MISSED : REPEATED) + (more < soFar ? more + " more, and " : "") + soFar + " so far.";
        }
    }
}
