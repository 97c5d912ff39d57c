package laconic.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.actor.protocol.Commands;
import laconic.actor.wire.TransportMessage;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.network.frame.FrameCodec;
import laconic.network.tls.RateLimiter;
import laconic.node.Durable;
import laconic.node.Effort;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.Odds;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.event.Fault;
import laconic.report.metrics.Traffic;

/**
 * The Akka actor that hosts one node: it passes events to the node and carries out its effects. It has neither mathematics nor protocol.
 *
 * <p>It is idle until {@link Begin}. An exception of the node, or of the run's consumer, goes to {@link Hosting#failed} and stops the
 * actor.
 */
public final class NodeActor extends AbstractBehavior<Commands.Node> implements Outbox {

    /** The actors of other nodes. */
    public record Connect(Map<Integer, ActorRef<Commands.Node>> nodes) implements Commands.Node {}

    /**
     * The run begins.
     *
     * @param elapsedNanos how long ago it began for the other nodes
     */
    public record Begin(long elapsedNanos) implements Commands.Node {

        public Begin() {
            this(0);
        }
    }

    /** An injected delay is over: the message is sent now. */
    private record Late(int to, Message message, boolean corrupted) implements Commands.Node {}

    /** A lost message is sent again, and may be lost again. */
    private record Retransmit(int to, Message message) implements Commands.Node {}

    /** An injected pause begins or ends; it lasts until this moment. */
    private record Resume(long untilNanos) implements Commands.Node {}

    /** The time of an injected fault has come. */
    private record Inject(Fault fault) implements Commands.Node {}

    /** An injected limit of the bandwidth begins or ends at this moment. */
    private record Limit(long atNanos) implements Commands.Node {}

    /** A worker looks whether the hub needs the reading of its {@link FaultClock}. */
    private record CheckClock() implements Commands.Node {}

    /** A message from a node in this JVM. */
    record Deliver(int from, Message message) implements Commands.Node {}

    /** A timer of the node has expired. */
    record Wake(Timer timer) implements Commands.Node {}

    /** A report of another node in this JVM. The hub's actor passes all reports on in one order. */
    record Reported(Report report) implements Commands.Node {}

    /** See {@link Node#onNewRelay}. */
    public record NewRelay() implements Commands.Node {}

    /** The set of reachable nodes has changed. */
    public record Reachable(BitSet nodes) implements Commands.Node {}

    /** Asks for {@link Node#lacksNodes}. */
    public record Inquire(Consumer<Boolean> lacksNodes) implements Commands.Node {}

    /** The hub writes a checkpoint: add the node's present state. */
    record Save(Consumer<SavedState> into) implements Commands.Node {}

    /** Stores a node's state, and supplies the clock of a resumed run. */
    public interface StateStore {

        /** Stores nothing; the run begins at 0. */
        StateStore NONE = (part, nanos, wireBytes) -> {};

        /**
         * Stores a snapshot or a log entry.
         *
         * @param nanos the node's clock
         * @param wireBytes bytes that have crossed its network
         * @throws RuntimeException if it cannot; the node then stops before it sends anything else
         */
        void persist(Durable part, long nanos, long wireBytes);

        /** The node's clock when this process begins. */
        default long nanos() {
            return 0;
        }
    }

    /**
     * The node that an actor hosts, with its connections.
     *
     * @param number the node's number
     * @param hub the hub's number
     * @param router sends messages to the other nodes
     * @param reports gets the reports of all nodes; used by the hub's actor only
     * @param failed gets the exception that stopped this actor
     * @param timer measures the node's steps; null for no measurement
     * @param injector injects the experiment's faults; null for none
     */
    public record Hosting(
            int number,
            int hub,
            Node node,
            Router router,
            StateStore keeper,
            Consumer<Report> reports,
            Consumer<Throwable> failed,
            StepTimer timer,
            FaultInjector injector) {}

    private static final int JOINS_MIN = 100;
    private static final long CLOCK_CHECK_NANOS = 200_000_000L;

    private final ActorRef<Commands.Node> self = getContext().getSelf();
    private final Hosting hosting;
    private final Node node;
    private final Router router;
    private final RateLimiter joins;
    private final StepTimer timer;
    private final EffortMeter effort;
    private final FaultInjector injector;
    private final List<Runnable> held = new ArrayList<>();
    /** Messages that arrived before {@link Begin}. The keys to check them are not known until the run begins. */
    private final List<TransportMessage> early = new ArrayList<>();

    private boolean paused;
    private boolean begun;
    private long began;

    private NodeActor(ActorContext<Commands.Node> context, Hosting hosting) {
        super(context);
        this.hosting = hosting;
        node = hosting.node();
        router = hosting.router();
        joins = new RateLimiter(JOINS_MIN + 2.0 * hosting.hub(), JOINS_MIN + hosting.hub());
        timer = hosting.timer();
        effort = new EffortMeter(router.meter);
        injector = hosting.injector();
        began = System.nanoTime() - hosting.keeper().nanos();
    }

