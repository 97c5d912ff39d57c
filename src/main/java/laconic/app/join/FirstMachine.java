package laconic.app.join;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import laconic.app.terminal.ProgressLine;
import laconic.app.training.ClusterRun;
import laconic.app.training.ExitCodes;
import laconic.app.training.RunFolder;
import laconic.app.training.ShowOptions;
import laconic.app.training.Training;
import laconic.cluster.client.ClusterSubmission;
import laconic.cluster.host.PlannedReturn;
import laconic.cluster.link.ServerStation;
import laconic.cluster.member.ClusterMember;
import laconic.cluster.member.MemberConfig;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Control;
import laconic.cluster.rules.Roster;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.node.Report;
import laconic.node.StoredText;
import laconic.process.TrainingLoop;
import laconic.report.Version;
import laconic.store.RunLogs;
import laconic.store.RunRecord;
import laconic.timing.Timeouts;

/** Runs {@code laconic join} on the machine with the server. It submits or resumes the run, and dismisses the others with the run's exit code. */
final class FirstMachine {

    private static final long POLL_MILLIS = 50;
    private static final Executor SCRIPT_THREAD = task -> new Thread(task, "laconic-script").start();

    private final JoinCommand command;
    private final JoinTraining asked;
    private final MemberRange members;
    private final JoinMembers settings;
    private final ClusterProgram workers;
    private final ServerStation station;
    private final Consumer<String> notices;
    /** Null if this machine trains. */
    private final RemoteScripts remote;

    private RunRecord record;

    /** The run's state before this command, which a refusal puts back. */
    private RunRecord.State before;

    /** What a stop by a signal has cost, as the end of a sentence; empty if that is not known. */
    private volatile String stopCost = "";

    /** Whether a signal has stopped the first machine. */
    private volatile boolean isStopped;

    /** @param station null without a token */
    FirstMachine(JoinCommand command, JoinMembers settings, ClusterProgram workers, ServerStation station) {
        this.command = command;
        this.settings = settings;
        this.workers = workers;
        this.station = station;
        asked = command.asked();
        members = asked.members();
        notices = ProgressLine.notices(false, command.err());
        remote = command.trains() ? null : new RemoteScripts(notices);
    }

