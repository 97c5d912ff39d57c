package laconic.script.process;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import laconic.node.Report;
import laconic.process.Notice;
import laconic.script.message.LoopRequest;
import laconic.script.worker.Peers;

/** Asks all workers for a checkpoint of one round, when a run stops. Gossiping peers first take their mean. */
final class CommonStop {

    /** The peers' mean takes at most as long as so many turns. */
    private static final int MEAN_TURNS = 16;

    private static final Duration MEAN_OF_STOP_MAX = Duration.ofMinutes(2);

    private final PublishedState published;
    private final Peers peers;
    private final WholeModels models;
    private final RoundTimes times;
    private final int hub;
    private volatile boolean gossips;

    /** The round before which the peers take their mean for a stop; null for none. */
    private volatile Long stopRound;

    /** The file of that mean, until it is taken. The peers drift apart again in the later rounds. */
    private final AtomicReference<CompletableFuture<Report.ModelFile>> stopModel = new AtomicReference<>();

    /** @param hub the number of the hub's node */
    CommonStop(PublishedState published, Peers peers, WholeModels models, RoundTimes times, int hub) {
        this.published = published;
        this.peers = peers;
        this.models = models;
        this.times = times;
        this.hub = hub;
    }

    /** Call it after {@link WholeModels#onRound}. */
    void onRequest(ScriptRequest.Steps steps) {
        gossips = steps.gossips();
        if (stopRound != null && stopRound == steps.round()) {
            stopModel.set(models.newestModel(0));
        }
    }

    /** As {@link TrainingLoop#requestCheckpoints}. */
    void requestCheckpoints() {
        long roundNanos = times.roundNanos();
        long round = models.round() + (roundNanos < RoundTimes.QUICK_ROUND_NANOS ? 2 : 1);
        long meanNanos = gossips ? requestMeanOfStop(round) : 0;
        CompletableFuture<?> all = peers.all(new LoopRequest.Checkpoint(round));
        long patience = Math.min(times.lastTurn().toNanos(), RoundTimes.QUICK_ROUND_NANOS + 3 * roundNanos);
        StopCheckpoint.within(Notice.current().limit(Notice.Wait.COMMON_CHECKPOINT, patience + meanNanos), all);
        if (published.checkpoints.begun() != null) {
            StopCheckpoint.within(
                    Notice.current().limit(Notice.Wait.COMMON_CHECKPOINT, times.stopNanos() - patience), all);
        }
    }

    /** Returns the time that the mean may take; 0 if the stop has no time for one. The checkpoint matters more. */
    private long requestMeanOfStop(long round) {
        long nanos = MEAN_TURNS * times.turnNanos();
        long needed = nanos + 3 * times.roundNanos();
        if (nanos > MEAN_OF_STOP_MAX.toNanos()
                || Notice.current().limit(Notice.Wait.COMMON_CHECKPOINT, needed) < needed) {
            return 0;
        }
        stopRound = round;
        peers.call(hub, new LoopRequest.WantMean(round));
        return nanos;
    }

    /** The file of the peers' mean; null for none, and after the first call. */
    CompletableFuture<Report.ModelFile> takeModel() {
        return stopModel.getAndSet(null);
    }
}