    public static Behavior<Commands.Node> create(Hosting hosting) {
        return Behaviors.setup(context -> new NodeActor(context, hosting));
    }

    @Override
    public Receive<Commands.Node> createReceive() {
        return newReceiveBuilder()
                .onMessage(Deliver.class, it -> step(() -> deliver(it.from, it.message)))
                .onMessage(TransportMessage.class, it -> step(() -> receive(it)))
                .onMessage(Wake.class, it -> step(() -> node.onTimer(it.timer, this)))
                .onMessage(Reported.class, it -> step(() -> report(it.report)))
                .onMessage(Reachable.class, it -> step(() -> node.onPeers(it.nodes, this)))
                .onMessage(NewRelay.class, it -> step(() -> node.onNewRelay(this)))
                .onMessage(Inquire.class, it -> step(() -> it.lacksNodes.accept(node.lacksNodes())))
                .onMessage(Save.class, it -> step(() -> it.into.accept(node.save())))
                .onMessage(Connect.class, it -> step(() -> connect(it.nodes)))
                .onMessage(Begin.class, it -> step(() -> begin(it.elapsedNanos)))
                .onMessage(Late.class, it -> step(() -> leave(it)))
                .onMessage(Inject.class, it -> step(() -> inject(it.fault)))
                .onMessage(
                        Limit.class,
                        it -> step(() -> injector.limitMachines(router::host, Math.max(it.atNanos, faultNanos()))))
                .onMessage(Retransmit.class, it -> step(() -> send(it.to, it.message)))
                .onMessage(CheckClock.class, it -> step(this::checkClock))
                .onMessage(Resume.class, this::pause)
                .build();
    }

    /** Catches errors, too: whatever stops a node must end the run, or the others would wait for it. */
    private Behavior<Commands.Node> step(Runnable step) {
        if (paused) {
            held.add(step);
            return this;
        }
        try {
            if (timer == null) {
                effort.run(step);
            } else {
                timer.beginEvent();
                effort.run(step);
                timer.endEvent();
            }
            return this;
        } catch (Throwable e) {
            hosting.failed().accept(e);
            return Behaviors.stopped();
        }
    }

    /** Starts the node. A server that continues a run sends {@link Begin} again, which has no effect. */
    private void begin(long elapsedNanos) {
        if (begun) {
            return;
        }
        begun = true;
        began = System.nanoTime() - hosting.keeper().nanos() - elapsedNanos;
        if (injector != null) {
            if (injector.awaitsFirstStep()) {
                injector.limitMachines(router::host, 0);
            } else {
                scheduleFaults(hosting.keeper().nanos());
            }
            if (injector.clock != null && hosting.number() != hosting.hub()) {
                checkClock();
            }
        }
        node.onStart(this);
        early.forEach(this::receive);
        early.clear();
    }

    /** @param since the faults' time at which this node takes over */
    private void scheduleFaults(long since) {
        long now = faultNanos();
        injector.pauses().forEach(pause -> tellAfter(pause.atNanos() - now, new Resume(pause.backNanos())));
        injector.timed(since).forEach(fault -> tellAfter(fault.atNanos() - now, new Inject(fault)));
        injector.inherited(since).forEach(this::reportHealing);
        injector.limitMachines(router::host, now);
        injector.changesOfLimits(now).forEach(at -> tellAfter(at - now, new Limit(at)));
    }

    /** Readings go straight to the router, so that no injected fault hits them. */
    private void checkClock() {
        if (injector.clock.isReadingDue(hosting.number())) {
            router.send(hosting.hub(), injector.clock.reading());
        }
        tellAfter(CLOCK_CHECK_NANOS, new CheckClock());
    }

    private void onReading(int from, Message reading) {
        FaultClock clock = injector.clock;
        long elapsed = -1;
        if (hosting.number() == hosting.hub()) {
            elapsed = clock.onReadingOfWorker(from, reading, hosting.keeper().nanos(), nanos());
            if (elapsed >= 0) {
                report(new Report.Script(hosting.hub(), 0, new Fault.FirstStep(nanos() - elapsed, elapsed)));
                IntStream.range(0, hosting.hub()).forEach(worker -> router.send(worker, clock.reading()));
            } else if (clock.isRunning()) {
                router.send(from, clock.reading());
            }
        } else if (from == hosting.hub()) {
            elapsed = clock.onReadingOfHub(reading);
        }
        if (elapsed >= 0 && injector.awaitsFirstStep()) {
            scheduleFaults(elapsed);
        }
    }

    private void connect(Map<Integer, ActorRef<Commands.Node>> nodes) {
        nodes.forEach(router::connect);
        if (begun && injector != null) {
            injector.limitMachines(router::host, faultNanos());
            if (injector.clock != null && nodes.containsKey(hosting.hub())) {
                injector.clock.onNewHub();
            }
        }
    }

    private void inject(Fault planned) {
        Fault fault = injector.begin(planned, router::host);
        if (!fault.workers().isEmpty()) {
            report(new Report.Script(hosting.hub(), 0, fault));
            if (fault.heals()) {
                reportHealing(fault);
            }
        }
    }

