package laconic.job.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.PlannedReturn;
import laconic.actor.member.ClusterMember;
import laconic.actor.protocol.Control;
import laconic.experiment.Experiment;
import laconic.job.training.ClusterRun;
import laconic.job.training.ExitCodes;
import laconic.job.training.RunFolder;
import laconic.job.training.ShowOptions;
import laconic.job.training.Training;
import laconic.network.ClusterException;
import laconic.node.DismissalCause;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.Wording;
import laconic.process.Notice;
import laconic.process.Timeouts;
import laconic.report.Version;
import laconic.script.message.KeptAtStop;
import laconic.store.RunLogs;
import laconic.store.RunRecord;

/** The role of the machine with the server. It submits or resumes the run, and dismisses the others with the run's exit code. */
final class Leader {

    /** All in which the ways to join differ. */
    record Parts(JoinSetup setup, JoinMembers members, ServerNetwork network, ServerScripts scripts, Mandate mandate) {}

    /** A leader serves until one of the other phases begins, and never leaves that phase. */
    private enum Phase {
        SERVING,
        /** The run has come to its end, or has failed. */
        ENDING,
        /** A signal or {@code laconic stop} ends the run early. */
        STOPPED,
        /** The run goes on under another leader. */
        REPLACED
    }

    private static final long POLL_MILLIS = 50;
    private static final String LOST_LEAD = "this machine has lost the lead, and the next leader has the result";

    /** A good end waits so long for a scrape: a little more than the interval of dashboards/prometheus.yml. */
    private static final long GOOD_END_SECONDS = 6;

    private final Parts parts;
    private final JoinCommand command;
    private final JoinState state;
    private final RunRecord record;
    /** The run's state before this leader, which a refusal puts back. */
    private final RunRecord.State before;

