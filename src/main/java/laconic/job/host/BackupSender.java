package laconic.job.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Decides when this machine sends its {@link Backup}. A leader that trains sends the periodic ones. Under any other leader all machines
 * offer theirs, and the keeper takes one. After an early end every machine sends its checkpoint, unless the keeper has one that is as new.
 */
final class BackupSender {
    static final Duration TICK = Duration.ofSeconds(1);

    private static final int TICKS_BETWEEN_OFFERS = 5;
    private static final int TICKS_AFTER_FAILURE = 30;

    /** After an early end a leader that trains goes first, because it has the newest rows. */
    private static final int TICKS_FOR_LEADER = 5;

    private static final String TASK = "take the checkpoint";

    private final Backup backup;
    private final KeeperClient keeper;
    private int pause;
    private int ticksSinceEnd;
    /** The time of the last change in the checkpoint's folder, as of the last backup. */
    private long sent;

    BackupSender(Backup backup) {
        this.backup = backup;
        keeper = backup.keeper();
    }

    /** Call it at each {@link #TICK} while the run has a leader. */
    void tick(Backup.Source source, boolean leads, boolean leaderTrains) {
        boolean hasEnded = source.copy().hasEnded();
        ticksSinceEnd = hasEnded ? ticksSinceEnd + 1 : 0;
        if (ticksSinceEnd == 1) {
            pause = leaderTrains ? TICKS_FOR_LEADER : 0;
            sent = 0;
        }
        boolean isTurn = hasEnded || leads || !leaderTrains;
        if (pause-- > 0 || !isTurn) {
            return;
        }
        pause = hasEnded ? 0 : TICKS_BETWEEN_OFFERS;
        Optional<Path> folder = backup.checkpointOf(source.copy());
        long written = folder.map(each -> each.toFile().lastModified()).orElse(sent);
        boolean isAnswered = written == sent
                || keeper.persist(TASK, Duration.ZERO, () -> {
                    boolean isDue = hasEnded
                            ? Backup.isComplete(folder.get())
                            : keeper.stock().isDue();
                    if (isDue && backup.send(source, true)) {
                        sent = written;
                    }
                });
        pause = isAnswered ? pause : TICKS_AFTER_FAILURE;
    }

    /** For a machine that is about to end. */
    void sendLast(Backup.Source source) {
        keeper.persist(TASK, Duration.ZERO, () -> {
            while (!backup.send(source, true) && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(TICK.toNanos());
            }
        });
    }

    /**
     * For a leader at an early end. Returns whether the keeper has a backup that covers the wanted one, from whichever machine.
     *
     * @param own empty if this machine trains nothing
     * @param timeout for an absent keeper, and for a backup that does not begin to arrive
     */
    boolean secure(Optional<Backup.Source> own, BackupVersion wanted, Duration timeout) {
        if (own.isPresent() && !keeper.persist(TASK, timeout, () -> backup.send(own.get(), false))) {
            return false;
        }
        long began = System.nanoTime();
        while (true) {
            try {
                Keeper.Stock stock = keeper.stock();
                if (stock.version().covers(wanted)) {
                    return true;
                }
                began = stock.isArriving() ? System.nanoTime() : began;
            } catch (IOException e) {
                // The keeper may return within the time-out.
            }
            if (System.nanoTime() - began >= timeout.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(TICK.toNanos());
        }
    }
}
