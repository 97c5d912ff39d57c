package laconic.app.join;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import laconic.app.training.RunFolder;
import laconic.cluster.link.ElectionHost;
import laconic.cluster.link.SharedInvitation;
import laconic.cluster.link.Threads;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Control;
import laconic.experiment.BadInputException;
import laconic.store.WorkerFolders;
import laconic.timing.Timeouts;

/** All that one machine does for a run with a {@link Keeper}. The training itself never waits for the keeper. */
record Keeping(KeeperClient keeper, Backup backup, Delivery delivery) {
    private static final long POLL_NANOS = 3_000_000_000L;

    /** Empty unless the environment names a keeper. */
    static Optional<Keeping> of(
            JoinCommand command, JoinSetup setup, SharedInvitation invitation, MachineIdentity identity) {
        WorkerFolders workers = JoinMembers.ofEnvironment().recovery().workers();
        Path work = Path.of("").toAbsolutePath();
        List<Path> own =
                List.of(workers.root().getParent(), work.resolve(command.out == null ? RunFolder.RUNS : command.out));
        return KeeperClient.addressOfEnvironment()
                .map(address -> new KeeperClient(invitation, address, setup.notices()))
                .map(keeper -> new Keeping(
                        keeper,
                        new Backup(keeper, workers, identity.file("backup")),
                        new Delivery(keeper, command.place.name(), work, identity.file("owes-files"), own)));
    }

    /** Dismisses a machine that has come after the run's end, and so finds no leader. */
    void watchForEnd(ElectionHost election) {
        Threads.daemon("laconic-keeper", () -> {
            while (!election.dismissal().isDone()) {
                if (!election.standing().hearsLeader()) {
                    end().ifPresent(election.dismissal()::complete);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        });
    }

    private Optional<Control.Dismiss> end() {
        try {
            return Optional.of(keeper.status())
                    .filter(KeeperStatus::isFinal)
                    .map(each -> new Control.Dismiss(each.exitCode(), each.reason()));
        } catch (IOException e) {
            return Optional.empty(); // Only a leader needs the keeper, and says so.
        }
    }

    /** For a leader that knows no run. It must not begin a new one before the keeper has answered. */
    Optional<RunCopy> unfinishedRun(JoinSetup setup, History history) throws IOException, ClusterException {
        Optional<RunCopy> kept =
                backup.restore(history, JoinMembers.ofEnvironment().joinTimeout());
        if (kept.isPresent() && !kept.get().unsealed(keeper.invitation()).isOf(setup)) {
            throw new BadInputException(
                    "the keeper has an unfinished run with other options, arguments or members; repeat those, or begin another run with an empty keeper, as under another name of the Helm release");
        }
        return kept;
    }

    /** For a leader without survivors. The machines may have learnt of the run, but have had no time for a checkpoint. */
    void supplyCheckpoint(RunCopy copy, History history) throws IOException, ClusterException {
        if (!backup.hasSoundCheckpoint(copy)) {
            backup.restore(history, JoinMembers.ofEnvironment().joinTimeout());
        }
    }

    /** @param led the run, while this machine leads it */
    void onLead(Supplier<Optional<Backup.Source>> led) {
        Threads.daemon("laconic-backup", () -> {
            report(KeeperStatus.UNFINISHED, Duration.ZERO);
            backup.sendPeriodically(led);
        });
    }

    /** Call before the others learn of the end. So a successor would make the result again if this machine were lost now. */
    void onFinished(RunCopy copy) {
        delivery.sendRun(copy, JoinMembers.ofEnvironment().recovery().serverTimeout());
    }

    /**
     * Returns false if the keeper lacks this machine's checkpoint.
     *
     * @param isStopped whether {@code laconic stop} has ended the run, so that no machine is to continue it
     */
    boolean onEarlyEnd(Backup.Source source, Control.Dismiss why, boolean isStopped) {
        Duration timeout = isStopped ? Timeouts.current().reply() : Duration.ZERO;
        boolean isSafe = backup.send(source, timeout)
                || backup.checkpointOf(source.copy()).isEmpty();
        report(
                isStopped && isSafe
                        ? new KeeperStatus(KeeperStatus.State.STOPPED, why.exitCode(), "laconic stop has ended the run")
                        : new KeeperStatus(KeeperStatus.State.FAILED, why.exitCode(), why.reason()),
                timeout);
        return isSafe;
    }

    private void report(KeeperStatus status, Duration timeout) {
        keeper.persist("learn that the run is " + status.state().word(), timeout, () -> keeper.report(status));
    }
}
