package laconic.job.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.actor.protocol.Control;
import laconic.job.training.ExitCodes;
import laconic.job.training.RunFolder;
import laconic.network.ClusterException;
import laconic.node.DismissalCause;
import laconic.node.Report;
import laconic.node.event.Fault;
import laconic.process.Notice;
import laconic.process.Timeouts;
import laconic.report.Version;
import laconic.report.directory.AtomicFile;
import laconic.script.message.KeptAtStop;
import laconic.script.process.TrainingLoop;

/** The role of a machine that trains apart from the server: hosts workers, leaves in order, and saves what it has if the server is gone. */
final class Worker {

    /** The member keeps its scripts this much longer than it waits for the server, so that they can still write their model. */
    private static final Duration RESCUE = Duration.ofMinutes(30);

    /** After this time without a server, the user learns what to do if the server is gone for good. */
    private static final Duration ADVICE_AFTER = Timeouts.current().advice();

    private static final long POLL_MILLIS = 200;

    static final String LEFT = "this machine is leaving, and may be switched off";

    private final MemberConfig config;
    private final JoinWorkers workers;
    private final JoinSetup setup;
    private final String server;
    private final CompletableFuture<Control.Dismiss> dismissal = new CompletableFuture<>();
    private final Consumer<String> notices;
    private final CompletableFuture<ClusterMember> started = new CompletableFuture<>();
    private boolean isRescued;
    private boolean isCheckpointed;
    private boolean isStopRecorded;
    private volatile Long crashedNanos;

    /** Whether this machine's part has ended, or is ending. */
    private volatile boolean hasEnded;

    /** @param server as the user knows it */
    Worker(JoinSetup setup, JoinMembers members, JoinWorkers.Setting setting, String server) {
        this.setup = setup;
        this.server = server;
        config = members.worker().namingServer(server);
        workers = new JoinWorkers(setup, members, setting);
        notices = setup.notices();
    }

    JoinWorkers program() {
        return workers;
    }

    /** Empty until this machine has joined. */
    Optional<ClusterMember> member() {
        return Optional.ofNullable(started.getNow(null));
    }

    /** Ends this machine's part, as the server's dismissal does. */
    void dismiss(Control.Dismiss why) {
        dismissal.complete(why);
    }

    private boolean hasElection() {
        return config.endpoint() != null && config.endpoint().hasElection();
    }

    /** Hosts workers until the server dismisses this member or is unreachable for too long, or until {@code refusal} gives a sentence. */
    int run(CompletableFuture<String> refusal) throws ClusterException, InterruptedException {
        if (!hasElection()) {
            notices.accept("this machine looks for its cluster at " + server);
        }
        ClusterMember member = ClusterMember.start(config.holdingLonger(RESCUE), Version.text(), workers);
        started.complete(member);
        notices.accept("this machine has joined; " + (hasElection() ? "the leader" : "the first machine")
                + " shows the progress");
        workers.reportFetches();
        member.dismissal().thenAccept(this::dismiss);
        workers.tooSmall().thenAccept(why -> dismiss(new Control.Dismiss(ExitCodes.BAD_INPUT, why)));
        dismissal.thenRun(workers::checkpoint); // At once, because a dismissed member soon ends its scripts.
        CompletableFuture<Integer> end =
                CompletableFuture.supplyAsync(member::await, task -> new Thread(task, "laconic-member").start());
        String serverGone = watch(member, end, refusal);
        if (serverGone != null) {
            dismissal.complete(new Control.Dismiss(ExitCodes.UNFINISHED, serverGone));
            rescue();
        }
        checkpoint();
        hasEnded = true;
        member.leave();
        int code = end.join();
        if (dismissal.isDone() && dismissal.join().exitCode() != ExitCodes.DONE) {
            Control.Dismiss why = dismissal.join();
            if (recordIfStopped(why.cause()) && !hasElection()) {
                advise("if the first machine will not come back");
            }
            if (why.cause() == DismissalCause.FAILED) {
                workers.recordFailure();
            }
            throw new ClusterException(why.exitCode(), why.reason());
        }
        if (dismissal.isDone()) {
            workers.markEnded().ifPresent(notices);
        }
        if (dismissal.isDone() && !hasElection()) {
            notices.accept("the run has ended; the first machine has the result");
        }
        return code;
    }

    /** An injected crash kills the scripts, and drops the workers' state. Nothing is saved or handed over. */
    void crash(Fault fault) {
        crashedNanos = System.nanoTime();
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        if (!fault.heals()) {
            Runtime.getRuntime().halt(ExitCodes.UNFINISHED);
        }
        started.thenAccept(ClusterMember::restart);
    }

