package laconic.actor.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.japi.function.Function;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import laconic.actor.host.NodeActor;
import laconic.actor.host.Program;
import laconic.actor.host.Router;
import laconic.actor.host.StepTimer;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.rules.Hosting;
import laconic.actor.rules.Roster;
import laconic.actor.web.LivePage;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.TrafficMeter;
import laconic.actor.wire.Transports;
import laconic.network.frame.FrameCodec;
import laconic.node.Node;
import laconic.node.Report.Finished.Cause;
import laconic.report.metrics.NodeMetrics;
import laconic.report.metrics.Traffic;
import laconic.store.WorkerFolders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The main actor of a worker or peer member: it creates, starts and stops the nodes that servers assign to this member. */
final class MemberActor extends AbstractBehavior<Commands.Member>
        implements Hosting.Effects<ActorRef<Commands.Deployment>, MemberActor.Hosted> {

    /** The created nodes, or the reason why they could not be created. */
    private record Prepared(Control.Host host, Program program, Map<Integer, Made> nodes, String reason, Cause cause)
            implements Commands.Member {

        static Prepared declined(Control.Host host, String reason) {
            return new Prepared(host, null, Map.of(), reason, Cause.OTHER);
        }
    }

    /** The result of resolving an experiment, for the client that requested it. */
    private record Answered(ActorRef<Control.Resolved> client, Control.Resolved answer) implements Commands.Member {}

    private record Made(Node node, StepTimer timer) {}

    /** A node threw an exception. */
    private record Failed(long session, int node, Throwable cause) implements Commands.Member {}

    /** The run's deployment actor at the server is gone. */
    private record RunLost(long session, ActorRef<Commands.Deployment> deployment) implements Commands.Member {}

    /** The run's server has been gone for {@code server-timeout}. */
    private record Forget(long session, ActorRef<Commands.Deployment> deployment) implements Commands.Member {}

    /** The nodes of one run that are hosted here. */
    static final class Hosted {
        private final long process;
        private final List<Long> keys;
        private final Program program;
        private final FrameCodec codec;
        private final Map<Integer, ActorRef<Commands.Node>> nodes;
        private boolean hasNewRelay;

        private Hosted(Prepared prepared, FrameCodec codec, Map<Integer, ActorRef<Commands.Node>> nodes) {
            process = prepared.host.process();
            keys = prepared.host.keys();
            program = prepared.program;
            this.codec = codec;
            this.nodes = nodes;
        }

        private Set<Integer> slots() {
            return new TreeSet<>(nodes.keySet());
        }
    }

    private static final int RESOLVING_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");

    private final ActorRef<Commands.Member> self = getContext().getSelf();
    private final Program.Assembler assembler;
    private final NodeMetrics metrics;
    private final LivePage page;
    private final Duration serverTimeout;
    private final WorkerFolders folders;
    private final Hosting<ActorRef<Commands.Deployment>, Hosted> hosting;
    private final Set<ActorRef<Control.Resolved>> resolving = new HashSet<>();
    /** Completes when the scripts of all released nodes have ended. */
    private CompletableFuture<Void> closed = CompletableFuture.completedFuture(null);

    private MemberActor(
            ActorContext<Commands.Member> context,
            Program.Assembler assembler,
            NodeMetrics metrics,
            LivePage page,
            MemberConfig.Recovery recovery) {
        super(context);
        this.assembler = assembler;
        this.metrics = metrics;
        this.page = page;
        serverTimeout = recovery.serverTimeout();
        folders = recovery.workers();
        hosting = new Hosting<>(!serverTimeout.isZero(), this);
    }

    /** Registers with the receptionist under {@code key}. */
    static Behavior<Commands.Member> create(
            ServiceKey<Commands.Member> key,
            Program.Assembler assembler,
            NodeMetrics metrics,
            LivePage page,
            MemberConfig.Recovery recovery) {
        return Behaviors.setup(context -> {
            context.getSystem().receptionist().tell(Receptionist.register(key, context.getSelf()));
            return new MemberActor(context, assembler, metrics, page, recovery);
        });
    }

    @Override
    public Receive<Commands.Member> createReceive() {
        return newReceiveBuilder()
                .onMessage(Control.Host.class, staying(this::prepare))
                .onMessage(Prepared.class, staying(this::host))
                .onMessage(Control.Begin.class, staying(this::begin))
                .onMessage(Control.RunStatus.class, staying(this::status))
                .onMessage(Control.End.class, staying(this::end))
                .onMessage(
                        Control.Dismiss.class,
                        staying(it -> getContext().getSystem().eventStream().tell(new EventStream.Publish<>(it))))
                .onMessage(Control.Echo.class, staying(this::echo))
                .onMessage(Control.Resolve.class, staying(this::resolve))
                .onMessage(Answered.class, staying(this::answer))
                .onMessage(Control.Recall.class, staying(this::recall))
                .onMessage(RunLost.class, staying(it -> hosting.lost(it.session, it.deployment)))
                .onMessage(Forget.class, staying(it -> hosting.forget(it.session, it.deployment)))
                .onMessage(Failed.class, staying(this::failed))
                .onSignal(PostStop.class, stop -> endScripts())
                .build();
    }

    /** No message changes this actor's behaviour. */
    private <M> Function<M, Behavior<Commands.Member>> staying(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    private void end(Control.End end) {
        Hosted hosted = hosting.nodes().get(end.session());
        boolean keeps = hosted == null || hosted.program.factory().keepsLastCheckpoint();
        hosting.end(end.session());
        if (end.over()) {
            closed = closed.whenCompleteAsync((done, e) -> tidy(end.session(), keeps), blocking());
        }
    }

    private void tidy(long session, boolean keeps) {
        if (!keeps || !WorkerFolders.hasTraining(folders.path(session))) {
            folders.remove(session);
        } else if (assembler.isPermanent()) {
            folders.retire(session);
        }
    }

    /** Ends all scripts, so that a member that leaves or rejoins frees its machine. */
    private Behavior<Commands.Member> endScripts() {
        hosting.nodes().values().forEach(this::close);
        closed.exceptionally(e -> null).join();
        metrics.hosting(0, 0);
        return this;
    }

    private void close(Hosted hosted) {
        closed = CompletableFuture.allOf(
                closed, CompletableFuture.runAsync(hosted.program.factory()::close, blocking()));
    }

    private void status(Control.RunStatus status) {
        if (hosting.acceptsStatus(status.session(), status.process(), status.stage())) {
            page.status(status.run());
        }
    }

    private void recall(Control.Recall recall) {
        if (assembler.hasEndedScripts() && hosting.nodes().containsKey(recall.session())) {
            hosting.end(recall.session());
        }
        Hosted held = hosting.recall(recall.session(), recall.stage());
        if (held == null) {
            boolean hasFolder = WorkerFolders.hasTraining(folders.path(recall.session()));
            recall.stage().tell(new Control.Held(self, -1, Map.of(), hasFolder));
        } else {
            held.hasNewRelay = !assembler.isPermanent();
            recall.stage().tell(new Control.Held(self, held.process, held.nodes, false));
            LOG.info("the server is back, and continues with {}", Roster.workers(held.slots()));
        }
    }

    private void prepare(Control.Host host) {
        hosting.host(
                host.session(),
                host.process(),
                host.kept(),
                host.stage(),
                () -> getContext()
                        .pipeToSelf(
                                CompletableFuture.supplyAsync(() -> prepared(host), blocking()),
                                (prepared, e) ->
                                        prepared != null ? prepared : Prepared.declined(host, whyUnprepared(e))));
    }

    private static String whyUnprepared(Throwable failure) {
        return failure.getCause() instanceof OutOfMemoryError
                ? "out of memory: Java may use " + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MiB there; allow more, as with JDK_JAVA_OPTIONS=-Xmx16g"
                : failure.toString();
    }

    private Executor blocking() {
        return getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    }

    /** Ignores a duplicate request, and any beyond the limit: the client retries. */
    private void resolve(Control.Resolve resolveRequest) {
        if (resolving.size() < RESOLVING_MAX && resolving.add(resolveRequest.client())) {
            getContext()
                    .pipeToSelf(
                            CompletableFuture.supplyAsync(() -> resolved(resolveRequest.experiment()), blocking()),
                            (answer, e) -> new Answered(
                                    resolveRequest.client(),
                                    answer == null ? new Control.Resolved(false, e.toString()) : answer));
        }
    }

    private Control.Resolved resolved(String experiment) {
        try {
            return new Control.Resolved(true, assembler.resolve(experiment));
        } catch (Exception e) {
            return new Control.Resolved(false, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private void answer(Answered answered) {
        resolving.remove(answered.client);
        answered.client.tell(answered.answer);
    }

    private Prepared prepared(Control.Host host) {
        Program program;
        try {
            program = assembler.assemble(host.experiment(), host.slots(), folders, host.session());
        } catch (Exception e) {
            Cause cause = e.getCause() instanceof Program.FormerFirst ? Cause.FORMER_FIRST : Cause.OTHER;
            return new Prepared(host, null, Map.of(), e.getMessage() == null ? e.toString() : e.getMessage(), cause);
        }
        String difference = program.difference(host.contract());
        if (difference != null) {
            program.factory().close();
            return Prepared.declined(host, difference);
        }
        SortedMap<Integer, Made> nodes = new TreeMap<>();
        for (int slot : host.slots()) {
            StepTimer timer = new StepTimer(metrics);
            Node node = program.factory().start(slot, host.process(), host.returning(), timer::watching);
            nodes.put(slot, new Made(node, timer));
        }
        Path folder = folders.path(host.session());
        if (host.returning()
                && folder != null
                && program.factory().hasLoopCheckpoints()
                && !WorkerFolders.hasCheckpoint(folder)
                && nodes.keySet().stream().noneMatch(program.factory()::hasSpareCheckpoint)) {
            NOTICES.info(
                    "this machine has found no checkpoint of the run in {}, so it asks the others for the model",
                    folder);
        }
        return new Prepared(host, program, nodes, null, Cause.OTHER);
    }

    private void host(Prepared prepared) {
        Control.Host host = prepared.host;
        if (prepared.reason != null) {
            LOG.warn("this machine cannot run {}: {}", Roster.workers(host.slots()), prepared.reason);
            hosting.onCreationFailed(host.session(), host.process(), prepared.reason, prepared.cause);
            return;
        }
        int hub = prepared.program.n();
        FrameCodec codec = new FrameCodec(host.session(), hub, slot -> {
            int at = host.slots().indexOf(slot);
            return at < 0 ? 0 : host.keys().get(at);
        });
        Transports transports = Transports.of(getContext().getSystem());
        Map<Integer, ActorRef<Commands.Node>> nodes = new HashMap<>();
        prepared.nodes.forEach((slot, made) -> {
            NodeActor.Hosting hosting = new NodeActor.Hosting(
                    slot,
                    hub,
                    made.node,
                    new Router(slot, hub, codec, new TrafficMeter(slot, hub, metrics, 0), transports, made.timer),
                    NodeActor.StateStore.NONE,
                    report -> {},
                    e -> self.tell(new Failed(host.session(), slot, e)),
                    made.timer,
                    prepared.program.injectedFaults().of(slot, hub, host.returning() ? host.process() : 0));
            String name = "node-" + slot + "-" + Long.toHexString(host.session()) + "-" + host.process();
            nodes.put(slot, getContext().spawn(NodeActor.create(hosting), name, AkkaSettings.WORKER_DISPATCHER));
        });
        hosting.onCreated(host.session(), host.process(), new Hosted(prepared, codec, nodes));
        NOTICES.info(
                "this machine runs {}{}",
                Roster.workers(host.slots()),
                host.returning() ? "; the run has begun, so a new or returning worker first catches up" : "");
    }

    private void begin(Control.Begin begin) {
        Hosted hosted = hosting.nodes().get(begin.session());
        // Akka does not prove who has sent a message. Only the server knows the nodes' keys.
        if (hosted != null && hosted.process == begin.process() && !hosted.keys.equals(begin.keys())) {
            LOG.warn("ignored a table of nodes: it lacks their keys");
            return;
        }
        hosting.begin(begin.session(), begin.process(), begin.table(), begin.stage(), running -> {
            Map<Integer, ActorRef<Commands.Node>> all = new HashMap<>(begin.nodes());
            all.putAll(running.nodes);
            running.codec.setPairKeys(begin.pairs());
            for (ActorRef<Commands.Node> node : running.nodes.values()) {
                node.tell(new NodeActor.Connect(all));
                node.tell(new NodeActor.Begin());
                if (running.hasNewRelay) {
                    node.tell(new NodeActor.NewRelay());
                }
            }
            running.hasNewRelay = false;
        });
    }

    private void failed(Failed failed) {
        ActorRef<Commands.Deployment> deployment = hosting.deployment(failed.session);
        if (deployment != null) {
            LOG.error("node {} failed", failed.node, failed.cause);
            deployment.tell(new Control.Broken(failed.node, failed.cause.toString()));
            hosting.end(failed.session);
        }
    }

    @Override
    public void hosted(ActorRef<Commands.Deployment> deployment, long process, Hosted hosted) {
        deployment.tell(new Control.Hosted(self, process, hosted.nodes));
    }

    @Override
    public void declined(ActorRef<Commands.Deployment> deployment, long process, String reason, Cause cause) {
        deployment.tell(new Control.Declined(self, process, reason, cause));
    }

    @Override
    public void begun(ActorRef<Commands.Deployment> deployment, long table) {
        deployment.tell(new Control.Begun(self, table));
    }

    @Override
    public void released(ActorRef<Commands.Deployment> deployment, long process) {
        deployment.tell(new Control.Released(self, process));
    }

    @Override
    public void full() {
        metrics.reached(Traffic.Bound.SESSIONS);
    }

    @Override
    public void stop(Hosted hosted) {
        hosted.nodes.values().forEach(getContext()::stop);
        close(hosted);
        LOG.info("released {}", Roster.workers(hosted.slots()));
    }

    @Override
    public void watch(long session, ActorRef<Commands.Deployment> before, ActorRef<Commands.Deployment> deployment) {
        if (before != null) {
            getContext().unwatch(before);
        }
        if (deployment != null) {
            getContext().watchWith(deployment, new RunLost(session, deployment));
        }
    }

    @Override
    public void hold(long session, ActorRef<Commands.Deployment> deployment, Hosted hosted) {
        hosted.program.factory().releaseResources();
        LOG.info(
                "the run's server has stopped, or cannot be reached; this machine keeps {} for {} s",
                Roster.workers(hosted.slots()),
                serverTimeout.toSeconds());
        getContext().scheduleOnce(serverTimeout, self, new Forget(session, deployment));
    }

    @Override
    public void changed() {
        Collection<Hosted> all = hosting.nodes().values();
        metrics.hosting(
                all.stream().mapToInt(it -> it.nodes.size()).sum(),
                all.stream()
                        .mapToLong(it -> it.program.outline().vectorBits())
                        .max()
                        .orElse(0));
    }

    private void echo(Control.Echo echo) {
        int bytes = Math.max(0, Math.min(Control.ECHO_MAX, echo.answerBytes()));
        echo.client().tell(new Control.Echoed(new byte[bytes]));
    }
}