    private final Consumer<String> notices;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.SERVING);
    private final CompletableFuture<ClusterMember> server = new CompletableFuture<>();
    private final CompletableFuture<JoinServer> serving = new CompletableFuture<>();
    private final CompletableFuture<Training> training = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile CompletableFuture<Void> lastScrape = CompletableFuture.completedFuture(null);

    Leader(Parts parts, JoinCommand command, JoinState state) {
        this.parts = parts;
        this.command = command;
        this.state = state;
        notices = parts.setup.notices();
        record = state.folder().record();
        before = record.state();
    }

    Optional<ClusterMember> server() {
        return Optional.ofNullable(server.getNow(null));
    }

    /** Runs the server until the run ends or this leader is replaced. Returns the exit code. */
    int serve() throws IOException, ClusterException, InterruptedException {
        PlannedReturn planned = new PlannedReturn(record.returnsAfter());
        record.begin(parts.members.first());
        RunStart start = new RunStart(parts, state);
        JoinServer program = new JoinServer(
                parts, planned, parts.network.seating(record.folder().resolve("machines")));
        serving.complete(program);
        ClusterMember hub = ClusterMember.start(parts.members.server(state.server()), Version.text(), program);
        server.complete(hub);
        Control.Dismiss end = ended(ExitCodes.UNFINISHED, "");
        try {
            end = train(hub, program, start);
        } finally {
            dismiss(hub, end, state.isResumed() || program.hasCheckpoint());
        }
        if (phase.get() == Phase.ENDING) {
            conclude(end);
        }
        return end.exitCode();
    }

    private Control.Dismiss train(ClusterMember hub, JoinServer program, RunStart start) throws InterruptedException {
        long listens = System.nanoTime();
        try {
            if (phase.get() != Phase.SERVING) {
                return ended(ExitCodes.UNFINISHED, "");
            }
            parts.scripts.start(hub, program);
            Experiment complete = start.complete(hub, program);
            Training run = new Training(
                            complete,
                            state.folder(),
                            ShowOptions.of(command.strict).withTensorBoard(command.tensorBoard),
                            command)
                    .asMember(
                            parts.scripts::newestModel,
                            parts.setup.experiment().script(),
                            parts.setup.check()::warnings);
            run.showOutputOf(parts.mandate::shownWorker);
            run.explainClusterFailure(message -> isReplaced() ? LOST_LEAD : message);
            run.adviseAfterStop(parts.mandate::afterStop);
            training.complete(run);
            ClusterSubmission.Client client = parts.members.client(program.localClient());
            int code = state.isResumed() ? resume(run, client) : submit(run, complete, client);
            if (run.cause() == Cause.AFTER_TRAINING) { // The workers have their last checkpoint.
                record.enter(RunRecord.State.STOPPED);
            } else if (code != ExitCodes.DONE && phase.get() == Phase.SERVING) {
                record.markFailed();
            }
            return ended(code, run.failure());
        } catch (Exception e) {
            if (phase.get() != Phase.SERVING) { // Whoever has ended the server has said why.
                return ended(ExitCodes.UNFINISHED, "");
            }
            boolean isWrapped = e instanceof CompletionException || e instanceof ExecutionException;
            Exception why = isWrapped && e.getCause() instanceof Exception cause ? cause : e;
            int code = ExitCodes.failed(why, command.err());
            awaitLatecomers(hub, listens);
            return ended(code, why instanceof ClusterException ? why.getMessage() : "");
        }
    }

    /** Asks the voters. After a pause, a leader may miss its own server before it hears of its successor. */
    private boolean isReplaced() {
        try {
            if (phase.get() == Phase.SERVING) {
                parts.mandate.confirm();
            }
            return phase.get() == Phase.REPLACED;
        } catch (UncheckedIOException e) {
            return true;
        }
    }

    /** @param failure only one of the cluster's reasons, which quote no site's own data */
    private static Control.Dismiss ended(int code, String failure) {
        String reason = failure.isEmpty() ? "; the first machine says why" : ": " + failure;
        return new Control.Dismiss(
                code,
                "the run has ended" + (code == ExitCodes.DONE ? "" : " with exit code " + code + reason),
                DismissalCause.ofEnd(code));
    }

    private int resume(Training run, ClusterSubmission.Client client) throws Exception {
        long session = ClusterRun.of(state.folder()).session();
        int code = run.resumeOnCluster(
                round -> ClusterSubmission.resume(parts.members.seed(), client, session, round, noticesOf(run)));
        if (run.wasRefused()) {
            record.enter(before);
        }
        return code;
    }

    private int submit(Training run, Experiment complete, ClusterSubmission.Client client) throws Exception {
        MemberRange members = parts.setup.asked().members();
        if (members.max() > complete.workers()) {
            notices.accept("at most " + complete.workers() + " of the members get a worker or peer");
        }
        String cluster = parts.members.seed();
        boolean isTied = !parts.members.isPersistent();
        return run.onCluster(
                cluster,
                trial -> ClusterSubmission.submit(
                        cluster, client, members.min(), trial.experiment().text(), isTied, noticesOf(run)));
    }

    private Consumer<String> noticesOf(Training run) {
        return notice -> notices.accept(run.named(notice));
    }

    /** @param listens when the server began to listen */
    private void awaitLatecomers(ClusterMember hub, long listens) throws InterruptedException {
        long until = listens + Timeouts.current().lateMember().toNanos();
        while (hub.workerMembers(List.of()).size()
                        < parts.setup.asked().members().min()
                && System.nanoTime() < until) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** @param hasTraining whether the run has something to lose, whatever has become of this machine's files */
    private void dismiss(ClusterMember hub, Control.Dismiss end, boolean hasTraining) throws IOException {
        if (phase.compareAndSet(Phase.SERVING, Phase.ENDING)) {
            parts.scripts.beforeDismissal();
            boolean isOver = training.isDone() && training.join().hasResult();
            hub.stopRuns();
            if (training.isDone()) {
                lastScrape = end.exitCode() == ExitCodes.DONE
                        ? hub.nextScrape().completeOnTimeout(null, GOOD_END_SECONDS, TimeUnit.SECONDS)
                        : hub.nextScrape();
            }
            parts.mandate.onEnd(
                    isOver ? RunRecord.State.FINISHED : record.state(),
                    isOver || hasTraining || state.canContinue(),
                    end);
        } else if (phase.get() == Phase.STOPPED) {
            stopped.join();
        } else {
            hub.abandon();
        }
        hub.dismissAll(end);
        parts.scripts.afterDismissal();
        if (!lastScrape.isDone() && end.exitCode() != ExitCodes.DONE) {
            notices.accept("waiting up to a minute until the metrics are read once more, so that an alert can fire");
        }
        lastScrape.join();
        hub.await();
    }

    private void conclude(Control.Dismiss end) throws IOException {
        if (state.canContinue()) {
            boolean mayBeScript = parts.setup.experiment().hasScript() && end.exitCode() != ExitCodes.UNFINISHED;
            String hint = "; " + RunFolder.JOIN_HINT + (mayBeScript ? ", also with a corrected script" : "");
            boolean isFormerFirst = training.isDone() && training.join().cause() == Cause.FORMER_FIRST;
            notices.accept("the run's state stays" + (isFormerFirst ? "" : hint));
        } else {
            ClusterRun.delete(state.folder());
            parts.scripts.onFinished(new RunLogs(state.server()));
        }
    }

    void onSignal() {
        Notice.current().begin();
        stop();
    }

    /**
     * Stops the run with a checkpoint, from any thread. A script writes the newest model to the run directory before it is ended.
     *
     * @return a sentence for the user who has asked
     */
    String stop() {
        if (!phase.compareAndSet(Phase.SERVING, Phase.STOPPED)) {
            lastScrape.join(); // A scheduler ends this machine as soon as another has failed.
            server().ifPresent(ClusterMember::await);
            return "the run was ending already";
        }
        try {
            serving.thenAccept(JoinServer::expectStop);
            Optional<Training> running = Optional.ofNullable(training.getNow(null));
            running.ifPresent(Training::expectInterruption);
            Control.Dismiss why = checkpoint();
            if (!parts.scripts.exportsLast()) {
                parts.scripts.newestModel();
            }
            CompletableFuture<Void> recorded = CompletableFuture.runAsync(
                    () -> running.ifPresent(Training::interrupt),
                    task -> new Thread(task, "laconic-interruption").start());
            server().ifPresent(ClusterMember::stopRuns);
            parts.mandate.onEnd(record.state(), true, why);
            parts.scripts.newestModel(); // The dismissal ends the scripts.
            server().ifPresent(hub -> hub.dismissAll(why));
            server().ifPresent(ClusterMember::await);
            recorded.join();
            return "the run is stopped"
                    + (record.state() == RunRecord.State.STOPPED
                            ? ", and its checkpoint is written; "
                            : " without a new checkpoint; ")
                    + parts.mandate.afterStop();
        } finally {
            stopped.complete(null);
        }
    }

    private Control.Dismiss checkpoint() {
        Optional<KeptAtStop> kept = parts.scripts.checkpointAll();
        kept.map(KeptAtStop::sentence).ifPresent(notices);
        boolean isWritten = kept.filter(KeptAtStop::isWritten).isPresent();
        record.enter(server.isDone() ? RunRecord.State.ofStop(isWritten) : before);
        String cost = kept.map(each -> "; on that machine " + each.sentenceForOthers())
                .orElse("");
        String hint =
                parts.members.isPersistent() ? ", and the run with it" + cost + "; " + parts.mandate.afterStop() : "";
        return new Control.Dismiss(
                ExitCodes.UNFINISHED, Wording.FIRST_STOPPED + hint, DismissalCause.ofStop(isWritten));
    }

    /** Records nothing more, and dismisses nobody. Returns false if the run is ending anyway. The caller then interrupts {@link #serve}. */
    boolean yieldLead() {
        if (phase.compareAndSet(Phase.SERVING, Phase.REPLACED)) {
            training.thenAccept(run -> run.abandon(LOST_LEAD));
        }
        return phase.get() == Phase.REPLACED;
    }
}
