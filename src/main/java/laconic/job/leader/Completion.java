package laconic.job.leader;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import laconic.actor.member.ClusterMember;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.Hocon;
import laconic.job.actor.Calls;
import laconic.job.resume.JoinState;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.job.worker.JoinWorkers;
import laconic.network.ClusterException;
import laconic.network.routing.MemberNames;

/** Completes a leader's experiment: gives the members their shares, and has a script describe its model. */
final class Completion {

    /** The keys that say what the machines start and read. */
    private static final List<String> COMMAND = List.of(
            "problem.type",
            "problem.script",
            "problem.module",
            "problem.arguments",
            "problem.processes-per-worker",
            "workers",
            "topology.edges");

    private final JoinTraining asked;
    private final ServerNetwork network;
    private final Optional<JoinWorkers> besideServer;
    private final Consumer<String> notices;
    private final Experiment initial;
    private final boolean isResumed;
    private final Calls calls;

    /** The experiment as far as this machine alone can complete it. Never done if a member's script must answer. */
    private final CompletableFuture<Experiment> first;

    /** The experiment with the members' shares; empty if the initial one has them. */
    private volatile CompletableFuture<Optional<Experiment>> withShares = new CompletableFuture<>();

    private int expected;

    /** @param besideServer a fixed leader's own workers. Their script starts now, while the cluster forms */
    Completion(
            JoinSetup setup, ServerNetwork network, Optional<JoinWorkers> besideServer, JoinState state, Calls calls) {
        this.network = network;
        this.calls = calls;
        this.besideServer = besideServer;
        asked = setup.asked();
        notices = setup.notices();
        initial = network.initial();
        isResumed = state.isResumed();
        first = asksMember()
                ? new CompletableFuture<>()
                : calls.get(() -> isResumed ? state.experiment() : completedHere(initial));
    }

    private boolean asksMember() {
        return besideServer.isEmpty() && initial.needsScript() && !isResumed;
    }

    boolean needsMembers() {
        return !isResumed
                && (network.choosesShares()
                        || asked.members().grows()
                        || asksMember()
                        || initial.gossipsInFragments()
                        || !initial.faults().limits().isEmpty());
    }

    boolean hasFailed() {
        return first.isCompletedExceptionally();
    }

    /** Call it before {@link #complete}. A member that replaces another takes over its share, so that the others keep their experiment. */
    void expect(int members) {
        if (members != expected) {
            expected = members;
            withShares = new CompletableFuture<>();
        }
    }

    /**
     * Empty if the member that must answer is lost.
     *
     * @param members in the order of their workers
     */
    Optional<Experiment> complete(ClusterMember hub, List<String> members)
            throws InterruptedException, ExecutionException {
        // A failed script needs no shares, and a served model has no slices.
        boolean needsShares =
                first.handle((answer, e) -> e == null && answer.isAutomatic()).getNow(true);
        network.limit(
                isResumed ? List.of() : members); // A continued run learns only later which machine has which workers.
        // The links are measured while the scripts start.
        CompletableFuture<Void> measured =
                initial.isAutomatic() && needsShares ? network.measureLinks() : CompletableFuture.completedFuture(null);
        Optional<Experiment> complete = isResumed ? Optional.of(first.get()) : ofNewRun(hub, members, needsShares);
        complete.flatMap(each -> network.remark(each, isResumed)).ifPresent(notices);
        if (!isResumed) {
            measured.get();
        }
        return complete;
    }

    private Optional<Experiment> ofNewRun(ClusterMember hub, List<String> members, boolean needsShares)
            throws InterruptedException, ExecutionException {
        if (!withShares.isDone()) {
            withShares.complete(
                    network.choosesShares() && needsShares ? network.withShares(members) : Optional.empty());
        }
        Optional<Experiment> shared = withShares.get();
        Experiment experiment = shared.orElse(initial);
        if (asksMember()) {
            return completedBy(hub, members.get(0), experiment);
        }
        return Optional.of(shared.isPresent() && first.get().isAutomatic() ? completedHere(experiment) : first.get());
    }

    private Experiment completedHere(Experiment experiment) {
        if (!experiment.needsScript()) {
            return experiment;
        }
        notices.accept("starting the script and waiting for its first answer");
        return parsed(besideServer.orElseThrow().resolve(question(experiment, null)));
    }

    private Optional<Experiment> completedBy(ClusterMember hub, String member, Experiment experiment)
            throws InterruptedException, ExecutionException {
        notices.accept("waiting for the script's first answer from " + MemberNames.readable(member));
        try {
            return Optional.of(answered(
                    experiment,
                    hub.resolveOn(member, question(experiment, null)).get()));
        } catch (ExecutionException e) {
            if (isLoss(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static boolean isLoss(Throwable wrapped) {
        return wrapped.getCause() instanceof ClusterException why && why.exitCode() == ClusterException.NOT_FINISHED;
    }

    /** Reads a member's answer. All machines will run that experiment, so it must have the first machine's command. */
    static Experiment answered(Experiment asked, String answer) {
        if (!Hocon.isSelfContained(answer)) {
            throw new BadInputException(
                    "the machine of worker 0 has answered with an include or a substitution; only plain values are allowed");
        }
        Experiment answered = parsed(answer);
        Map<String, String> before = Experiment.values(asked.text());
        Map<String, String> after = Experiment.values(answered.text());
        for (String key : COMMAND) {
            if (!Objects.equals(before.get(key), after.get(key))) {
                throw new BadInputException("the machine of worker 0 has answered with another " + key
                        + "; only the first machine's command may set that key");
            }
        }
        return answered;
    }

    private static Experiment parsed(String answer) {
        return Experiment.parse(answer, "the script's answer", Path.of(""), List.of());
    }

    /** Only a member with one worker knows how to start its script before the run has placed it. */
    boolean startsScriptsEarly() {
        return !isResumed
                && initial.needsScript()
                && (initial.localSteps() > 0 || initial.preset().isPresent())
                && initial.workers() == asked.members().max();
    }

    /** A member that answers with an error stays, and declines its worker later. That happens only with {@code --server}. */
    CompletableFuture<Boolean> startScript(ClusterMember hub, String member, int seat) {
        Integer worker = startsScriptsEarly() && seat > 0 ? seat : null;
        return withShares
                .thenCompose(shared -> calls.get(() -> hub.resolveOn(member, question(shared.orElse(initial), worker))))
                .thenCompose(answer -> answer)
                .handle((answer, failure) -> failure == null || !isLoss(failure));
    }

    private String question(Experiment experiment, Integer worker) {
        String text = asked.options(List.of()).question(experiment, worker).text();
        network.announce(text);
        return text;
    }
}
