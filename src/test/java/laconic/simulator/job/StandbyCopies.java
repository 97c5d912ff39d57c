package laconic.simulator.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.MirrorPort;

/** A standby's copies. The saved files are only a version, and the rows are only a connection. */
final class StandbyCopies implements MirrorPort {

    private static final long LIST_INTERVAL = 5 * Clock.SECOND;

    private final World world;
    private final Command own;
    private long listed;

    StandbyCopies(World world, Command own) {
        this.world = world;
        this.own = own;
    }

    private Optional<Command> dial(String address) {
        return world.network.dial(own, world.shape.addressList().indexOf(address));
    }

    private CompletableFuture<Void> follow(String address, Consumer<Command> onAnswer) {
        return own.mailbox
                .pause(LIST_INTERVAL)
                .thenRun(() -> onAnswer.accept(
                        dial(address).orElseThrow(() -> new Failure(Ending.unfinished(address + " does not answer")))));
    }

    @Override
    public CompletableFuture<Void> followRows(long term, String address) {
        return follow(address, leader -> {});
    }

    @Override
    public CompletableFuture<Void> announceStandby() {
        return own.computer.stateDisk.write(own.mailbox, () -> {});
    }

    @Override
    public CompletableFuture<Void> followList(String address, Consumer<Boolean> onList) {
        return follow(address, other -> {
            onList.accept(other.files.saved > listed);
            listed = Math.max(listed, other.files.saved);
        });
    }

    @Override
    public CompletableFuture<List<String>> lacking() {
        return own.computer.stateDisk.read(
                own.mailbox, () -> own.files.saved < listed ? List.of("checkpoint") : List.of());
    }

    @Override
    public CompletableFuture<Boolean> fetch(String key, String address) {
        long version = dial(address).map(other -> other.files.saved).orElse(0L);
        boolean hasFile = version >= listed;
        return own.computer
                .stateDisk
                .write(own.mailbox, () -> own.files.saved = Math.max(own.files.saved, version))
                .thenApply(written -> hasFile);
    }

    @Override
    public long bytesMoved() {
        return own.files.saved;
    }

    @Override
    public CompletableFuture<Void> discard() {
        return own.computer.stateDisk.read(own.mailbox, () -> null);
    }
}
