package laconic.job;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.Role;
import laconic.job.election.Standing;

/**
 * Starts and ends the children of a {@link Machine} that keep copies of the run: the {@link Backup} and the {@link Delivery} for a keeper, and
 * the {@link Mirror} for a takeover. Without its port, a child is absent.
 */
final class Safekeeping {
    private final Host<Machine.Event> host;
    private final Job job;
    private final MachinePort port;
    private final Terminal terminal;
    private final Consumer<Throwable> onFailure;

    private Optional<Consumer<Backup.Event>> backup = Optional.empty();
    private Optional<Consumer<Delivery.Event>> delivery = Optional.empty();
    private Optional<Consumer<Mirror.Event>> mirror = Optional.empty();
    private boolean isSignalled;

    /** @param onFailure gets what the backup or the delivery has thrown. The mirror fails alone */
    Safekeeping(Host<Machine.Event> host, Job job, MachinePort port, Terminal terminal, Consumer<Throwable> onFailure) {
        this.host = host;
        this.job = job;
        this.port = port;
        this.terminal = terminal;
        this.onFailure = onFailure;
    }

    void startDelivery() {
        delivery = port.keeper()
                .map(keeper -> host.spawn("delivery", child -> new Delivery(child, job, keeper, terminal), failure -> {
                    delivery = Optional.empty();
                    onFailure.accept(failure);
                }));
    }

    /** The keeper gets no files from a command that means another run. */
    void withholdDelivery() {
        delivery = Optional.empty();
    }

    /** For a run that is not over. */
    void startBackupAndMirror() {
        backup = port.keeper()
                .map(keeper ->
                        host.spawn("backup", child -> new Backup(child, job, keeper, terminal, host::tell), failure -> {
                            backup = Optional.empty();
                            onFailure.accept(failure);
                        }));
        mirror = port.mirror()
                .map(copies ->
                        host.spawn("mirror", child -> new Mirror(child, job, copies, backup.isPresent()), failure -> {
                            mirror = Optional.empty();
                            terminal.notice("warning: this machine no longer copies the run's files: "
                                    + Failure.of(failure).getMessage());
                        }));
    }

    Optional<Consumer<Backup.Event>> backup() {
        return backup;
    }

    Optional<Consumer<Delivery.Event>> delivery() {
        return delivery;
    }

    void onStanding(Standing standing) {
        backup.ifPresent(each -> each.accept(new Backup.Observed(standing)));
        mirror.ifPresent(each -> each.accept(new Mirror.Observed(standing)));
    }

    void onHosting(boolean hasOwnData) {
        backup.ifPresent(each -> each.accept(new Backup.Hosting(hasOwnData)));
    }

    void onSignal() {
        isSignalled = true;
        delivery.ifPresent(each -> each.accept(new Delivery.Hurry()));
    }

    /** A leader that trains fetches the keeper's checkpoint for all. Under any other leader, each machine does so before its workers start. */
    CompletableFuture<Void> supplyWorkers(Steps steps, Standing standing, RunCopy copy) {
        return backup.filter(
                        each -> standing.role() != Role.LEADER && copy.hasBegun() && !FileDuty.isWithLeader(standing))
                .map(each -> steps.<Void, Backup.Event>ask(each, answer -> new Backup.Supply(copy, answer)))
                .orElseGet(Steps::done);
    }

    /**
     * Gives the keeper what only this machine has, and discards the mirror's copies of a run that is over. Completes with false if the keeper
     * lacks this machine's files.
     *
     * @param hasLed whether this machine has the run directory
     */
    CompletableFuture<Boolean> conclude(Steps steps, Standing standing, RunCopy last, boolean hasLed) {
        boolean othersGoOn = isSignalled && !last.hasEnded() && FileDuty.isWithLeader(standing);
        CompletableFuture<Void> lastBackup = backup.filter(each -> !last.state().isOver() && !othersGoOn)
                .map(each -> steps.<Void, Backup.Event>ask(each, Backup.SendLast::new))
                .orElseGet(Steps::done);
        CompletableFuture<Void> discarded = mirror.filter(each -> last.state().isOver())
                .map(each -> steps.<Void, Mirror.Event>ask(each, Mirror.Discard::new))
                .orElseGet(Steps::done);
        return CompletableFuture.allOf(lastBackup, discarded)
                .thenCompose(sent -> delivery.filter(each -> last.hasBegun() && (last.hasEnded() || !isSignalled))
                        .map(each -> steps.<Boolean, Delivery.Event>ask(
                                each, answer -> new Delivery.Conclude(last, hasLed, answer)))
                        .orElse(Steps.done(true)));
    }
}
