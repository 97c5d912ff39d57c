package laconic.job;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.node.DismissalCause;
import laconic.script.message.KeptAtStop;

/** The life of a machine's workers: they join the leader's cluster, leave in order, and save what they have if the server is gone. */
final class Workers implements StateMachine<Workers.Event> {

    sealed interface Event {}

    record Dismiss(Ending why) implements Event {}

    /**
     * A signal has come.
     *
     * @param isLast whether the machine has nothing else to hand over
     */
    record Leave(boolean isLast) implements Event {}

    /** A new leader begins a new cluster. */
    record Rejoin() implements Event {}

    /** An injected crash explains the coming silence of the server. */
    record Crashed() implements Event {}

    enum Phase implements Phases.Phase<Phase> {
        JOINING,
        TRAINING,
        /** After a signal they send their last steps, and hand over their slices. */
        HANDING_OVER,
        /** They write their checkpoint, and leave the cluster. */
        ENDING,
        ENDED;

        @Override
        public Set<Phase> next() {
            return switch (this) {
                case JOINING -> Set.of(TRAINING, ENDED);
                case TRAINING -> Set.of(HANDING_OVER, ENDING);
                case HANDING_OVER -> Set.of(ENDING);
                case ENDING -> Set.of(ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    static final String LEFT = "this machine is leaving, and may be switched off";

    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(10);

    private final Host<Event> host;
    private final Phases<Phase> phases;
    private final Job job;
    private final WorkersPort port;
    private final Terminal terminal;
    private final Consumer<Machine.Event> machine;

    /** Whether this machine is the fixed leader, which tells its user of the run's end. */
    private final boolean isFirst;

    private long served;
    private boolean isAdvised;
    private OptionalLong crashed = OptionalLong.empty();

    Workers(
            Host<Event> host,
            Job job,
            boolean isFirst,
            WorkersPort port,
            Terminal terminal,
            Consumer<Machine.Event> machine) {
        this.host = host;
        this.job = job;
        this.isFirst = isFirst;
        this.port = port;
        this.terminal = terminal;
        this.machine = machine;
        phases = new Phases<>(host, Phase.JOINING);
    }

    @Override
    public void start() {
        Steps steps = phases.steps();
        steps.then(
                steps.call("join its cluster", job.waits().ofMember(), port.join()),
                joined -> train(),
                failure -> end(failure.ending()));
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Dismiss dismiss -> onDismissal(dismiss.why());
            case Leave leave -> onSignal(leave.isLast());
            case Rejoin _ -> {
                if (phases.is(Phase.TRAINING)) {
                    port.restart();
                }
            }
            case Crashed _ -> crashed = OptionalLong.of(host.now());
        }
    }

    private void train() {
        Steps steps = phases.enter(Phase.TRAINING);
        served = host.now();
        machine.accept(new Machine.WorkersJoined());
        steps.supervise(steps.watch(port.dismissal()).thenAccept(this::onDismissal));
        steps.supervise(steps.watch(port.refusal()).thenAccept(error -> withdraw(error, false)));
        steps.supervise(steps.watch(port.replacement()).thenAccept(this::goOnAlone));
        steps.every(NOTICE_INTERVAL, () -> port.takeNotices().forEach(terminal::notice));
        if (!isFirst) {
            steps.every(TICK, this::watchServer);
        }
    }

    private void watchServer() {
        served = port.hasServer() ? host.now() : served;
        Duration silence = Duration.ofNanos(host.now() - served);
        Duration timeout = job.waits().server();
        Duration advice = job.timeouts().advice();
        if (silence.compareTo(timeout.plusSeconds(1)) > 0) {
            goOnAlone("there has been no server for " + timeout.toSeconds() + " s");
            return;
        }
        Optional<String> refusal = port.refusalOfScript();
        if (refusal.isPresent()) {
            withdraw(refusal.get(), true);
            return;
        }
        boolean isInjected = crashed.isPresent() && served - crashed.getAsLong() < advice.toNanos();
        boolean isLong = silence.compareTo(advice) > 0;
        if (isLong && !isAdvised && !isInjected && job.hasFixedLeader()) {
            terminal.notice("the first machine does not answer; this one waits " + timeout.toSeconds()
                    + " s in all (LACONIC_SERVER_TIMEOUT)."
                    + " If the run has ended meanwhile, or the first machine is gone for good, Ctrl-C ends the wait");
        }
        isAdvised = isLong;
    }

    /** Leaves the run for this machine's own error. The leader learns the cause before it misses the member. */
    private void withdraw(String error, boolean hasRunBegun) {
        phases.enter(Phase.ENDING);
        String cause = error.lines().findFirst().orElse("");
        Ending why = Ending.badInput(cause);
        terminal.notice("this machine is refused; when the error is mended, the same command joins the run"
                + error.substring(cause.length()));
        machine.accept(new Machine.Refused(why, hasRunBegun));
        CompletableFuture<Optional<String>> reported = port.reportRefusal(cause).thenApply(done -> Optional.empty());
        leave(
                tell("tell its leader", job.timeouts().reply(), reported)
                        .thenCompose(told -> checkpoint())
                        .thenRun(() -> {}),
                why);
    }

    private void onDismissal(Ending why) {
        if (phases.is(Phase.JOINING)) {
            end(why);
        } else if (phases.mayEnter(Phase.ENDING)) {
            if (phases.is(Phase.HANDING_OVER)) { // A scheduler signals all machines at once.
                terminal.notice("nothing is handed over: " + why.reason());
            }
            phases.enter(Phase.ENDING);
            leave(checkpoint(why.cause().hasCheckpoint()).thenCompose(saved -> record(why)), why);
        }
    }

    private void onSignal(boolean isLast) {
        Ending signal = Ending.unfinished("");
        if (phases.is(Phase.JOINING)) {
            end(signal);
        } else if (phases.is(Phase.TRAINING) && !port.hasServer()) {
            goOnAlone("");
        } else if (phases.is(Phase.TRAINING)) {
            Steps steps = phases.enter(Phase.HANDING_OVER);
            terminal.notice(
                    "told to leave: sending the last steps, and handing over this machine's part of the server");
            steps.supervise(steps.watch(port.dismissal()).thenAccept(this::onDismissal));
            steps.supervise(steps.longCall("hand over", job.timeouts().checkpoint(), port.handOver())
                    .handle((handedOver, failure) -> {
                        phases.enter(Phase.ENDING);
                        String sentence = failure != null
                                ? "leaving, although the handover is not complete: the model may lack this machine's last steps"
                                : isLast ? LEFT : "this machine has handed over its steps";
                        // The last worker has nobody to hand over to, so it needs its checkpoint.
                        leave(checkpoint().thenRun(() -> terminal.notice(sentence)), signal);
                        return null;
                    }));
        }
    }

    /** Keeps the newest common model, and says how the run can go on without its server. No round has followed that checkpoint. */
    private void goOnAlone(String reason) {
        phases.enter(Phase.ENDING);
        leave(
                checkpoint()
                        .thenCompose(saved -> saved.map(each -> DismissalCause.ofStop(each.isWritten()))
                                .map(cause ->
                                        tell("note its stop", job.timeouts().disk(), port.record(cause)))
                                .orElseGet(Steps::done))
                        .thenCompose(recorded -> tellAfterLong("write the newest common model", port.rescueModel()))
                        .thenCompose(rescued -> advise("to continue the run without the first machine")),
                Ending.unfinished(reason));
    }

    private CompletableFuture<Optional<KeptAtStop>> checkpoint() {
        return checkpoint(false);
    }

    /** @param isStepKnown whether the leader has named the step from which the run will go on. No second step shall stand beside that */
    private CompletableFuture<Optional<KeptAtStop>> checkpoint(boolean isStepKnown) {
        return attemptLong("write its checkpoint", port.checkpoint()).thenApply(saved -> {
            saved.filter(each -> !isFirst && !(isStepKnown && each.isWritten()))
                    .map(KeptAtStop::sentence)
                    .ifPresent(terminal::notice);
            return saved;
        });
    }

    private CompletableFuture<Void> record(Ending why) {
        if (why.cause() == DismissalCause.OTHER || why.cause() == DismissalCause.FINISHED) {
            return Steps.done();
        }
        boolean mayLoseFirst = why.cause().isStop() && why.cause() != DismissalCause.REQUESTED;
        return tell("note the run's end", job.timeouts().disk(), port.record(why.cause()))
                .thenCompose(recorded -> mayLoseFirst && job.hasFixedLeader() && !isFirst
                        ? advise("if the first machine will not come back")
                        : Steps.done());
    }

    private CompletableFuture<Void> advise(String when) {
        return attempt("read its checkpoint", job.timeouts().disk(), port.continuingCommand())
                .thenAccept(command -> command.ifPresent(words -> terminal.notice(
                        when + ", type this on one of the other machines, with its host and port for ADDRESS:\n  "
                                + words)));
    }

    /** A finished run is noted last, because its scripts save their state until they end. */
    private void leave(CompletableFuture<Void> saving, Ending why) {
        Steps steps = phases.steps();
        steps.supervise(saving.thenCompose(
                        saved -> tellAfterLong("leave its cluster", port.leave().thenApply(left -> Optional.empty())))
                .thenCompose(left -> why.cause() == DismissalCause.FINISHED ? finish() : Steps.done())
                .thenRun(() -> end(why)));
    }

    private CompletableFuture<Void> finish() {
        return tell("note the run's end", job.timeouts().disk(), port.record(DismissalCause.FINISHED))
                .thenRun(() -> {
                    if (job.hasFixedLeader() && !isFirst) {
                        terminal.notice(
                                "the run has ended" + (port.keepsResult() ? "" : "; the first machine has the result"));
                    }
                });
    }

    private CompletableFuture<Void> tell(String task, Duration timeout, CompletableFuture<Optional<String>> work) {
        return attempt(task, timeout, work).thenAccept(sentence -> sentence.ifPresent(terminal::notice));
    }

    private CompletableFuture<Void> tellAfterLong(String task, CompletableFuture<Optional<String>> work) {
        return attemptLong(task, work).thenAccept(sentence -> sentence.ifPresent(terminal::notice));
    }

    private <T> CompletableFuture<Optional<T>> attempt(
            String task, Duration timeout, CompletableFuture<Optional<T>> work) {
        return orWarning(phases.steps().call(task, timeout, work));
    }

    private <T> CompletableFuture<Optional<T>> attemptLong(String task, CompletableFuture<Optional<T>> work) {
        return orWarning(phases.steps().longCall(task, job.timeouts().checkpoint(), work));
    }

    /** One failed call must not prevent the later ones. */
    private <T> CompletableFuture<Optional<T>> orWarning(CompletableFuture<Optional<T>> call) {
        return call.exceptionally(failure -> {
            terminal.notice("warning: " + Failure.of(failure).getMessage());
            return Optional.empty();
        });
    }

    private void end(Ending why) {
        phases.enter(Phase.ENDED);
        machine.accept(new Machine.WorkersEnded(why));
        host.stop();
    }
}
