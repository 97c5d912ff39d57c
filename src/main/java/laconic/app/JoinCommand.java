package laconic.app;

import java.net.BindException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.app.terminal.ProgressLine;
import laconic.cluster.client.ClusterSubmission;
import laconic.cluster.member.ClusterMember;
import laconic.cluster.member.MemberConfig;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Control;
import laconic.cluster.rules.Roster;
import laconic.cluster.site.FirstSite;
import laconic.cluster.site.Invitation;
import laconic.cluster.site.JoinedSite;
import laconic.cluster.site.Token;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.node.Report;
import laconic.process.Scripts;
import laconic.report.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code laconic join}: forms a cluster for one run when the same command is started on each machine. Each process hosts workers. The
 * process that binds the server's address is also the server, and submits or resumes the run. At the end it dismisses the others with the
 * run's exit code.
 */
@Command(
        name = "join",
        description =
                "Typed on each machine, starts and ends a cluster and its run. After a failure it continues the run.")
final class JoinCommand extends Subcommand {

    /** How long a run that fails at once waits for the other machines, to notify them. */
    private static final Duration LATE_MEMBER_TIMEOUT = Duration.ofSeconds(30);

    static final String SERVER_STOPPED = "the first machine was stopped";

    /** A run with enough members waits this long after each arrival, for machines that were started together. */
    private static final Duration NEXT_MEMBER_TIMEOUT = Duration.ofSeconds(3);

    private static final long POLL_MILLIS = 200;

    @Mixin
    private ExperimentOptions experiment;

    @Parameters(index = "1..*", paramLabel = "ARGUMENT", description = "Arguments of the script.")
    private List<String> arguments = new ArrayList<>();

    @Mixin
    private JoinPlace place;

