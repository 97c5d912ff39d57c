package laconic.job.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import laconic.actor.protocol.Control;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.job.training.RunFolder;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.socket.Threads;
import laconic.process.Timeouts;
import laconic.store.WorkerFolders;

/**
 * All that one machine does for a run with a {@link Keeper}. A run that trains never waits for the keeper.
 *
 * @param isStopFinal whether this command starts again by itself, as in a pod. It must then not continue a stopped run
 */
record Keeping(KeeperClient keeper, Backup backup, BackupSender sender, Delivery delivery, boolean isStopFinal) {
    private static final long POLL_NANOS = 3_000_000_000L;

    /** A takeover waits so long for the keeper. */
    private static final long GLANCE_MILLIS = 1000;

    private static final String AFTER_FINAL_STOP =
            "helm uninstall and the same helm install continue it; without Helm, give the keeper and all machines a new --run NAME";

    static final String UNASKED = "The keeper has not answered, so the run has gone on from the machines' checkpoints."
            + " The keeper may have had a newer one.";

    Keeping(Backup backup, Delivery delivery, boolean isStopFinal) {
        this(backup.keeper(), backup, new BackupSender(backup), delivery, isStopFinal);
    }

    /** Empty unless the environment names a keeper. */
    static Optional<Keeping> of(
            JoinCommand command,
            JoinSetup setup,
            SharedInvitation invitation,
            MachineIdentity identity,
            FileCopies files) {
        WorkerFolders workers = JoinMembers.ofEnvironment().recovery().workers();
        Path work = Path.of("").toAbsolutePath();
        List<Path> own = List.of(
                workers.root().getParent().normalize(),
                work.resolve(command.out == null ? RunFolder.RUNS : command.out).normalize());
        return KeeperClient.addressOfEnvironment()
                .map(address -> new KeeperClient(invitation, address, setup.notices()))
                .map(keeper -> new Keeping(
                        new Backup(keeper, workers, files, identity.file("backup")),
                        new Delivery(keeper, command.place.name(), work, identity.file("owes-files"), own),
                        System.getenv().containsKey("KUBERNETES_SERVICE_HOST")));
    }

    /** What continues the run after {@code laconic stop}. */
    String afterStop() {
        return isStopFinal ? AFTER_FINAL_STOP : RunFolder.JOIN_HINT;
    }

    /** Dismisses a machine that has missed the run's end, and so finds no leader. A command that is typed after a stop stays. */
    void watchForEnd(ElectionHost election) {
        Threads.daemon("laconic-keeper", () -> {
            boolean obeysStop = isStopFinal;
            while (!election.dismissal().isDone()) {
                Optional<KeeperStatus> status = election.standing().hearsLeader() ? Optional.empty() : status();
                if (status.isPresent()) {
                    obeysStop |= status.get().state() != KeeperStatus.State.STOPPED;
                    if (obeysStop && status.get().isFinal()) {
                        election.dismissal()
                                .complete(new Control.Dismiss(
                                        status.get().exitCode(), status.get().reason()));
                    }
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        });
    }

    private Optional<KeeperStatus> status() {
        try {
            return Optional.of(keeper.status());
        } catch (IOException e) {
            return Optional.empty(); // Whoever needs the keeper says so.
        }
    }

    /** @param source empty until this machine has workers */
    void sendBackups(ElectionHost election, Supplier<Optional<Backup.Source>> source) {
        Threads.daemon("laconic-backup", () -> {
            while (!election.dismissal().isDone()) {
                Standing standing = election.standing();
                source.get()
                        .filter(each ->
                                standing.hearsLeader() && !each.copy().state().isOver())
                        .ifPresent(each ->
                                sender.tick(each, standing.role() == Role.LEADER, FileDuty.isWithLeader(standing)));
                LockSupport.parkNanos(BackupSender.TICK.toNanos());
            }
        });
    }

    /** Whether the keeper says at once that the run has gone on since this copy. The copy's live machines then have an old model. */
    boolean hasNewerThan(RunCopy copy) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Threads.daemon("laconic-keeper", () -> {
            try {
                answer.complete(backup.isNewer(keeper.stock().version(), copy));
            } catch (IOException e) {
                answer.complete(false);
            }
        });
        return answer.completeOnTimeout(false, GLANCE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * For a leader without survivors, as {@link Backup#restore}. Empty if the keeper does not answer, and the machines may have a checkpoint.
     *
     * @param timeout for an absent keeper
     * @throws ClusterException if the run has ended for good, or if it would start over without the keeper's answer
     */
    Optional<RunCopy> restore(RunCopy known, History history, boolean trains, Duration timeout)
            throws ClusterException {
        boolean needsKeeper = !known.hasBegun()
                || trains && backup.ownRound(backup.versionOf(known, 0).session()) == 0;
        AtomicReference<KeeperStatus> status = new AtomicReference<>();
        AtomicReference<RunCopy> newest = new AtomicReference<>();
        // The other machines wait for the whole time-out, and must still be there if the run goes on.
        if (!keeper.persist("be asked for a checkpoint", needsKeeper ? timeout : timeout.dividedBy(2), () -> {
            status.set(isStopFinal ? keeper.status() : keeper.resume());
            newest.set(status.get().isFinal() ? known : backup.restore(known, history, trains));
        })) {
            if (needsKeeper) {
                throw ClusterException.notFinished("the keeper does not answer, and may have a checkpoint of this run");
            }
            return Optional.empty();
        }
        if (status.get().isFinal()) {
            throw new ClusterException(status.get().exitCode(), status.get().reason());
        }
        return Optional.of(newest.get());
    }

    /** For a machine that starts under a leader that trains nothing. No live machine may have the model. */
    void supplyCheckpoint(RunCopy known, History history) {
        keeper.persist(
                "be asked for a checkpoint",
                JoinMembers.ofEnvironment().joinTimeout().dividedBy(2),
                () -> backup.restore(known, history, true));
    }

    void onLead() {
        Threads.daemon("laconic-keeper", () -> report(KeeperStatus.UNFINISHED, Duration.ZERO));
    }

    /** Call before the others learn of the end. So a successor would make the result again if this machine were lost now. */
    void onFinished(RunCopy copy) {
        delivery.sendRun(copy, JoinMembers.ofEnvironment().recovery().serverTimeout());
    }

    /**
     * Returns false if the keeper lacks the run's training.
     *
     * @param own empty if this machine trains nothing
     * @param wanted the oldest backup that has that training; empty if the run has not trained
     * @param isStopped whether {@code laconic stop} has ended the run
     */
    boolean onEarlyEnd(
            Optional<Backup.Source> own, Optional<BackupVersion> wanted, Control.Dismiss why, boolean isStopped) {
        Duration timeout = isStopped ? Timeouts.current().reply() : Duration.ZERO;
        boolean isSafe = wanted.isEmpty() || sender.secure(own, wanted.get(), timeout);
        report(
                isStopped && isSafe
                        ? new KeeperStatus(
                                KeeperStatus.State.STOPPED,
                                why.exitCode(),
                                "laconic stop has ended the run; " + afterStop())
                        : new KeeperStatus(KeeperStatus.State.FAILED, why.exitCode(), why.reason()),
                timeout);
        return isSafe;
    }

    private void report(KeeperStatus status, Duration timeout) {
        keeper.persist("learn that the run is " + status.state().word(), timeout, () -> keeper.report(status));
    }
}
