package laconic.app.join;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.process.TrainingLoop;

/** Prints how far this machine's workers have caught up with the model. */
final class FetchNotices {

    private static final long EVERY_SECONDS = 10;

    private FetchNotices() {}

    /** Goes on until the command ends. */
    static void start(ClusterProgram workers, Consumer<String> notices) {
        workers.loops()
                .map(TrainingLoop::takeReturnNotice)
                .filter(Objects::nonNull)
                .forEach(notices);
        CompletableFuture.delayedExecutor(EVERY_SECONDS, TimeUnit.SECONDS).execute(() -> start(workers, notices));
    }
}
