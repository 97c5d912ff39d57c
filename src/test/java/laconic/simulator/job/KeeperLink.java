package laconic.simulator.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.job.BackupVersion;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Keeper;
import laconic.job.KeeperPort;
import laconic.job.KeeperStatus;
import laconic.job.RunCopy;

/** One command's calls to the {@link KeeperVolume}, and the files that travel with them. */
final class KeeperLink implements KeeperPort {

    private final World world;
    private final Command own;
    private final KeeperVolume volume;
    private final SimulatedDisk disk;
    private WorkerCheckpoint fetched = WorkerCheckpoint.NONE;

    KeeperLink(World world, Command own) {
        this.world = world;
        this.own = own;
        volume = world.keeper;
        disk = own.computer.stateDisk;
    }

    private Optional<Keeper> reached() {
        return volume.running().filter(up -> world.network.connects(own.computer.index, world.network.keeper));
    }

    /** The keeper may have acted although its answer is lost. */
    private <T> CompletableFuture<T> call(double secondsMax, Function<Keeper, T> request) {
        return own.mailbox
                .pause(world.seconds(0.01, secondsMax))
                .thenApply(sent -> request.apply(reached().orElseThrow(() -> new Unavailable("it does not answer"))))
                .thenCompose(answer -> own.mailbox
                        .pause(world.seconds(0.01, 0.1))
                        .thenApply(back -> {
                            reached().orElseThrow(() -> new Unavailable("the connection has ended"));
                            return answer;
                        }));
    }

    private CompletableFuture<Void> tell(double secondsMax, Consumer<Keeper> request) {
        return call(secondsMax, keeper -> {
            request.accept(keeper);
            return null;
        });
    }

    @Override
    public String address() {
        return "keeper";
    }

    @Override
    public long bytesMoved() {
        return 0;
    }

    @Override
    public BackupVersion versionOf(RunCopy copy) {
        return HubState.versionOf(copy);
    }

    @Override
    public boolean isOfRun(RunCopy copy) {
        return true;
    }

    @Override
    public CompletableFuture<KeeperStatus> status() {
        return call(0.1, Keeper::status);
    }

    @Override
    public CompletableFuture<KeeperStatus> resume() {
        return call(0.1, keeper -> {
            keeper.afterResume().ifPresent(volume::enter);
            return keeper.status();
        });
    }

    @Override
    public CompletableFuture<Void> report(KeeperStatus status) {
        return tell(0.1, keeper -> keeper.afterReport(status).ifPresent(volume::enter));
    }

    @Override
    public CompletableFuture<Keeper.Stock> stock() {
        return call(0.1, keeper -> keeper.stock(world.now()));
    }

    /** It takes no time, and so no random draw. */
    @Override
    public CompletableFuture<List<String>> addRemovals(List<String> names) {
        if (reached().isEmpty()) {
            return CompletableFuture.failedFuture(new Unavailable("it does not answer"));
        }
        volume.removed.addAll(names);
        return CompletableFuture.completedFuture(List.copyOf(volume.removed));
    }

    @Override
    public CompletableFuture<Long> lastChange(long session) {
        return disk.read(own.mailbox, () -> own.files.checkpoint(session).change());
    }

    @Override
    public CompletableFuture<KeeperPort.Checkpoint> checkpoint(long session) {
        return disk.read(own.mailbox, () -> own.files.checkpoint(session))
                .thenApply(files -> new KeeperPort.Checkpoint(files.round(), files.isComplete()));
    }

    @Override
    public CompletableFuture<Void> sendBackup(RunCopy copy, boolean leads, boolean withModel) {
        RunCopy sent = copy.at(0, copy.address(), copy.directory(), "");
        return disk.read(
                        own.mailbox,
                        () -> withModel ? own.files.checkpoint(versionOf(copy).session()) : WorkerCheckpoint.NONE)
                .thenCompose(files -> call(0.1, keeper -> transfer(keeper, new KeeperVolume.Stored(sent, files))))
                .thenCompose(Function.identity());
    }

    /** The transfer ends at the keeper, whatever becomes of this machine. */
    private CompletableFuture<Void> transfer(Keeper keeper, KeeperVolume.Stored backup) {
        CompletableFuture<Boolean> hasArrived = new CompletableFuture<>();
        long began = world.now();
        keeper.onTransferBegun();
        world.clock.after(world.seconds(0.05, 1.5), () -> {
            boolean arrives = own.mailbox.isOpen()
                    && reached().filter(now -> now == keeper).isPresent();
            if (arrives) {
                volume.onArrived(own, backup);
            }
            keeper.onTransferEnded(arrives, began, world.now());
            own.mailbox.run(() -> hasArrived.complete(arrives));
        });
        return hasArrived.thenAccept(arrives -> {
            if (!arrives) {
                throw new Unavailable("the transfer has broken off");
            }
        });
    }

    @Override
    public CompletableFuture<Optional<Fetched>> fetchBackup(boolean withModel) {
        return call(1.5, keeper -> volume.backup())
                .thenCompose(backup -> disk.write(own.mailbox, () -> {})
                        .thenApply(written -> backup.map(each -> {
                            fetched = withModel ? each.checkpoint() : WorkerCheckpoint.NONE;
                            return new Fetched(each.copy(), fetched.round());
                        })));
    }

    @Override
    public CompletableFuture<Void> install(Fetched backup, boolean replacesCheckpoint, boolean replacesRows) {
        return disk.write(own.mailbox, () -> {
            if (replacesCheckpoint) {
                own.files.checkpoints.put(versionOf(backup.copy()).session(), fetched);
                world.story.tell(own, Episode.RESTORE, "of round " + fetched.round());
            }
        });
    }

    private CompletableFuture<Void> sendFrom(SimulatedDisk source, Consumer<Keeper> arrival) {
        return source.read(own.mailbox, () -> {
                    if (own.cannotSendFiles) {
                        throw new Failure(Ending.unfinished("Too many open files"));
                    }
                    return null;
                })
                .thenCompose(read -> tell(1.5, arrival));
    }

    @Override
    public CompletableFuture<Void> sendRunDirectory(RunCopy copy) {
        return sendFrom(
                own.computer.runDisk,
                keeper -> volume.hasResult = keeper.takesRunDirectory() ? own.files.hasResult : volume.hasResult);
    }

    @Override
    public CompletableFuture<Void> sendFiles() {
        return own.files.owesFiles
                ? sendFrom(disk, keeper -> volume.files.add(own.files.identity))
                : own.mailbox.pause(0);
    }

    @Override
    public CompletableFuture<Void> forgetFiles() {
        return disk.read(own.mailbox, () -> own.files.owesFiles = false).thenRun(() -> {});
    }
}
