package laconic.script.process;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import laconic.node.FetchProgress;
import laconic.node.event.RunEvent;

/** Says how far a returning worker has got, until it takes part in the rounds. */
final class ReturnProgress {

    private final int worker;
    private final PublishedState published;
    private final AtomicReference<String> notice = new AtomicReference<>();
    private final AtomicBoolean isCatchingUp = new AtomicBoolean();
    private boolean isHopeless;

    ReturnProgress(int worker, PublishedState published) {
        this.worker = worker;
        this.published = published;
    }

    /** A worker that cannot catch up is also named in the run's warnings. */
    void onFetch(FetchProgress progress) {
        notice.set("this machine " + progress.text());
        isCatchingUp.set(true);
        if (progress.isHopeless() && !isHopeless) {
            isHopeless = true;
            published.notices.add(new RunEvent.Warning("Worker " + worker + " " + progress.text() + "."));
        }
    }

    /** The run has begun without this worker, and now asks for its first steps. */
    void onFirstRequest() {
        isCatchingUp.set(true);
    }

    /** @param hasLeft whether the script has no more steps */
    void onReport(boolean hasLeft) {
        if (isCatchingUp.getAndSet(false) && !hasLeft) {
            notice.set("this machine has the model, and worker " + worker + " takes part in the rounds");
        }
    }

    /** As {@link TrainingLoop#takeReturnNotice}. */
    String takeNotice() {
        return notice.getAndSet(null);
    }
}