    private void reportHealing(Fault fault) {
        tellAfter(
                fault.backNanos() - faultNanos(),
                new Reported(new Report.Script(hosting.hub(), 0, new Fault.Healed(fault))));
    }

    /** Pauses the node until the given time, and then handles the events that have arrived meanwhile. */
    private Behavior<Commands.Node> pause(Resume when) {
        long left = when.untilNanos - faultNanos();
        if (left > 0) {
            paused = true;
            tellAfter(left, when);
            return this;
        }
        paused = false;
        List<Runnable> waiting = List.copyOf(held);
        held.clear();
        Behavior<Commands.Node> next = this;
        for (int k = 0; k < waiting.size() && next == this; k++) {
            next = step(waiting.get(k));
        }
        return next;
    }

    private void deliver(int from, Message message) {
        if (FaultClock.isReading(message)) {
            if (begun && injector != null && injector.clock != null) {
                onReading(from, message);
            }
        } else if (injector == null || !injector.loses(from, faultNanos())) {
            node.onMessage(from, message, this);
        } else {
            router.meter.dropped(Traffic.Loss.INJECTED);
        }
    }

    private void receive(TransportMessage message) {
        if (!begun && hosting.number() != hosting.hub()) {
            early.add(message);
            return;
        }
        try {
            FrameCodec.Envelope envelope = router.receive(message);
            if (envelope != null && envelope.message() == null) {
                report(envelope.report());
            } else if (envelope != null && admits(envelope.message())) {
                deliver(envelope.from(), envelope.message());
            }
        } catch (DecodeException e) {
            router.meter.dropped(Traffic.Loss.UNDECODABLE);
            report(new Report.Incident(Report.Incident.Kind.UNDECODABLE, hosting.number(), -1, e.getMessage()));
        }
    }

    /** Limits the rate of joins, and counts refused ones. Each node may join twice at once, and then once a second. */
    private boolean admits(Message message) {
        boolean admitted = !(message instanceof Message.Join) || joins.tryAcquire(System.nanoTime());
        if (!admitted) {
            router.meter.reached(Traffic.Bound.JOINS);
        }
        return admitted;
    }

    @Override
    public void send(int to, Message message) {
        Odds.Fate fate = injector == null ? Odds.Fate.FAIR : injector.fate(to, faultNanos());
        if (fate.lost()) {
            router.meter.dropped(Traffic.Loss.INJECTED);
            long again = injector.retransmissionNanos(to, faultNanos());
            if (again >= 0) {
                tellAfter(again, new Retransmit(to, message));
            }
            return;
        }
        long late = fate.lateNanos() + (injector == null ? 0 : injector.transferNanos(to, message, nanos()));
        sendAfter(late, to, message, fate.corrupted());
        if (fate.repeatNanos() >= 0) {
            sendAfter(late + fate.repeatNanos(), to, message, false);
        }
    }

    private void sendAfter(long nanos, int to, Message message, boolean corrupted) {
        if (nanos == 0) {
            route(to, message, corrupted);
        } else {
            injector.onSent(to);
            // Akka's clock ticks every 10 ms, and would turn a delay of 3 ms into 20.
            CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> self.tell(new Late(to, message, corrupted)));
        }
    }

    private void leave(Late late) {
        injector.onDelivered(late.to);
        route(late.to, late.message, late.corrupted);
    }

    private void route(int to, Message message, boolean corrupted) {
        if (corrupted) {
            router.sendChanged(to, message, FaultInjector::corrupt);
        } else {
            router.send(to, message);
        }
    }

    @Override
    public void persist(Durable part) {
        hosting.keeper().persist(part, nanos(), wireBytes());
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        if (nanos == 0) {
            self.tell(new Wake(timer)); // The scheduler's clock ticks every 10 ms.
        } else {
            tellAfter(nanos, new Wake(timer));
        }
    }

    /** The callback may run on any thread, even after this actor has stopped. */
    @Override
    public void wakeWhenDone(NodeFuture of, Timer timer) {
        of.whenDone(alarm(timer));
    }

    @Override
    public Runnable alarm(Timer timer) {
        return () -> self.tell(new Wake(timer));
    }

    private void tellAfter(long nanos, Commands.Node command) {
        getContext().scheduleOnce(Duration.ofNanos(Math.max(0, nanos)), self, command);
    }

    @Override
    public void report(Report report) {
        if (hosting.number() == hosting.hub()) {
            hosting.reports().accept(Report.Incident.at(nanos(), report));
        } else {
            router.report(report);
        }
    }

    @Override
    public long nanos() {
        return begun ? System.nanoTime() - began : hosting.keeper().nanos();
    }

    @Override
    public long faultNanos() {
        return injector == null ? nanos() : injector.timeAt(nanos());
    }

    @Override
    public long wireBytes() {
        return router.meter.wireBytes();
    }

    @Override
    public Effort takeEffort() {
        return effort.take();
    }
}