    /**
     * Runs the server, and this process's workers if it has any.
     *
     * @param choosesSlices whether the slices follow the machines that are there, and with a token their links
     */
    int serve(Experiment checked, boolean choosesSlices, JoinState state) throws Exception {
        notices.accept(JoinLog.open(settings.worker().recovery().workers()));
        if (station == null) {
            notices.accept("this machine runs a server at " + settings.seed() + ", and looks for its cluster");
        }
        record = state.folder().record();
        before = record.state();
        record.begin(workers.first());
        boolean asksOthers = remote != null && checked.needsScript() && !state.isResumed();
        // The script starts while the cluster forms.
        CompletableFuture<Experiment> complete = asksOthers
                ? new CompletableFuture<>()
                : CompletableFuture.supplyAsync(() -> completed(checked, state), SCRIPT_THREAD);
        ClusterProgram hubs = new ClusterProgram(false, settings.isPersistent(), null)
                .in(station)
                .asServerOfJoin(members.max(), workers, remote, new PlannedReturn(before.returnsAfter()));
        if (remote != null) {
            station.onlyRelay();
        } else if (station
                != null) { // A continued run may place its workers before this machine's member has its port.
            hubs.assignFirstWorkers(List.of(station.name()));
        }
        if (station != null && choosesSlices && remote == null) {
            hubs.seat(new ServingMachines(record.folder().resolve("machines"), station::addressOf));
        }
        ClusterMember hub = ClusterMember.start(settings.server(state.server()), Version.text(), hubs);
        long listens = System.nanoTime();
        Thread interruption = new Thread(() -> interrupted(hub), "laconic-leave");
        Runtime.getRuntime().addShutdownHook(interruption);
        ClusterMember own = null;
        int code = ExitCodes.UNFINISHED;
        String failure = ""; // Only the cluster's reasons, which quote no site's own data.
        try {
            if (remote == null) {
                MemberConfig beside = settings.workerBesideServer();
                own = ClusterMember.start(beside, Version.text(), workers);
                own.rejoinInBackground();
                notices.accept("this machine has joined as the first member" + hub.pageRemark());
                workers.reportFetches(notices);
                hubs.assignFirstWorkers(List.of(beside.host() + ":" + own.port()));
            } else {
                notices.accept("this machine trains nothing, and relays between the others" + hub.pageRemark());
            }
            if ((choosesSlices || members.grows() || asksOthers || checked.gossipsInFragments())
                    && !state.isResumed()) {
                hubs.assignFirstWorkers(awaitMembers(hub, hubs.firstMembers(), complete));
            }
            // A failed script needs no shares, and a served model has no slices.
            boolean needsShares = complete.handle((first, e) -> e == null && first.isAutomatic())
                    .getNow(true);
            // The links are measured while the scripts start.
            CompletableFuture<Void> measured = station != null && checked.isAutomatic() && needsShares
                    ? station.measureLinks()
                    : CompletableFuture.completedFuture(null);
            Experiment placed = choosesSlices && !state.isResumed() && needsShares
                    ? withShares(checked, hubs.firstMembers())
                    : checked;
            CompletableFuture<Experiment> ready = asksOthers
                    ? completedByOther(hub, hubs.firstMembers().get(0), placed)
                    : placed == checked
                            ? complete
                            : complete.thenApplyAsync(
                                    first -> first.isAutomatic() ? completed(announcingShares(placed), state) : first,
                                    SCRIPT_THREAD);
            if (placed.needsScript()
                    && placed.localSteps() > 0
                    && placed.workers() == members.max()
                    && !state.isResumed()) {
                startOtherScripts(hub, hubs.firstMembers(), placed, ready);
            }
            asked.options(List.of())
                    .whyNotAutomatic(ready.join())
                    .filter(why -> station == null) // A run with a token has said so before its token.
                    .ifPresent(notices);
            if (!state.isResumed()) {
                measured.join();
            }
            Training training = new Training(ready.join(), state.folder(), ShowOptions.of(command.strict), command)
                    .asMember(this::checkpointAndExport, checked.script(), workers.survey()::warnings);
            code = train(training, ready.join(), state, settings.client(hubs.localClient()));
            failure = training.failure();
            if (failure.startsWith(StoredText.TRAINING_OVER)) { // The workers have their last checkpoint.
                record.enter(RunRecord.State.STOPPED);
            }
        } catch (Exception e) {
            if (!isStopped) { // The signal's handler has stopped the server, and has said so.
                Exception why = e instanceof CompletionException && e.getCause() instanceof Exception cause ? cause : e;
                code = ExitCodes.failed(why, command.err());
                failure = why instanceof ClusterException ? why.getMessage() : "";
                awaitLatecomers(hub, listens);
            }
        } finally {
            if (!isStopped) { // Scripts still run only if the run has given up, as below the quorum.
                workers.checkpoint().join().ifPresent(notices);
            }
            String reason = failure.isEmpty() ? "; the first machine says why" : ": " + failure;
            String how = code == ExitCodes.DONE ? "" : " with exit code " + code + reason;
            hub.dismissAll(new Control.Dismiss(code, "the run has ended" + how));
            if (own != null) {
                own.leave();
                own.await();
            }
            hub.await();
            Training.removed(interruption);
        }
        if (!isStopped && state.canContinue()) {
            notices.accept("the run's state stays; " + RunFolder.JOIN_HINT
                    + (checked.hasScript() && code != ExitCodes.UNFINISHED ? ", also with a corrected script" : ""));
        } else if (!isStopped) {
            ClusterRun.delete(state.folder());
            try {
                workers.keepServer(new RunLogs(state.server()));
            } catch (IOException e) {
                notices.accept("the server's last checkpoint cannot be kept: " + e);
            }
            workers.markEnded().ifPresent(notices);
        }
        return code;
    }