    @Option(
            names = "--members",
            paramLabel = "N",
            description =
                    "The number of join commands, this one included: usually one on each machine. With a range such as 2..8, the run"
                            + " begins with two and takes in up to eight. With a token, only the first machine needs this option.")
    private String typedMembers;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "On the first machine: the run directory: new, empty, or of this command's unfinished run; by default runs/NAME-TIMESTAMP.")
    private Path out;

    @Option(names = "--strict", description = ShowOptions.STRICT)
    private boolean strict;

    @Option(
            names = "--new",
            description = "On the first machine: begins a new run even if this command has an unfinished one.")
    private boolean anew;

    @Option(
            names = "--continue",
            description =
                    "With --invite: this machine becomes the first, and continues a run from its checkpoint. That trains a finished run longer,"
                            + " or replaces a lost first machine. In the second case the run waits for one machine less.")
    private boolean takesOver;

    @Option(
            names = "--from",
            paramLabel = "RUN",
            description =
                    "With --continue: the run, as its last line or a list of candidates names it. The script may then have other arguments.")
    private String from;

    @Option(
            names = "--allow-different",
            description =
                    "This machine runs its own script and arguments, even if the first machine has others. The run warns of the difference.")
    private boolean allowDifferent;

    /** The range of members. A machine with a token has null until the first machine has told it the range. */
    private MemberRange members;

    private Consumer<String> notices;
    private TrainingCheck check;
    private JoinMembers settings;

    private ClusterProgram workers;

    /** Null unless this is the first machine of a run with a token. */
    private FirstSite site;

    /** Null except on the first machine. */
    private Path stateFolder;

    /** What a stop by a signal has cost, as the end of a sentence; empty if that is not known. */
    private volatile String stopCost = "";

    /** Whether a signal has stopped the first machine. */
    private volatile boolean isStopped;

    @Override
    public Integer call() throws Exception {
        place.check();
        Token token = place.token();
        if (takesOver && (place.invite() == null || anew)) {
            throw new BadInputException(
                    anew
                            ? "--continue contradicts --new; give one of them"
                            : "--continue needs --invite HOST:PORT, the address of this machine");
        }
        if (from != null && !takesOver) {
            throw new BadInputException("--from " + from + " needs --continue");
        }
        if (typedMembers == null && token == null && !takesOver) {
            throw new BadInputException("--members N is missing: the number of machines that the run waits for");
        }
        members = typedMembers == null ? null : MemberRange.parse(typedMembers);
        notices = ProgressLine.notices(false, err());
        return token != null ? joinWith(token) : place.invite() != null ? invite() : joinByAddress();
    }

    private int joinByAddress() throws Exception {
        Experiment checked = experiment(List.of()); // Each machine validates its own input.
        settings = new JoinMembers(place.server(), place.tls(), place.plaintext(), notices);
        prepareWorkers(checked, settings.worker());
        // Several processes on one machine may have the server's address. Binding the UDP port elects one of them.
        try (DatagramSocket elected = new DatagramSocket(null)) {
            try {
                elected.bind(settings.address());
            } catch (BindException e) {
                return hostWorkers(checked, place.server(), new CompletableFuture<>());
            }
            try (JoinState state = JoinState.open(checked, ifServed(), members, out, anew)) {
                return serve(checked, members.grows() && leavesSharesOpen(checked), state);
            }
        }
    }

    private int invite() throws Exception {
        Takeover takeover = takesOver
                ? new Takeover(
                        KeptRun.find(JoinMembers.ofEnvironment().recovery().workers(), training(), project(), from))
                : null;
        members = takesOver ? takeover.members(members) : members;
        Experiment given = experiment(List.of());
        prepareWorkers(given, JoinMembers.ofEnvironment()); // Bad input is refused before the port opens.
        if (takesOver) {
            notices.accept("this machine becomes the first, with its checkpoint in "
                    + takeover.run().folder() + "; the run waits for " + members.min() + " of its "
                    + members.max() + (members.max() == 1 ? " machine" : " machines") + ", which --members can change");
        }
        try (JoinState state = takesOver
                ? takeover.open(given, members, out, place.invite())
                : JoinState.open(given, ifServed(), members, out, anew)) {
            Invitation invitation = state.invitation();
            try (FirstSite first = new FirstSite(invitation, place.invitePort(), check.terms())) {
                site = first;
                settings = JoinMembers.in(first);
                workers.in(first);
                if (members.max() > 1) {
                    out().println("On each other machine, run:");
                    out().println("  " + commandOfOthers(invitation.token(place.invite())));
                    out().flush();
                }
                // The automatic settings would give a slice to every worker, also behind a router.
                return leavesSharesOpen(given)
                        ? serve(sharing(SliceShares.ofFirst(given.workers()), true), true, state)
                        : serve(given, false, state);
            }
        }
    }

    private static boolean leavesSharesOpen(Experiment given) {
        return given.isAutomatic()
                && given.slices() == given.workers()
                && given.settings().get(ExperimentKeys.SLICE_SHARES) == null;
    }

    private String commandOfOthers(Token token) {
        return ("laconic join --token " + token.text() + " " + training(experiment.typed())).strip();
    }

    private String project() {
        return Path.of(experiment.named() ? experiment.typed() : "")
                .toAbsolutePath()
                .normalize()
                .toString();
    }

    /** What this command trains, wherever its file is. */
    private String training() {
        return training(
                        experiment.named()
                                ? Path.of(experiment.typed()).getFileName().toString()
                                : "")
                .replace('\n', ' ');
    }

    /** The words of this command that say what to train, with this name for its file. */
    private String training(String file) {
        List<String> words = new ArrayList<>(allowDifferent ? List.of("--allow-different") : List.of());
        experiment.overrides().forEach(each -> words.addAll(List.of("--set", each)));
        if (experiment.named()) {
            words.add(file);
        }
        words.addAll(arguments);
        return words.stream()
                .map(word -> word.matches("[\\w./:=,@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private int joinWith(Token token) throws Exception {
        MemberRange typed = members;
        members = typed == null ? new MemberRange(2, 2) : typed;
        experiment(List.of()); // Bad input is refused before any wait. The number of members may still change it.
        try (JoinedSite joined = JoinedSite.open(
                token, place.listen(), JoinMembers.ofEnvironment().joinTimeout(), notices)) {
            TrainingDescription first = TrainingDescription.parse(joined.terms());
            members = first.members();
            if (typed != null && !typed.equals(members)) {
                throw new BadInputException(
                        "--members " + typed + " differs from the first machine's " + members + "; leave it out");
            }
            settings = JoinMembers.in(joined);
            Experiment checked = experiment(List.of());
            prepareWorkers(checked, settings.worker());
            check.require(first);
            workers.in(joined);
            return hostWorkers(checked, token.address(), joined.refusal());
        }
    }

    /** @param more overrides that follow the user's */
    private Experiment experiment(List<String> more) {
        return options(more).readForCluster();
    }

    /** As {@link ExperimentOptions#ifServed}. */
    private Experiment ifServed() {
        return options(List.of()).ifServed();
    }

    private String question(Experiment checked) {
        return ScriptQuestion.of(checked, ifServed()).text();
    }

    private ExperimentOptions options(List<String> more) {
        List<String> overrides = new ArrayList<>();
        if (experiment.named() && ExperimentOptions.isScript(experiment.file())) {
            overrides.add("workers=" + members.max());
        }
        if (!arguments.isEmpty()) {
            overrides.add(ExperimentOptions.scriptArguments(arguments));
        }
        overrides.addAll(experiment.overrides());
        if (members.grows()) {
            Experiment given =
                    ExperimentOptions.of(experiment.file(), overrides).readForCluster();
            overrides.addAll(members.overrides(given.workers()));
            checkSlices(given);
        }
        overrides.addAll(more);
        return ExperimentOptions.of(experiment.file(), overrides);
    }

    /** Refuses a slice whose worker may never come. */
    private void checkSlices(Experiment given) {
        int certain = Roster.bounds(given.workers(), members.max())[members.min()];
        if (!leavesSharesOpen(given) && Collections.max(given.sliceLayout().hosts()) >= certain) {
            throw new BadInputException("--members " + members + " may begin with " + certain
                    + (certain == 1 ? " worker, so only that one" : " workers, so only these")
                    + " can serve slices; give the others 0 in slice-shares");
        }
    }

    private void prepareWorkers(Experiment checked, MemberConfig config) {
        check = new TrainingCheck(members, checked, scripts(checked, config), allowDifferent, notices);
        Scripts allowed = check.scripts();
        workers = new ClusterProgram(true, false, allowed == null ? null : allowed.departing()).checking(check);
        workers.recordRunsAs(new KeptRun.Command(members, takesOver, training(), project()));
    }

    /** Allows the experiment's folder, or the script's if it lies elsewhere. For a missing script, {@code LACONIC_SCRIPTS} applies. */
    private static Scripts scripts(Experiment checked, MemberConfig config) {
        Path script = checked.script();
        if (script == null || !Files.exists(script) && config.scripts() != null) {
            return config.scripts();
        }
        Path folder = checked.scripts().directory();
        return Scripts.only(
                String.join(" ", checked.scripts().python()), script.startsWith(folder) ? folder : script.getParent());
    }

    /**
     * Runs the server and this process's workers.
     *
     * @param choosesSlices whether the slices follow the machines that are there, and with a token their links
     */
    private int serve(Experiment checked, boolean choosesSlices, JoinState state) throws Exception {
        notices.accept(JoinLog.open(settings.worker().recovery().workers()));
        if (site == null) {
            notices.accept("this machine runs a server at " + settings.seed() + ", and looks for its cluster");
        }
        workers.besideServer();
        stateFolder = state.folder().checkpoint();
        // The script starts while the cluster forms.
        CompletableFuture<Experiment> complete = CompletableFuture.supplyAsync(
                () -> completed(checked, state), task -> new Thread(task, "laconic-script").start());
        ClusterProgram hubs = new ClusterProgram(false, settings.isPersistent(), null)
                .in(site)
                .checking(check)
                .ofJoin(members.max(), workers, new OrderlyStop(stateFolder));
        if (site != null) { // A continued run may place its workers before this machine's member has its port.
            hubs.assignFirstWorkers(List.of(site.name()));
        }
        if (site != null && choosesSlices) {
            hubs.seat(new ServingMachines(stateFolder.resolve("machines"), site::addressOf));
        }
        ClusterMember hub = ClusterMember.start(settings.server(state.server()), Version.text(), hubs);
        long listens = System.nanoTime();
        Thread interruption = new Thread(() -> interrupted(hub), "laconic-leave");
        Runtime.getRuntime().addShutdownHook(interruption);
        ClusterMember own = null;
        int code = ExitCodes.UNFINISHED;
        try {
            MemberConfig beside = settings.workerBesideServer();
            own = ClusterMember.start(beside, Version.text(), workers);
            notices.accept("this machine has joined as the first member" + hub.pageRemark());
            hubs.assignFirstWorkers(List.of(beside.host() + ":" + own.port()));
            if ((choosesSlices || members.grows()) && !state.isResumed()) {
                hubs.assignFirstWorkers(awaitMembers(hub, hubs.firstMembers(), complete));
            }
            // A failed script needs no shares, and a served model has no slices.
            boolean needsShares = complete.handle((first, e) -> e == null && first.isAutomatic())
                    .getNow(true);
            // The links are measured while the scripts start.
            CompletableFuture<Void> measured = site != null && checked.isAutomatic() && needsShares
                    ? site.measureLinks()
                    : CompletableFuture.completedFuture(null);
            Experiment placed = choosesSlices && !state.isResumed() && needsShares
                    ? withShares(checked, hubs.firstMembers(), !hub.hasEarlierRelease())
                    : checked;
            CompletableFuture<Experiment> ready = placed == checked
                    ? complete
                    : complete.thenApplyAsync(
                            first -> first.isAutomatic() ? completedWithShares(placed, state) : first,
                            task -> new Thread(task, "laconic-script").start());
            if (placed.needsScript()
                    && placed.localSteps() > 0
                    && placed.workers() == members.max()
                    && !state.isResumed()) {
                startOtherScripts(hub, hubs.firstMembers(), question(placed), ready);
            }
            options(List.of()).whyNotAutomatic(ready.join()).ifPresent(notices);
            if (!state.isResumed()) {
                measured.join();
            }
            code = train(ready.join(), checked.script(), state, settings.client(hubs.localClient()));
        } catch (Exception e) {
            if (!isStopped) { // The signal's handler has stopped the server, and has said so.
                code = Main.failed(
                        e instanceof CompletionException && e.getCause() instanceof Exception cause ? cause : e, err());
                awaitLatecomers(hub, listens);
            }
        } finally {
            hub.dismissAll(new Control.Dismiss(
                    code,
                    code == ExitCodes.DONE
                            ? "the run has ended"
                            : "the run has ended with exit code " + code + "; the first machine says why"));
            if (own != null) {
                own.leave();
                own.await();
            }
            hub.await();
            Training.removed(interruption);
        }
        if (!isStopped && state.canContinue()) {
            notices.accept("the run's state stays; " + JoinState.RESUME_HINT
                    + (checked.hasScript() && code != ExitCodes.UNFINISHED ? ", also with a corrected script" : ""));
        } else if (!isStopped) {
            ClusterRun.delete(state.folder());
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
                }
            }
            boolean settled = here.size() >= members.max() || System.nanoTime() - came > NEXT_MEMBER_TIMEOUT.toNanos();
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

    /**
     * Gives the slices to the present members. Returns {@code checked} if that changes nothing.
     *
     * @param allKnowParts whether all members know the key {@code slice-parts}
     */
    private Experiment withShares(Experiment checked, List<String> present, boolean allKnowParts) {
        if (site == null) {
            return present.size() == members.max()
                    ? checked
                    : sharing(SliceShares.ofPresent(present.size(), members.max(), checked.workers()), false);
        }
        List<Double> rates = new ArrayList<>(site.linkRates(present));
        rates.addAll(Collections.nCopies(members.max() - present.size(), 0.0));
        List<Integer> shares = SliceShares.of(rates, checked.workers());
        return allKnowParts && shares.equals(SliceShares.ofFirst(checked.workers()))
                ? checked
                : sharing(shares, allKnowParts);
    }

    /** @param inParts whether the slices get parts, unless the user has given their number */
    private Experiment sharing(List<Integer> shares, boolean inParts) {
        boolean isOpen = experiment(List.of()).settings().get(ExperimentKeys.SLICE_PARTS) == null;
        return experiment(SliceShares.overrides(shares, inParts && isOpen));
    }

    private Experiment completedWithShares(Experiment placed, JoinState state) {
        if (site != null) {
            notices.accept("the workers serve the model in the shares "
                    + placed.settings().get(ExperimentKeys.SLICE_SHARES) + ", by their links");
        }
        return completed(placed, state);
    }

    /** Starts the other members' scripts as soon as all have joined and so know their workers, unless this machine's is ready first. */
    private void startOtherScripts(ClusterMember hub, List<String> first, String text, CompletableFuture<?> own)
            throws InterruptedException {
        int present = Math.max(members.min(), first.size());
        while (!own.isDone()
                && !hub.resolveOnOthers(present, first, worker -> announced(ClusterProgram.forWorker(worker, text)))) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Completes the experiment with the script's model description. A resumed run uses its stored experiment. */
    private Experiment completed(Experiment checked, JoinState state) {
        if (state.isResumed()) {
            notices.accept("continuing the run in " + state.folder().path() + "; --new would begin another");
            return Experiment.read(state.folder().file("experiment.conf"), List.of());
        }
        if (!checked.needsScript()) {
            return checked;
        }
        notices.accept("starting the script and waiting for its first answer");
        return Experiment.parse(
                workers.resolve(announced(question(checked))), "the script's answer", Path.of(""), List.of());
    }

    private String announced(String text) {
        if (site != null) {
            site.announce(text);
        }
        return text;
    }

    private int train(Experiment complete, Path script, JoinState state, ClusterSubmission.Client client)
            throws Exception {
        Training training = new Training(complete, state.folder(), ShowOptions.of(strict), this)
                .withNewestModel(this::checkpointAndExport)
                .withScript(script)
                .withWarnings(check::warnings);
        String cluster = settings.seed();
        if (state.isResumed()) {
            long session = ClusterRun.of(state.folder()).session();
            return training.resumeOnCluster(
                    round -> ClusterSubmission.resume(cluster, client, session, round, notices));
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
        long until = listens + LATE_MEMBER_TIMEOUT.toNanos();
        while (hub.workerMembers(List.of()).size() < members.min() && System.nanoTime() < until) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Handles a signal. The script must write its newest model to the run directory before it is stopped. */
    private void interrupted(ClusterMember hub) {
        checkpointAndExport();
        hub.dismissAll(new Control.Dismiss(
                ExitCodes.UNFINISHED,
                SERVER_STOPPED
                        + (settings.isPersistent()
                                ? ", and the run with it" + stopCost + "; " + JoinState.RESUME_HINT
                                : "")));
        hub.await();
    }

    /** After a signal: has the workers write a checkpoint, once. Returns the newest model; null for none. */
    private synchronized Report.ModelFile checkpointAndExport() {
        if (!isStopped) {
            isStopped = true;
            Optional<String> cost = workers.processes().map(each -> each.checkpoint(JoinedMachine.DEPARTURE));
            cost.ifPresent(notices);
            stopCost = cost.map(each -> "; " + each).orElse("");
            OrderlyStop.record(stateFolder, stopCost);
        }
        return workers.newestModel();
    }

    private int hostWorkers(Experiment checked, String server, CompletableFuture<String> refusal) throws Exception {
        String takeover = "laconic join --invite ADDRESS --continue " + training(experiment.typed());
        return new JoinedMachine(
                        settings.worker().namingServer(server), workers, checked.name(), takeover.strip(), notices)
                .run(server, refusal);
    }
}
