package laconic.job.leader;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.member.ClusterMember;
import laconic.actor.protocol.Control;
import laconic.experiment.Experiment;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Job;
import laconic.job.MemberRange;
import laconic.job.ServerPort;
import laconic.job.resume.JoinState;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.training.ClusterRun;
import laconic.job.training.Training;
import laconic.job.training.WriteTimer;
import laconic.job.worker.DutyFile;
import laconic.job.worker.JoinWorkers;
import laconic.network.ClusterException;
import laconic.node.Report;
import laconic.process.ExitCodes;
import laconic.report.Version;
import laconic.report.terminal.ProgressLine;
import laconic.script.message.KeptAtStop;
import laconic.store.RunLogs;
import laconic.store.RunRecord;

/** A leader's run, from the start of its server to the last write into its run directory. All methods may block. */
final class ServedRun {
    private static final String LOST_LEAD = "this machine has lost the lead, and the next leader has the result";

    /** A good end waits so long for a scrape: a little more than the interval of dashboards/prometheus.yml. */
    private static final long GOOD_END_SECONDS = 6;

    private final Seat seat;
    private final JoinSetup setup;
    private final JoinState state;
    private final JoinMembers members;
    private final ServerScripts scripts;
    private final JoinServer program;
    private final RunRecord record;

    /** The run's state before this leader, which a refusal puts back. */
    private final RunRecord.State before;

    private final CompletableFuture<ClusterMember> hub = new CompletableFuture<>();
    private final CompletableFuture<Training> training = new CompletableFuture<>();
    private final WriteTimer writes = new WriteTimer();

    /** Whether a stop or a successor ends the run here. */
    private volatile boolean isInterrupted;

    private volatile String advice = Job.CONTINUATION;
    private volatile CompletableFuture<Void> lastScrape = CompletableFuture.completedFuture(null);

    ServedRun(Seat seat, JoinState state, JoinMembers members, ServerScripts scripts, JoinServer program) {
        this.seat = seat;
        this.state = state;
        this.members = members;
        this.scripts = scripts;
        this.program = program;
        setup = seat.setup().join();
        record = state.folder().record();
        before = record.state();
    }

    /** Empty until the server has started. */
    Optional<ClusterMember> hub() {
        return Optional.ofNullable(hub.getNow(null));
    }

    private Optional<Training> training() {
        return Optional.ofNullable(training.getNow(null));
    }

    boolean hasTraining() {
        return training.isDone();
    }

    ServerScripts scripts() {
        return scripts;
    }

    Optional<ProgressLine.Reading> progress() {
        return training().flatMap(Training::progress);
    }

    boolean isRecordingBlocked() {
        return writes.isOverdue();
    }

    ClusterMember startServer() throws ClusterException, InterruptedException {
        record.begin(members.first());
        hub.complete(ClusterMember.start(members.server(state.server()), Version.text(), program));
        return hub.join();
    }

    /**
     * @param present the members that are here
     * @param leads as {@link TermLine#leads}
     */
    Ending train(Experiment complete, int present, BooleanSupplier leads, Tokens tokens) throws Exception {
        Training run = new Training(complete, state.folder(), seat.console())
                .withCode(setup.setting().variables())
                .asMember(scripts::newestModel, setup.experiment().script(), () -> warnings(tokens));
        run.showOutputOf(() -> seat.duty().map(DutyFile::firstRank).orElse(0));
        run.explainClusterFailure(message -> leads.getAsBoolean() ? message : LOST_LEAD);
        run.adviseAfterStop(() -> advice);
        run.timeWritesWith(writes);
        training.complete(run);
        ClusterSubmission.Client client = members.client(program.localClient());
        int code = state.isResumed() ? resume(run, client) : submit(run, complete, present, client);
        if (run.hasResult() && !isInterrupted) {
            Ending end = Ending.finished(code);
            return run.incomplete().map(end::withReason).orElse(end);
        }
        if (run.cause() == Report.Finished.Cause.AFTER_TRAINING) { // The workers have their last checkpoint.
            record.enter(RunRecord.State.STOPPED);
        } else if (code != ExitCodes.DONE && !isInterrupted) {
            record.markFailed();
        }
        return Ending.ofRun(code, run.failure());
    }

    /** A reader of the result must learn why a worker was missing. */
    private List<String> warnings(Tokens tokens) {
        Stream<String> removals = tokens.removed().stream()
                .map(name -> "The owner has revoked the token of " + name + ", and so removed that machine.");
        return Stream.concat(setup.check().warnings().stream(), removals).toList();
    }

    private int resume(Training run, ClusterSubmission.Client client) throws Exception {
        long session = ClusterRun.of(state.folder()).session();
        int code = run.resumeOnCluster(
                round -> ClusterSubmission.resume(members.seed(), client, session, round, noticesOf(run)));
        if (run.wasRefused()) {
            record.enter(before);
        }
        return code;
    }

