package laconic.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link Term}'s first phase: finds the newest state of the run among the voters and at the keeper, and puts it into a run directory. */
final class Succession {

    /**
     * @param copy the newest one
     * @param remainingMembers as in {@link ServerPort#startServer}
     */
    record Result(RunCopy copy, String directory, OptionalInt remainingMembers) {}

    private static final String KEEPER_UNASKED =
            "The keeper has not answered, so the run has gone on from the machines' checkpoints. The keeper may have had a newer one.";

    private final Steps steps;
    private final Job job;
    private final ServerPort server;
    private final Optional<Consumer<Backup.Event>> backup;
    private final Terminal terminal;
    private final List<String> warnings = new ArrayList<>();

    private RunCopy copy;
    private boolean hasAskedKeeper;

    Succession(Steps steps, Job job, ServerPort server, Optional<Consumer<Backup.Event>> backup, Terminal terminal) {
        this.steps = steps;
        this.job = job;
        this.server = server;
        this.backup = backup;
        this.terminal = terminal;
    }

    /** @param elected the newest copy among the voters */
    CompletableFuture<Result> run(RunCopy elected) {
        copy = elected;
        Duration opening = job.timeouts().disk().plus(job.timeouts().lock());
        return steps.call("reach its own server", job.waits().join(), server.admission())
                .thenCompose(admitted -> mayKeeperKnowMore())
                .thenCompose(mayKnowMore -> mayKnowMore ? askKeeper() : Steps.done())
                .thenCompose(asked -> steps.call("open its run directory", opening, server.openDirectory(copy)))
                .thenCompose(directory -> steps.until(
                                server::hasAllMachines, job.timeouts().handshake())
                        .thenCompose(reached -> awaitFormerMembers())
                        .thenCompose(awaited -> copy.hasBegun() ? takeOver() : Steps.done(OptionalInt.empty()))
                        .thenApply(remaining -> new Result(copy, directory, remaining)));
    }

    private CompletableFuture<Boolean> mayKeeperKnowMore() {
        return backup.isPresent() && copy.hasBegun()
                ? steps.ask(backup.get(), answer -> new Backup.Glance(copy, answer))
                : Steps.done(backup.isPresent());
    }

    /** Takes the keeper's checkpoint, and its copy of the run, if they are newer. */
    private CompletableFuture<Void> askKeeper() {
        hasAskedKeeper = true;
        CompletableFuture<Optional<RunCopy>> newest =
                steps.ask(backup.orElseThrow(), answer -> new Backup.Restore(copy, answer));
        return newest.thenAccept(answer -> answer.ifPresentOrElse(
                kept -> copy = kept.removing(copy.removed()), () -> warnings.add(KEEPER_UNASKED)));
    }

    private CompletableFuture<Boolean> awaitFormerMembers() {
        Duration timeout = job.timeouts().survivors();
        if (server.lacksFormerMembers()) {
            terminal.notice("waiting up to " + timeout.toSeconds()
                    + " s for the run's other machines, which may have a newer model");
        }
        return awaitFormerMembers(timeout);
    }

    /** The time begins anew at each word of a machine that receives its files, or installs its packages. */
    private CompletableFuture<Boolean> awaitFormerMembers(Duration timeout) {
        long announced = server.announcements();
        return steps.until(() -> !server.lacksFormerMembers() || server.announcements() != announced, timeout)
                .thenCompose(inTime ->
                        inTime && server.lacksFormerMembers() ? awaitFormerMembers(timeout) : Steps.done(inTime));
    }

    /** Without a live member the model comes from a checkpoint, and the keeper may have a newer one than this machine. */
    private CompletableFuture<OptionalInt> takeOver() {
        return steps.call("write to its run directory", job.timeouts().disk(), server.keepSurvivors())
                .thenCompose(hasSurvivors -> (hasSurvivors || hasAskedKeeper || backup.isEmpty()
                                ? Steps.done()
                                : askKeeper())
                        .thenCompose(asked -> steps.longCall(
                                "fill its run directory",
                                job.timeouts().checkpoint(),
                                server.takeOver(copy, hasSurvivors, List.copyOf(warnings))))
                        .thenApply(hasOwnData -> remainingMembers(hasSurvivors, hasOwnData)));
    }

    /** After a restart of all machines a majority goes on, unless each has its own data. */
    private OptionalInt remainingMembers(boolean hasSurvivors, boolean hasOwnData) {
        int here = server.trainingMachines();
        if (hasSurvivors) {
            return OptionalInt.of(here);
        }
        return hasOwnData
                ? OptionalInt.empty()
                : OptionalInt.of(Math.max(here, job.members().min() / 2 + 1));
    }
}