    /** The members with which the run begins, in the order of their workers. Returns early if this machine's script has failed. */
    private List<String> awaitMembers(ClusterMember hub, List<String> first, CompletableFuture<?> script)
            throws ClusterException, InterruptedException {
        Duration timeout = settings.worker().membersTimeout();
        long began = System.nanoTime();
        long came = began;
        int told = 0;
        while (true) {
            List<String> here = hub.workerMembers(first);
            boolean enough = here.size() >= members.min() && here.containsAll(first);
            if (here.size() > told) {
                told = here.size();
                came = System.nanoTime();
                if (told < members.min()) {
                    notices.accept(Roster.waiting(members.min(), told));
                } else if (told > 1) {
                    notices.accept(told + " members are here; their scripts start");
                }
            }
            boolean settled = here.size() >= members.max()
                    || System.nanoTime() - came
                            > Timeouts.current().nextMember().toNanos();
            if (enough && settled || script.isCompletedExceptionally()) {
                return enough ? here.stream().limit(members.max()).toList() : first;
            }
            if (!enough && System.nanoTime() - began > timeout.toNanos()) {
                throw new ClusterException(
                        ClusterException.NOT_FINISHED,
                        "only " + here.size() + " of " + members.min() + " members have come within "
                                + timeout.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Gives the slices to the present members. Returns {@code checked} if that changes nothing. */
    private Experiment withShares(Experiment checked, List<String> present) {
        if (station == null) {
            return present.size() == members.max()
                    ? checked
                    : asked.sharing(SliceShares.ofPresent(present.size(), members.max(), checked.workers()), false);
        }
        List<Double> rates = new ArrayList<>(station.linkRates(present));
        rates.addAll(Collections.nCopies(members.max() - present.size(), 0.0));
        List<Integer> shares = SliceShares.of(rates, checked.workers());
        return shares.equals(SliceShares.ofFirst(checked.workers())) ? checked : asked.sharing(shares, true);
    }

    private Experiment announcingShares(Experiment placed) {
        if (station != null) {
            notices.accept("the workers serve the model in the shares "
                    + placed.settings().get(ExperimentKeys.SLICE_SHARES) + ", by their links");
        }
        return placed;
    }

    /** As {@link #completed}, with the script of the member that will host worker 0. */
    private CompletableFuture<Experiment> completedByOther(ClusterMember hub, String member, Experiment placed) {
        notices.accept("waiting for the script's first answer from " + Roster.readable(member));
        return hub.resolveOn(member, question(placed, null))
                .thenApplyAsync(
                        answer -> {
                            Experiment answered = RemoteScripts.answered(placed, answer);
                            boolean hasChosen = answered.slices() > 1 && JoinTraining.leavesSharesOpen(asked.read());
                            return hasChosen ? announcingShares(answered) : answered;
                        },
                        SCRIPT_THREAD);
    }

    /** Starts the other members' scripts as soon as all have joined and so know their workers, unless this machine's is ready first. */
    private void startOtherScripts(ClusterMember hub, List<String> first, Experiment placed, CompletableFuture<?> own)
            throws InterruptedException {
        int present = Math.max(members.min(), first.size());
        while (!own.isDone() && !hub.resolveOnOthers(present, first, worker -> question(placed, worker))) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Completes the experiment with the script's model description. A resumed run uses its stored experiment. */
    private Experiment completed(Experiment checked, JoinState state) {
        if (state.isResumed()) {
            return state.experiment();
        }
        if (!checked.needsScript()) {
            return checked;
        }
        notices.accept("starting the script and waiting for its first answer");
        return Experiment.parse(
                workers.resolve(question(checked, null)), "the script's answer", Path.of(""), List.of());
    }

    private String question(Experiment checked, Integer worker) {
        String text = asked.options(List.of()).question(checked, worker).text();
        if (station != null) {
            station.announce(text);
        }
        return text;
    }

    private int train(Training training, Experiment complete, JoinState state, ClusterSubmission.Client client)
            throws Exception {
        String cluster = settings.seed();
        if (state.isResumed()) {
            long session = ClusterRun.of(state.folder()).session();
            int code = training.resumeOnCluster(
                    round -> ClusterSubmission.resume(cluster, client, session, round, notices));
            if (training.wasRefused()) {
                record.enter(before);
            }
            return code;
        }
        if (members.max() > complete.workers()) {
            notices.accept("at most " + complete.workers() + " of the members get a worker or peer");
        }
        return training.onCluster(
                cluster,
                trial -> ClusterSubmission.submit(
                        cluster, client, members.min(), trial.experiment().text(), !settings.isPersistent(), notices));
    }

    /** @param listens when the server began to listen */
    private void awaitLatecomers(ClusterMember hub, long listens) throws InterruptedException {
        long until = listens + Timeouts.current().lateMember().toNanos();
        while (hub.workerMembers(List.of()).size() < members.min() && System.nanoTime() < until) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Handles a signal. The script must write its newest model to the run directory before it is stopped. */
    private void interrupted(ClusterMember hub) {
        checkpointAndExport();
        String hint = settings.isPersistent() ? ", and the run with it" + stopCost + "; " + RunFolder.JOIN_HINT : "";
        hub.dismissAll(new Control.Dismiss(ExitCodes.UNFINISHED, StoredText.FIRST_STOPPED + hint));
        hub.await();
    }

    /** After a signal: has the workers write a checkpoint, once. Returns the newest model; null for none. */
    private synchronized Report.ModelFile checkpointAndExport() {
        if (!isStopped) {
            isStopped = true;
            workers.loops().findFirst().ifPresent(TrainingLoop::requestCheckpoints);
            Optional<String> cost = remote == null ? workers.checkpoint().join() : remote.checkpoint();
            cost.ifPresent(notices);
            stopCost = cost.map(each -> "; " + each).orElse("");
            record.enter(RunRecord.State.ofStop(stopCost));
            workers.recordStop(stopCost);
        }
        return remote == null ? workers.newestModel() : remote.newestModel();
    }
}
