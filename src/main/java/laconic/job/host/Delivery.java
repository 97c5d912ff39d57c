package laconic.job.host;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.network.ClusterException;
import laconic.store.Parcel;

/**
 * Gives the {@link Keeper} what would vanish with this machine at the run's end: the run directory, and the files that the script has written.
 *
 * @param work the folder in which the script runs
 * @param mark a file that exists while the script's files are owed to the keeper. Older files are not the script's
 * @param own Laconic's folders, which may lie in {@code work}
 */
record Delivery(KeeperClient keeper, String machine, Path work, Path mark, List<Path> own) {
    /** A machine with the only copy of a finished run's files waits so long for the keeper. */
    static final Duration LAST_COPY = Duration.ofDays(1);

    /** A site's files never travel. */
    void onTraining(Experiment experiment) {
        try {
            if (experiment.hasOwnData()) {
                keeper.notices()
                        .accept(
                                "with data=\"own\" the keeper gets neither this machine's checkpoints nor its script's files");
            } else if (!Files.exists(mark)) {
                Files.createFile(mark);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the keeper has the run directory. */
    boolean sendRun(RunCopy copy, Duration timeout) {
        return keeper.persist("take the result in " + copy.directory(), timeout, () -> {
            if (keeper.status().state() == KeeperStatus.State.FINISHED) {
                return;
            }
            try (Parcel parcel = new Parcel()) {
                parcel.add("", Path.of(copy.directory()), name -> !name.startsWith("checkpoint/"));
                keeper.store(Keeper.RUN, parcel);
            }
            if (copy.state().isOver()) {
                keeper.report(KeeperStatus.finished(copy.exitCode()));
            }
        });
    }

    /** Returns whether the keeper has the script's files. */
    boolean sendFiles(Duration timeout) {
        return !Files.exists(mark)
                || keeper.persist("take the script's files in " + work, timeout, () -> {
                    try (Parcel parcel = new Parcel()) {
                        parcel.add("", work, this::isOfScript);
                        keeper.store(Keeper.FILES + machine, parcel);
                    }
                });
    }

    /** A file without a time is wanted, so that the parcel sends it or names it. */
    private boolean isOfScript(String name) {
        File file = new File(work.toFile(), name);
        long written = file.lastModified();
        return (written == 0 && !file.exists() || written >= mark.toFile().lastModified())
                && !name.contains("__pycache__/")
                && own.stream().noneMatch(each -> (file + "/").startsWith(each + "/"));
    }

    /**
     * A machine's last task.
     *
     * @param hasLed whether this machine has the copy's run directory
     * @throws ClusterException if the keeper lacks a part of a finished run
     */
    void conclude(RunCopy copy, boolean hasLed) throws ClusterException, IOException {
        boolean isOver = copy.state().isOver();
        Duration timeout = isOver ? LAST_COPY : Duration.ZERO;
        boolean isComplete = (!hasLed || sendRun(copy, timeout)) && sendFiles(timeout);
        if (isOver && !isComplete) {
            throw ClusterException.notFinished("the run has finished, but the keeper lacks this machine's files");
        }
        if (isOver) {
            Files.deleteIfExists(mark);
        }
    }
}