    /** Returns whether a dismissal is for a stop of the first machine. */
    private synchronized boolean recordIfStopped(DismissalCause cause) {
        if (!isStopRecorded && cause.isStop()) {
            workers.recordStop(cause == DismissalCause.STOPPED);
            isStopRecorded = true;
        }
        return isStopRecorded;
    }

    /** Waits for the end of this machine's part. Returns why it gives up on the server; null for another end. */
    private String watch(ClusterMember member, CompletableFuture<?> end, CompletableFuture<String> refusal)
            throws InterruptedException {
        Duration timeout = config.recovery().serverTimeout();
        long served = System.nanoTime();
        boolean advised = false;
        while (!end.isDone() && !dismissal.isDone()) {
            served = member.isReady() ? System.nanoTime() : served;
            Duration silence = Duration.ofNanos(System.nanoTime() - served);
            if (refusal.isDone()) {
                return refusal.join();
            }
            if (silence.compareTo(timeout.plusSeconds(1)) > 0) {
                return "there has been no server for " + timeout.toSeconds() + " s";
            }
            boolean isInjected = crashedNanos != null && served - crashedNanos < ADVICE_AFTER.toNanos();
            if (!advised && !isInjected && !hasElection() && silence.compareTo(ADVICE_AFTER) > 0) {
                notices.accept(
                        "the first machine does not answer; this one waits " + timeout.toSeconds()
                                + " s in all (LACONIC_SERVER_TIMEOUT)."
                                + " If the run has ended meanwhile, or the first machine is gone for good, Ctrl-C ends the wait");
            }
            advised = silence.compareTo(ADVICE_AFTER) > 0;
            workers.loops()
                    .map(TrainingLoop::refusalOfReturn)
                    .filter(Objects::nonNull)
                    .forEach(sentence -> dismissal.complete(new Control.Dismiss(ClusterException.BAD_INPUT, sentence)));
            Thread.sleep(POLL_MILLIS);
        }
        return null;
    }

    /** Keeps the newest model for a continued run, and says so once. */
    private synchronized void checkpoint() {
        if (!isCheckpointed) {
            isCheckpointed = true;
            workers.checkpoint().join().map(KeptAtStop::sentence).ifPresent(notices);
        }
    }

    /** Writes the newest common model, and says how the run can go on without its server. */
    private synchronized void rescue() {
        if (isRescued) {
            return;
        }
        isRescued = true;
        checkpoint();
        // No round has followed that checkpoint.
        workers.checkpoint().join().map(KeptAtStop::isWritten).ifPresent(workers::recordStop);
        Report.ModelFile model = workers.newestModelAlone();
        if (model != null) {
            try {
                Path file = RunFolder.named(setup.experiment().name(), Clock.systemUTC())
                        .file("model.safetensors");
                AtomicFile.write(file, out -> {
                    for (byte[] chunk : model.content().arrays()) {
                        out.write(chunk);
                    }
                });
                notices.accept("the newest common model, of round " + model.round() + ", is in " + file);
            } catch (IOException | RuntimeException e) {
                notices.accept("the newest common model cannot be written: " + e.getMessage());
            }
        }
        advise("to continue the run without the first machine");
    }

    private void advise(String when) {
        workers.continuable()
                .ifPresent(run -> notices.accept(
                        when + ", type this on one of the other machines, with its host and port for ADDRESS:\n  "
                                + setup.asked().commandOfTakeover(run.name())));
    }

    /**
     * Handles a signal. Leaving in order lets the other members continue at once.
     *
     * @param isLast whether the machine has nothing else to hand over
     */
    void leave(boolean isLast) {
        Notice.current().begin();
        member().ifPresent(member -> leave(member, isLast));
    }

    private void leave(ClusterMember member, boolean isLast) {
        boolean takesPart = !hasEnded && !dismissal.isDone();
        hasEnded = true;
        if (takesPart && member.isReady()) {
            notices.accept("told to leave: sending the last steps, and handing over this machine's part of the server");
            try {
                CompletableFuture<Void> handover = CompletableFuture.allOf(
                        workers.loops().map(TrainingLoop::depart).toArray(CompletableFuture[]::new));
                // A scheduler signals all machines at once. The run then stops, and nobody takes a handover.
                if (CompletableFuture.anyOf(handover, dismissal).join() instanceof Control.Dismiss end) {
                    recordIfStopped(end.cause());
                    notices.accept("nothing is handed over: " + end.reason());
                } else {
                    checkpoint(); // The last worker has nobody to hand over to.
                    notices.accept(isLast ? LEFT : "this machine has handed over its steps");
                }
            } catch (CompletionException e) {
                notices.accept(
                        "leaving, although the handover is not complete: the model may lack this machine's last steps");
            }
        }
        if (takesPart && !member.isReady() && !dismissal.isDone()) {
            rescue();
        }
        checkpoint();
        member.leave();
        member.await();
    }
}
