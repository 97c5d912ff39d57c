package laconic.job;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import laconic.process.ExitCodes;

/** The way back of a {@link Backup}: takes the keeper's checkpoint and its copy of the run, as far as they are newer than this machine's. */
final class Restoration {
    private final KeeperPort keeper;
    private final KeeperCalls calls;
    private final Terminal terminal;

    private KeeperStatus status;
    private RunCopy newest;
    private Optional<Failure> refusal = Optional.empty();

    Restoration(KeeperPort keeper, KeeperCalls calls, Terminal terminal) {
        this.keeper = keeper;
        this.calls = calls;
        this.terminal = terminal;
    }

    /**
     * Returns the newer one of the keeper's copy and {@code known}; empty if the keeper has not answered. Fails if the run has ended for good,
     * or if the keeper's copy is damaged. The result has all removals that the keeper knows.
     *
     * @param trains false if this machine needs no checkpoint
     * @param statusOfRun begins each attempt
     */
    CompletableFuture<Optional<RunCopy>> run(
            Duration timeout, RunCopy known, boolean trains, Supplier<CompletableFuture<KeeperStatus>> statusOfRun) {
        refusal = Optional.empty();
        return calls.persist(
                        "be asked for a checkpoint",
                        timeout,
                        () -> statusOfRun
                                .get()
                                .thenCompose(answer -> {
                                    status = answer;
                                    return answer.isFinal() ? Steps.done(known) : compare(known, trains);
                                })
                                .thenCompose(copy -> calls.call(keeper.addRemovals(known.removed()))
                                        .thenAccept(removed -> newest = copy.removing(removed)))
                                .exceptionally(this::noteRefusal))
                .thenApply(isAnswered -> {
                    if (refusal.isPresent()) {
                        throw refusal.get();
                    }
                    if (isAnswered && status.isFinal()) {
                        throw new Failure(status.ending());
                    }
                    return isAnswered ? Optional.of(newest) : Optional.empty();
                });
    }

    /** Bad input is an answer of the keeper. It must not count as silence. */
    private Void noteRefusal(Throwable thrown) {
        Failure failure = Failure.of(thrown);
        if (failure.ending().exitCode() != ExitCodes.BAD_INPUT) {
            throw failure;
        }
        refusal = Optional.of(failure);
        return null;
    }

    private CompletableFuture<RunCopy> compare(RunCopy known, boolean trains) {
        return calls.call(keeper.stock()).thenApply(Keeper.Stock::version).thenCompose(kept -> {
            if (known.hasBegun() && keeper.versionOf(known).session() != kept.session()) {
                return Steps.done(known);
            }
            return ownRound(kept.session()).thenCompose(own -> {
                boolean lacksModel = trains && kept.round() > own;
                return lacksModel || isNewer(kept, known)
                        ? calls.call(keeper.fetchBackup(lacksModel))
                                .thenCompose(fetched -> fetched.map(each -> install(each, known, lacksModel))
                                        .orElse(Steps.done(known)))
                        : Steps.done(known);
            });
        });
    }

    private boolean isNewer(BackupVersion kept, RunCopy known) {
        return !known.hasBegun() || kept.hasGoneOnSince(keeper.versionOf(known));
    }

    private CompletableFuture<Long> ownRound(long session) {
        return calls.call(keeper.checkpoint(session)).thenApply(KeeperPort.Checkpoint::round);
    }

    /** The backup may have been replaced or damaged since the keeper has named its version. */
    private CompletableFuture<RunCopy> install(KeeperPort.Fetched fetched, RunCopy known, boolean lacksModel) {
        BackupVersion version = keeper.versionOf(fetched.copy());
        boolean isNewer = isNewer(version, known);
        return ownRound(version.session())
                .thenCompose(own -> calls.call(keeper.install(fetched, fetched.round() > own, isNewer))
                        .thenApply(installed -> {
                            if (fetched.round() > own) {
                                terminal.notice(
                                        "this machine has fetched the keeper's checkpoint of the unfinished run, of round "
                                                + fetched.round());
                            } else if (lacksModel && fetched.round() == 0) {
                                terminal.notice("warning: the keeper's checkpoint is damaged, and is not used");
                            }
                            return isNewer ? fetched.copy() : known;
                        }));
    }
}