    private int submit(Training run, Experiment complete, int present, ClusterSubmission.Client client)
            throws Exception {
        MemberRange range = setup.asked().members();
        if (range.max() > complete.workers()) {
            setup.notices().accept("at most " + complete.workers() + " of the machines get a worker or peer");
        }
        String cluster = members.seed();
        boolean isTied = !members.isPersistent();
        return run.onCluster(cluster, trial -> {
            if (range.grows() && present < range.max() && trial.hasFixedShares()) {
                throw Failure.shared(Ending.badInput(range.lossOfShares(present)));
            }
            return ClusterSubmission.submit(
                    cluster, client, range.min(), trial.experiment().text(), isTied, noticesOf(run));
        });
    }

    private Consumer<String> noticesOf(Training run) {
        return notice -> setup.notices().andThen(program::record).accept(run.named(notice));
    }

    Optional<KeptAtStop> checkpointAll() {
        isInterrupted = true;
        training().ifPresent(Training::expectInterruption);
        Optional<KeptAtStop> kept = scripts.checkpointAll();
        boolean isWritten = kept.filter(KeptAtStop::isWritten).isPresent();
        record.enter(hub.isDone() ? RunRecord.State.ofStop(isWritten) : before);
        scripts.besideServer().ifPresent(workers -> workers.recordStop(isWritten));
        return kept;
    }

    /** Gets the newest model while the hub still runs, unless a notice leaves no time for that. */
    void prepareInterruption(String howToContinue) {
        advice = howToContinue;
        if (!scripts.exportsLast()) {
            scripts.newestModel();
        }
    }

    /** Completes the run directory with the newest model. */
    void recordInterruption() {
        training().ifPresent(Training::interrupt);
    }

    ServerPort.Outcome stopInterrupted() {
        hub().ifPresent(ClusterMember::stopRuns);
        return new ServerPort.Outcome(record.state(), true);
    }

    /** Scripts still run only if the run has given up, as below the quorum. */
    ServerPort.Outcome stop(Ending end) throws IOException {
        scripts.besideServer()
                .flatMap(workers -> workers.checkpoint().join())
                .map(KeptAtStop::sentence)
                .ifPresent(setup.notices());
        boolean isOver = training().filter(Training::hasResult).isPresent();
        hub().ifPresent(ClusterMember::stopRuns);
        if (training.isDone()) {
            lastScrape = end.isFinished()
                    ? hub.join().nextScrape().completeOnTimeout(null, GOOD_END_SECONDS, TimeUnit.SECONDS)
                    : hub.join().nextScrape();
        }
        boolean hasTraining = isOver || state.isResumed() || program.hasCheckpoint() || state.canContinue();
        return new ServerPort.Outcome(isOver ? RunRecord.State.FINISHED : record.state(), hasTraining);
    }

    /** @param own this machine's workers, which keep a finished server's last state beside theirs */
    void dismissMembers(Ending why, Optional<JoinWorkers> own) throws IOException {
        boolean isOver = !isInterrupted && !state.canContinue();
        if (isInterrupted) {
            scripts.newestModel(); // The dismissal ends the scripts.
        } else if (isOver) {
            ClusterRun.delete(state.folder());
            own.ifPresent(workers -> workers.keepServer(new RunLogs(state.server())));
        }
        hub().ifPresent(each -> each.dismissAll(new Control.Dismiss(why.exitCode(), why.reason(), why.cause())));
        if (!lastScrape.isDone() && !why.isFinished()) {
            setup.notices()
                    .accept("waiting up to a minute until the metrics are read once more, so that an alert can fire");
        }
        lastScrape.join();
        hub().ifPresent(ClusterMember::await);
        if (!isInterrupted && !isOver) {
            setup.notices().accept("the run's state stays" + hint(why));
        }
    }

    private String hint(Ending why) {
        if (training()
                .filter(run -> run.cause() == Report.Finished.Cause.FORMER_FIRST)
                .isPresent()) {
            return "";
        }
        boolean mayBeScript = setup.experiment().hasScript() && why.exitCode() != ExitCodes.UNFINISHED;
        return "; " + Job.CONTINUATION + (mayBeScript ? ", also with a corrected script" : "");
    }

    /** A successor goes on, so the end of this server is no failure of the run. */
    void expectSuccessor() {
        isInterrupted = true;
    }

    /** Leaves a run directory that says why it has no result. */
    void recordLostLead() {
        training().ifPresent(run -> run.abandon(LOST_LEAD.replace("this machine", setup.machine())));
    }

    /** Ends the server without a word to the members, unless it has ended. */
    void abandonServer() {
        hub().ifPresent(each -> {
            each.abandon();
            each.await();
        });
    }
}
