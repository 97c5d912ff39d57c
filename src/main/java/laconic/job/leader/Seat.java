package laconic.job.leader;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import laconic.job.setup.JoinSetup;
import laconic.job.training.Console;
import laconic.job.worker.DutyFile;
import laconic.job.worker.LocalWorkers;
import laconic.network.auth.SharedInvitation;

/**
 * What a machine gives each of its terms as the leader.
 *
 * @param setup completes when a leader has admitted this machine
 * @param workers completes with that; empty if this machine trains nothing
 * @param directories opens the run directory
 * @param invitation empty for a fixed leader, whose hub's states stay in its run directory
 * @param duty empty for a fixed leader, whose worker 0 writes the trainer's files
 * @param page gives the live page its {@code job.json}; empty with {@code --server}
 * @param announcements as {@link laconic.job.MachinePort#announcements}
 * @param onListening is called when a term's server has started
 */
public record Seat(
        CompletableFuture<JoinSetup> setup,
        CompletableFuture<Optional<LocalWorkers>> workers,
        RunDirectories directories,
        Optional<SharedInvitation> invitation,
        Optional<DutyFile> duty,
        Console console,
        Optional<Supplier<String>> page,
        LongSupplier announcements,
        Runnable onListening) {}
