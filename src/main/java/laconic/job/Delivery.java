package laconic.job;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Gives the {@link Keeper} what would vanish with this machine at the run's end: the run directory, and the files that the script has written. */
final class Delivery implements StateMachine<Delivery.Event> {

    sealed interface Event {}

    /** From the leader of a run that has finished. The answer says whether the keeper has the run directory. */
    record SendRun(RunCopy copy, CompletableFuture<Boolean> answer) implements Event {}

    /**
     * The machine's last task. The answer says whether the keeper has everything.
     *
     * @param hasLed whether this machine has the copy's run directory
     */
    record Conclude(RunCopy copy, boolean hasLed, CompletableFuture<Boolean> answer) implements Event {}

    /** A signal has come, so the machine cannot wait for an absent keeper. */
    record Hurry() implements Event {}

    enum Phase implements Phases.Phase<Phase> {
        WAITING,
        SENDING_RUN,
        SENDING_FILES,
        DONE;

        @Override
        public Set<Phase> next() {
            return switch (this) {
                case WAITING -> Set.of(SENDING_RUN, SENDING_FILES);
                case SENDING_RUN -> Set.of(WAITING);
                case SENDING_FILES -> Set.of(DONE);
                case DONE -> Set.of();
            };
        }
    }

    /** A machine with the only copy of a finished run's files waits so long for the keeper. */
    private static final Duration LAST_COPY = Duration.ofDays(1);

    private final Phases<Phase> phases;
    private final Steps steps;
    private final Job job;
    private final KeeperPort keeper;
    private final KeeperCalls calls;

    /** The sending of the run directory that is under way, or has ended last. */
    private CompletableFuture<Boolean> sending = Steps.done(false);

    Delivery(Host<Event> host, Job job, KeeperPort keeper, Terminal terminal) {
        this.job = job;
        this.keeper = keeper;
        phases = new Phases<>(host, Phase.WAITING);
        steps = new Steps(host);
        calls = new KeeperCalls(host, job, keeper, terminal);
    }

    @Override
    public void start() {}

    @Override
    public void on(Event event) {
        switch (event) {
            case SendRun request -> {
                sending = sendRun(request.copy(), job.waits().server());
                steps.supervise(sending.thenAccept(request.answer()::complete));
            }
            case Conclude request ->
                steps.supervise(sending.thenCompose(ended -> conclude(request.copy(), request.hasLed()))
                        .thenAccept(request.answer()::complete));
            case Hurry _ -> calls.stopRetries();
        }
    }

    private CompletableFuture<Boolean> sendRun(RunCopy copy, Duration timeout) {
        phases.enter(Phase.SENDING_RUN);
        return calls.persist(
                        "take the result in " + copy.directory(),
                        timeout,
                        () -> calls.call(keeper.status())
                                .thenCompose(status -> status.state() == KeeperStatus.State.FINISHED
                                        ? Steps.done()
                                        : sendAndReport(copy)))
                .thenApply(isSent -> {
                    phases.enter(Phase.WAITING);
                    return isSent;
                });
    }

    private CompletableFuture<Void> sendAndReport(RunCopy copy) {
        return calls.call(keeper.sendRunDirectory(copy))
                .thenCompose(sent -> copy.state().isOver()
                        ? calls.call(keeper.report(KeeperStatus.finished(copy.exitCode())))
                        : Steps.done());
    }

    /** The same commands continue an unfinished run, so its files get only one attempt. */
    private CompletableFuture<Boolean> conclude(RunCopy copy, boolean hasLed) {
        boolean isOver = copy.state().isOver();
        Duration timeout = isOver ? LAST_COPY : Duration.ZERO;
        return (hasLed ? sendRun(copy, timeout) : Steps.done(true))
                .thenCompose(hasRun -> {
                    phases.enter(Phase.SENDING_FILES);
                    return calls.persist(
                                    "take the script's files",
                                    timeout,
                                    () -> calls.call(keeper.sendFiles())
                                            .thenCompose(sent ->
                                                    isOver && hasRun ? calls.call(keeper.forgetFiles()) : Steps.done()))
                            .thenApply(hasFiles -> hasRun && hasFiles);
                })
                .thenApply(isComplete -> {
                    phases.enter(Phase.DONE);
                    return isComplete;
                });
    }
}
