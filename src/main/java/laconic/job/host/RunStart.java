package laconic.job.host;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import laconic.actor.member.ClusterMember;
import laconic.actor.rules.Roster;
import laconic.experiment.Experiment;
import laconic.network.ClusterException;
import laconic.network.routing.MemberNames;
import laconic.process.Timeouts;

/** A leader's way to its complete experiment: waits for the members, gives them their shares, and starts their scripts. */
final class RunStart {

    private static final long POLL_MILLIS = 50;
    private static final int ATTEMPTS_MAX = 3;

    /** The list of members may still have a lost one for this time. */
    private static final long REMOVAL_MILLIS = 1000;

    private static final Executor SCRIPT_THREAD = task -> new Thread(task, "laconic-script").start();

    private final Leader.Parts parts;
    private final JoinTraining asked;
    private final MemberRange members;
    private final ServerNetwork network;
    private final Consumer<String> notices;
    private final Experiment initial;
    private final boolean isResumed;
    /** The experiment as far as this machine alone can complete it. Never done if another member's script must answer. */
    private final CompletableFuture<Experiment> first;

    /** This machine's own script starts now, while the cluster forms. */
    RunStart(Leader.Parts parts, JoinState state) {
        this.parts = parts;
        asked = parts.setup().asked();
        members = asked.members();
        network = parts.network();
        notices = parts.setup().notices();
        initial = network.initial();
        isResumed = state.isResumed();
        first = asksMember()
                ? new CompletableFuture<>()
                : CompletableFuture.supplyAsync(
                        () -> isResumed ? state.experiment() : completedHere(initial), SCRIPT_THREAD);
    }

    private boolean asksMember() {
        return parts.scripts() instanceof RemoteScripts && initial.needsScript() && !isResumed;
    }

    /** If the member that must answer is lost, the start begins again with the members that are there. */
    Experiment complete(ClusterMember hub, JoinServer program)
            throws ClusterException, InterruptedException, ExecutionException {
        List<String> own = program.firstMembers();
        for (int attempt = 1; ; attempt++) {
            try {
                return attempt(hub, program);
            } catch (ExecutionException e) {
                if (attempt == ATTEMPTS_MAX
                        || !asksMember()
                        || !(e.getCause() instanceof ClusterException why
                                && why.exitCode() == ClusterException.NOT_FINISHED)) {
                    throw e;
                }
                notices.accept("warning: a machine was lost before its script's first answer; the start begins again");
                program.assignFirstWorkers(own);
                Thread.sleep(REMOVAL_MILLIS);
            }
        }
    }

    private Experiment attempt(ClusterMember hub, JoinServer program)
            throws ClusterException, InterruptedException, ExecutionException {
        if (!isResumed
                && (network.choosesShares() || members.grows() || asksMember() || initial.gossipsInFragments())) {
            program.assignFirstWorkers(awaitMembers(hub, program.firstMembers()));
        }
        // A failed script needs no shares, and a served model has no slices.
        boolean needsShares =
                first.handle((answer, e) -> e == null && answer.isAutomatic()).getNow(true);
        // The links are measured while the scripts start.
        CompletableFuture<Void> measured =
                initial.isAutomatic() && needsShares ? network.measureLinks() : CompletableFuture.completedFuture(null);
        Experiment complete = isResumed ? first.get() : ofNewRun(hub, program.firstMembers(), needsShares);
        network.remark(complete, isResumed).ifPresent(notices);
        if (!isResumed) {
            measured.get();
        }
        return complete;
    }

    private Experiment ofNewRun(ClusterMember hub, List<String> present, boolean needsShares)
            throws InterruptedException, ExecutionException {
        Optional<Experiment> shared =
                network.choosesShares() && needsShares ? network.withShares(present) : Optional.empty();
        Experiment placed = shared.orElse(initial);
        CompletableFuture<Experiment> ready = asksMember()
                ? completedBy(hub, present.get(0), placed)
                : first.thenApplyAsync(
                        answer -> shared.isPresent() && answer.isAutomatic() ? completedHere(placed) : answer,
                        SCRIPT_THREAD);
        if (placed.needsScript() && placed.localSteps() > 0 && placed.workers() == members.max()) {
            startOtherScripts(hub, present, placed, ready);
        }
        return ready.get();
    }

    /**
     * The members with which the run begins, in the order of their workers. Returns early if this machine's script has failed.
     *
     * @param own this machine's member, or its host; empty for none
     */
    private List<String> awaitMembers(ClusterMember hub, List<String> own)
            throws ClusterException, InterruptedException {
        Duration timeout = parts.members().worker().membersTimeout();
        long began = System.nanoTime();
        long came = began;
        int told = 0;
        while (true) {
            List<String> here = hub.workerMembers(own);
            boolean enough = here.size() >= members.min()
                    && own.stream().allMatch(name -> (here.get(0) + ":").startsWith(name + ":"));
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
            if (enough && settled || first.isCompletedExceptionally()) {
                return enough ? here.stream().limit(members.max()).toList() : own;
            }
            if (!enough && System.nanoTime() - began > timeout.toNanos()) {
                throw ClusterException.notFinished("only " + here.size() + " of " + members.min()
                        + " members have come within " + timeout.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Experiment completedHere(Experiment placed) {
        return placed.needsScript() && parts.scripts() instanceof OwnScripts own
                ? own.answer(question(placed, null))
                : placed;
    }

    /** Completes the experiment with the script of the member that will host worker 0. */
    private CompletableFuture<Experiment> completedBy(ClusterMember hub, String member, Experiment placed) {
        notices.accept("waiting for the script's first answer from " + MemberNames.readable(member));
        return hub.resolveOn(member, question(placed, null))
                .thenApplyAsync(answer -> RemoteScripts.answered(placed, answer), SCRIPT_THREAD);
    }

    /** Starts the other members' scripts as soon as all have joined and so know their workers, unless the first one is ready before. */
    private void startOtherScripts(ClusterMember hub, List<String> known, Experiment placed, CompletableFuture<?> ready)
            throws InterruptedException {
        int present = Math.max(members.min(), known.size());
        while (!ready.isDone() && !hub.resolveOnOthers(present, known, worker -> question(placed, worker))) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private String question(Experiment placed, Integer worker) {
        String text = asked.options(List.of()).question(placed, worker).text();
        network.announce(text);
        return text;
    }
}
