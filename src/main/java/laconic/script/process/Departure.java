package laconic.script.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.process.Notice;
import laconic.process.Work;
import laconic.script.message.RemoteCalls;
import laconic.script.worker.Loop;
import laconic.script.worker.Peers;

/** A worker's way out of a run that goes on: its script reports the last steps, and then its node hands over. */
final class Departure {

    private final LoopProcess process;
    private final Peers peers;
    private final RoundTimes times;
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile boolean leaving;
    private volatile boolean hasDeparted;

    Departure(LoopProcess process, Peers peers, RoundTimes times) {
        this.process = process;
        this.peers = peers;
        this.times = times;
    }

    /** As {@link TrainingLoop#depart}. */
    CompletableFuture<Void> begin() {
        Notice notice = Notice.current();
        CompletableFuture<Void> sent = process.depart()
                .orTimeout(notice.limit(Notice.Wait.LAST_STEPS, times.lastTurn().toNanos()), TimeUnit.NANOSECONDS);
        sent.exceptionally(late -> null).thenRun(() -> {
            leaving = true;
            peers.node().ifPresentOrElse(RemoteCalls::wake, this::onLeft);
        });
        CompletableFuture<Void> departed = left.thenCompose(gone -> sent)
                .thenRun(() -> hasDeparted = true)
                .orTimeout(notice.limit(Notice.Wait.HANDOVER, times.stopNanos()), TimeUnit.NANOSECONDS);
        return Work.during("handing over", departed);
    }

    /** As {@link Loop#isLeaving}. */
    boolean isLeaving() {
        return leaving && !left.isDone();
    }

    void onLeft() {
        left.complete(null);
    }

    boolean hasDeparted() {
        return hasDeparted;
    }
}
