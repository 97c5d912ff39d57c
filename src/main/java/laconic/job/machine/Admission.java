package laconic.job.machine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.actor.Calls;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.TrainingDescription;
import laconic.job.worker.JoinWorkers;
import laconic.job.worker.LocalWorkers;
import laconic.job.worker.ResultFolder;
import laconic.network.ClusterException;
import laconic.network.routing.WorkerEndpoint;
import laconic.process.Timeouts;
import laconic.store.WorkerFolders;

/** Brings a machine to the point at which its workers can join: agrees on the training with the leader, and makes the workers' member. */
final class Admission {
    /** Tells a script that its settings files count, if another machine has others. */
    private static final String FIRST = "LACONIC_FIRST_MACHINE";

    private final Joining request;
    private final MachineNetwork network;
    private final MachineIdentity identity;
    private final CopyGuard guard;
    private final Map<String, String> variables;
    private final BiConsumer<Experiment, List<Integer>> onHosting;
    private final Function<Experiment, Optional<ResultFolder.Places>> results;
    private final Calls calls;

    final CompletableFuture<JoinSetup> setup = new CompletableFuture<>();

    /** Empty if this machine trains nothing. */
    final CompletableFuture<Optional<LocalWorkers>> workers = new CompletableFuture<>();

    /** Empty on a fixed leader, and with {@code --server}. */
    private volatile Optional<WorkerEndpoint> endpoint = Optional.empty();

    /**
     * @param variables for the scripts' environment
     * @param onHosting is called before the workers of an experiment start
     * @param results as in {@link JoinWorkers.Setting}
     */
    Admission(
            Joining request,
            MachineNetwork network,
            MachineIdentity identity,
            CopyGuard guard,
            Map<String, String> variables,
            BiConsumer<Experiment, List<Integer>> onHosting,
            Function<Experiment, Optional<ResultFolder.Places>> results,
            Calls calls) {
        this.request = request;
        this.network = network;
        this.identity = identity;
        this.guard = guard;
        this.variables = variables;
        this.onHosting = onHosting;
        this.results = results;
        this.calls = calls;
    }

    Optional<WorkerEndpoint> endpoint() {
        return endpoint;
    }

    CompletableFuture<Void> run() {
        return calls.run(this::admit).whenComplete((admitted, failure) -> {
            if (failure != null) {
                workers.completeExceptionally(failure);
            }
        });
    }

    private void admit() throws ClusterException, InterruptedException {
        boolean isFirst = request.first().isPresent();
        endpoint = isFirst ? Optional.empty() : network.awaitAdmission();
        JoinSetup agreed = endpoint.map(this::agree).orElse(request.setup());
        setup.complete(agreed);
        endpoint.filter(any -> network.hasFixedLeader()).ifPresent(this::refuseClone);
        if (!request.trains()) {
            endpoint.ifPresent(WorkerEndpoint::close);
            workers.complete(Optional.empty());
            return;
        }
        String server = String.join(",", network.addresses());
        if (network.hasFixedLeader() && !isFirst) {
            agreed.notices().accept("this machine looks for its cluster at " + server);
        }
        JoinMembers members = network.members();
        Map<String, String> ofScripts = new HashMap<>(variables);
        if (isFirst) {
            ofScripts.put(FIRST, "1");
        }
        Optional<Consumer<String>> leader = endpoint.map(
                any -> cause -> network.reportRefusal(identity.stored().id(), cause));
        JoinWorkers program = new JoinWorkers(
                agreed,
                members,
                new JoinWorkers.Setting(
                        isFirst,
                        ofScripts,
                        this::host,
                        leader,
                        results,
                        request.choice().parent()));
        if (network instanceof LinkNetwork) {
            program.identify(identity.stored().id());
        }
        workers.complete(Optional.of(new LocalWorkers(
                agreed,
                isFirst ? members.workerBesideServer() : members.worker().namingServer(server),
                program,
                endpoint.filter(any -> network.hasFixedLeader())
                        .map(WorkerEndpoint::refusal)
                        .orElseGet(CompletableFuture::new),
                calls)));
    }

    private JoinSetup agree(WorkerEndpoint own) {
        try {
            return request.agreement().apply(own);
        } catch (Failure e) {
            network.reportRefusal("", e.getMessage());
            throw e;
        }
    }

    /** A member that declines its workers fails a new run. So a repeated command answers only when it has left, and its place stays free. */
    private void host(Experiment experiment, List<Integer> numbers) {
        Optional<String> refusal = guard.refusal().filter(any -> experiment.hasOwnData());
        if (refusal.isPresent()) {
            dismiss(refusal.get());
            guard.awaitEnd();
            throw new BadInputException(refusal.get());
        }
        onHosting.accept(experiment, numbers);
    }

    private void dismiss(String refusal) {
        workers.thenAccept(own -> own.ifPresent(each -> each.dismiss(Ending.badInput(refusal))));
    }

    /**
     * Of two machines with one identity, the leader objects to the one that was started later. That machine is a clone if it has a site's
     * checkpoint of this run. Otherwise both only come from one image. The objection comes late if the clone has connected first.
     */
    private void refuseClone(WorkerEndpoint own) {
        Long session = TrainingDescription.parse(own.terms()).sessionOfSites();
        CompletableFuture<String> objection = network.objection();
        if (session == null
                || !WorkerFolders.hasTraining(request.choice().folders().path(session))) {
            objection.thenRun(() -> calls.run(identity::renew));
            return;
        }
        CompletableFuture.anyOf(objection, network.leaderHeard())
                .completeOnTimeout(null, Timeouts.current().handshake().toNanos(), TimeUnit.NANOSECONDS)
                .join();
        if (objection.isDone()) {
            network.reportRefusal("", objection.join());
            throw new BadInputException(objection.join());
        }
        objection.thenAccept(sentence -> calls.run(() -> {
            network.reportRefusal("", sentence);
            dismiss(sentence);
        }));
    }
}
