package laconic.script.process;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import laconic.node.Report;
import laconic.process.Notice;
import laconic.process.Work;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.worker.CommonCheckpoint;
import laconic.script.worker.Peers;

/** Asks all workers for a checkpoint of one round, when a run stops. Gossiping peers first take their mean. */
final class CommonStop {

    /** The peers' mean takes at most as long as so many turns. */
    private static final int MEAN_TURNS = 16;

    private static final Duration MEAN_OF_STOP_MAX = Duration.ofMinutes(2);

    /** A second request comes so much earlier, but at most so many rounds. */
    private static final long LEAD_NANOS = 1_000_000_000;

    private static final int LEAD_MAX = 30;

    /** The wait until all workers know the step of the stop. Nothing is lost without that. */
    private static final long AGREEMENT_NANOS = 2_000_000_000;

    /** The calls to all workers. A worker that is lost or returning answers null. */
    private record Answers<R>(List<CompletableFuture<R>> calls) {
        CompletableFuture<Void> all() {
            return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
        }

        List<R> arrived() {
            return calls.stream()
                    .map(each -> each.getNow(null))
                    .filter(Objects::nonNull)
                    .toList();
        }
    }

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

    /**
     * As {@link TrainingLoop#checkpointAll}. If the round does not come, each worker will write the model that it holds. That ends its
     * training, so a stop that may be refused tries the disks first.
     *
     * @param hasCheckpoints false if a single server stores the model, and the scripts only their states
     * @param drains whether the scripts need a turn without steps first, because no dealer would give out their unsent steps again
     * @return null if nothing is written, and nothing is known to be in the way
     */
    KeptAtStop checkpointAll(boolean hasCheckpoints, boolean hasOwnData, boolean drains, boolean mayRefuse) {
        try (Work _ = Work.begin("waiting for the workers' checkpoint")) {
            return keep(hasCheckpoints, hasOwnData, drains, mayRefuse);
        }
    }

    private KeptAtStop keep(boolean hasCheckpoints, boolean hasOwnData, boolean drains, boolean mayRefuse) {
        CommonCheckpoint rule = new CommonCheckpoint(hasOwnData || gossips);
        Answers<LoopRequest.Saved> saved =
                hasCheckpoints ? requestOneRound(drains ? drainRounds() : 0, mayRefuse) : new Answers<>(List.of());
        KeptAtStop kept = rule.of(saved.arrived()).orElse(null);
        boolean isInDoubt = kept == null
                || kept.isWritten() && rule.needsAll() && !saved.all().isDone();
        if (mayRefuse && isInDoubt) {
            kept = probe(rule).orElse(kept);
        }
        if (kept instanceof KeptAtStop.Written written) {
            LoopRequest.StopAt stop = new LoopRequest.StopAt(CommonCheckpoint.round(saved.arrived()), written.step());
            await(AGREEMENT_NANOS, peers.all(stop));
        } else if (mayRefuse && kept != null) {
            stopRound = null;
            stopModel.set(null);
            peers.all(new LoopRequest.TrainOn());
        }
        return kept;
    }

    /** 0 if the stop has no time for a turn. The checkpoint matters more. */
    private int drainRounds() {
        long needed = times.turnNanos() + 4 * times.roundNanos();
        long allowed = Notice.current()
                .limit(Notice.Wait.COMMON_CHECKPOINT, times.lastTurn().toNanos());
        return gossips || needed > allowed ? 0 : times.turnRounds() + 1;
    }

    /** Quick rounds may outrun a request. The continued run would then move a model, so a second request names a later round. */
    private Answers<LoopRequest.Saved> requestOneRound(int drainRounds, boolean mayRefuse) {
        int lead = drainRounds + (times.roundNanos() < RoundTimes.QUICK_ROUND_NANOS ? 2 : 1);
        Answers<LoopRequest.Saved> saved = request(lead, mayRefuse);
        boolean mayRepeat =
                !gossips && !Notice.current().isRunning() && saved.all().isDone();
        return mayRepeat && !CommonCheckpoint.areOfOneRound(saved.arrived())
                ? request(lead + (int) Math.min(LEAD_MAX, LEAD_NANOS / times.roundNanos()) + 1, mayRefuse)
                : saved;
    }

    /** Gives up early if the rounds stand still. */
    private Answers<LoopRequest.Saved> request(int lead, boolean mayRefuse) {
        long roundNanos = times.roundNanos();
        long round = models.round() + lead;
        long meanNanos = gossips ? requestMeanOfStop(round) : 0;
        Answers<LoopRequest.Saved> saved = new Answers<>(peers.each(new LoopRequest.Checkpoint(round, mayRefuse)));
        long patience =
                Math.min(times.lastTurn().toNanos(), RoundTimes.QUICK_ROUND_NANOS + Math.max(3, lead + 1) * roundNanos);
        await(patience + meanNanos, saved.all());
        if (published.checkpoints.begun() != null) {
            await(times.stopNanos() - patience, saved.all());
        }
        return saved;
    }

    private Optional<KeptAtStop> probe(CommonCheckpoint rule) {
        Answers<LoopRequest.Stopped> probed = new Answers<>(peers.each(new LoopRequest.ProbeDisk()));
        CompletableFuture<Void> suffices = new CompletableFuture<>();
        probed.calls.forEach(call -> call.thenAccept(answer -> {
            if (answer != null && answer.kept() == null && !rule.needsAll()) {
                suffices.complete(null);
            }
        }));
        await(times.stopNanos(), CompletableFuture.anyOf(suffices, probed.all()));
        return rule.ofProbes(probed.arrived());
    }

    private static void await(long nanos, CompletableFuture<?> answers) {
        Notice.current().await(Notice.Wait.COMMON_CHECKPOINT, Duration.ofNanos(nanos), answers);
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
