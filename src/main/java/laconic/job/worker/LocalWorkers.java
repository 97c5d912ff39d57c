package laconic.job.worker;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.WorkersPort;
import laconic.job.actor.Calls;
import laconic.job.setup.JoinSetup;
import laconic.job.training.RunFolder;
import laconic.node.DismissalCause;
import laconic.node.Report;
import laconic.node.event.Fault;
import laconic.process.ExitCodes;
import laconic.process.Work;
import laconic.report.Version;
import laconic.report.directory.ScriptModelFiles;
import laconic.script.message.KeptAtStop;
import laconic.script.process.TrainingLoop;

/** The {@link WorkersPort} of a real machine: an Akka member with this machine's workers. */
public final class LocalWorkers implements WorkersPort {

    /** The member keeps its scripts this much longer than it waits for the server, so that they can still write their model. */
    private static final Duration RESCUE = Duration.ofMinutes(30);

    private final JoinSetup setup;
    private final MemberConfig config;
    private final JoinWorkers program;
    private final CompletableFuture<String> replacement;
    private final Calls calls;
    private final CompletableFuture<ClusterMember> member = new CompletableFuture<>();
    private final CompletableFuture<Ending> dismissal = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    /** @param replacement as {@link #replacement} */
    public LocalWorkers(
            JoinSetup setup,
            MemberConfig config,
            JoinWorkers program,
            CompletableFuture<String> replacement,
            Calls calls) {
        this.setup = setup;
        this.config = config;
        this.program = program;
        this.replacement = replacement;
        this.calls = calls;
    }

    public JoinWorkers program() {
        return program;
    }

    /** Completes when the member has joined. */
    public CompletableFuture<ClusterMember> member() {
        return member;
    }

    /** Empty until the member has joined. */
    public Optional<ClusterMember> joined() {
        return member.isCompletedExceptionally() ? Optional.empty() : Optional.ofNullable(member.getNow(null));
    }

    /** Ends this machine's part, as the server's dismissal does. */
    public void dismiss(Ending why) {
        dismissal.complete(why);
    }

    @Override
    public CompletableFuture<Void> join() {
        calls.get(() -> ClusterMember.start(config.holdingLonger(RESCUE), Version.text(), program))
                .whenComplete((started, failure) -> {
                    if (failure == null) {
                        watch(started);
                        member.complete(started);
                    } else {
                        member.completeExceptionally(failure);
                    }
                });
        return member.thenRun(() -> {});
    }

    /** A member that fails has logged why. */
    private void watch(ClusterMember started) {
        started.dismissal().thenAccept(why -> {
            program.checkpoint(); // At once, because a dismissed member soon ends its scripts.
            dismiss(new Ending(why.exitCode(), why.cause(), why.reason()));
        });
        program.tooSmall().thenAccept(why -> dismiss(Ending.badInput(why)));
        calls.get(started::await).whenComplete((code, failure) -> {
            dismiss(
                    failure == null
                            ? new Ending(code, DismissalCause.OTHER, "")
                            : Failure.of(failure).ending());
            program.onLeft();
            left.complete(null);
        });
    }

    @Override
    public CompletableFuture<Ending> dismissal() {
        return dismissal;
    }

    @Override
    public CompletableFuture<String> refusal() {
        return program.refusal();
    }

    @Override
    public CompletableFuture<Void> reportRefusal(String cause) {
        return calls.run(() -> program.reportRefusal(cause));
    }

    @Override
    public CompletableFuture<String> replacement() {
        return replacement;
    }

    @Override
    public Optional<String> refusalOfScript() {
        return program.loops()
                .map(TrainingLoop::refusalOfScript)
                .filter(Objects::nonNull)
                .findFirst();
    }

    @Override
    public boolean hasServer() {
        return joined().filter(ClusterMember::isReady).isPresent();
    }

    @Override
    public List<String> takeNotices() {
        return program.loops()
                .map(TrainingLoop::takeReturnNotice)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void restart() {
        joined().ifPresent(ClusterMember::restart);
    }

    /** An injected crash kills the scripts, and drops the workers' state. Nothing is saved or handed over. */
    public void crash(Fault fault) {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        if (!fault.heals()) {
            Runtime.getRuntime().halt(ExitCodes.UNFINISHED);
        }
        member.thenAccept(ClusterMember::restart);
    }

    @Override
    public CompletableFuture<Void> handOver() {
        return calls.run(() -> CompletableFuture.allOf(
                        program.loops().map(TrainingLoop::depart).toArray(CompletableFuture[]::new))
                .get());
    }

    @Override
    public CompletableFuture<Optional<KeptAtStop>> checkpoint() {
        return calls.get(() -> program.checkpoint().get());
    }

    @Override
    public CompletableFuture<Optional<String>> rescueModel() {
        return Work.during(
                "writing the newest common model",
                calls.get(() -> Optional.ofNullable(program.newestModelAlone()).map(this::write)));
    }

    private String write(Report.ModelFile model) {
        try {
            ScriptModelFiles files =
                    ScriptModelFiles.in(RunFolder.named(setup.experiment().name(), Clock.systemUTC())
                            .path());
            files.write(model.content());
            return "the newest common model, of round " + model.round() + ", is in " + files.path();
        } catch (IOException | RuntimeException e) {
            return "the newest common model cannot be written: " + e.getMessage();
        }
    }

    @Override
    public CompletableFuture<Optional<String>> continuingCommand() {
        return calls.get(() -> program.continuable().map(run -> setup.asked().continuingCommand(run.name())));
    }

    @Override
    public CompletableFuture<Optional<String>> record(DismissalCause cause) {
        return calls.get(() -> {
            switch (cause) {
                case STOPPED, REQUESTED, INTERRUPTED -> program.recordStop(cause.hasCheckpoint());
                case FAILED -> program.recordFailure();
                case FINISHED, OTHER -> {}
            }
            return cause == DismissalCause.FINISHED ? program.markEnded() : Optional.empty();
        });
    }

    @Override
    public boolean keepsResult() {
        return program.keepsResult();
    }

    @Override
    public CompletableFuture<Void> leave() {
        return Work.during("leaving the run", calls.run(member.join()::leave).thenCompose(leaving -> left));
    }
}
