package laconic.network.link;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import laconic.network.connection.Connection;
import laconic.network.socket.Failures;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;
import laconic.process.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packets between two endpoints. Small packets have the control connection to themselves ({@link ControlStream}), so they never wait
 * behind a model. Large packets share the bulk connections ({@link ChunkSender}).
 *
 * <p>A link outlives its connections. If one of them breaks, the link closes all, and the {@link LinkDialer} opens new ones. No packet is then
 * lost or repeated. The link ends when its {@link Presence} gives up the other end, or when that end breaks the protocol.
 *
 * <p>The link's state belongs to the event loop of its lifetime. Public methods may be called on any thread, unless they say otherwise.
 */
public final class Link {

    /** Gets packets on the link's event loop, and must not wait. */
    @FunctionalInterface
    public interface Receiver {
        /** @param taken the receiver runs this when the packet has left its queue, which makes room for further packets */
        void onPacket(Link link, Packet packet, Runnable taken);
    }

    /** The largest frame that goes with the small packets. */
    public static final int SMALL = Connection.RECORD;

    static final int BULK_CONNECTIONS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");

    private static final int COMPARED_MAX = 8 << 20;
    private static final long GOODBYE_MILLIS = 1000;
    private static final long TOLD_OUTAGE_NANOS = 1_000_000_000L;

    /** The seconds that are assumed between two processes of one computer. */
    private static final double LOCAL_ROUND_TRIP = 0.001;

    /** Until then a link without filler has carried little but greetings, whose lower bound would mislead. */
    private static final long YOUNG_NANOS = 20_000_000_000L;

    private record Unsent(String from, String to, ByteBuffer content) {}

    private final String peer;
    private final long number;
    private final long openedNanos = System.nanoTime();
    private final Receiver receiver;
    private final Lifetime lifetime;
    private final LinkBudget budget;
    private final Presence presence = new Presence(Timeouts.current().heartbeat());
    private final ControlStream small;
    private final ChunkSender large;
    private final ChunkReceiver chunks;
    private final WaitingFrames smallFrames;
    private final LinkMeter meter = new LinkMeter();
    private final Filler filler;

    /** Completes with whether both ends run on one computer. */
    private final CompletableFuture<Boolean> path = new CompletableFuture<>();

    private final Set<Unsent> unsent = ConcurrentHashMap.newKeySet();

    /** The control connection, and then the bulk connections. Empty during an outage. */
    private final List<TcpConnection> connections = new ArrayList<>();

    private volatile Presence.Verdict verdict = Presence.Verdict.HEARD;
    private long changedNanos;
    private boolean resumes = true;
    private boolean dials;
    private Runnable whileInterrupted = () -> {};
    private IntConsumer carried = bytes -> {};

    /** Call it on the event loop of the control connection, which {@link #attach} must then get. Packets are queued until then. */
    public Link(String peer, long number, Connection control, LinkBudget budget, Receiver receiver) {
        this.budget = budget;
        this.peer = peer;
        this.number = number;
        this.receiver = receiver;
        lifetime = new Lifetime("the link to " + peer, control.tcp().loop());
        large = new ChunkSender(
                lifetime, budget, meter, () -> signal(new Signal.Ping()), bytes -> carried.accept(bytes));
        small = new ControlStream(lifetime, meter, this::acknowledgement);
        chunks = new ChunkReceiver(lifetime, budget, this::onLarge, small::acknowledge);
        smallFrames = new WaitingFrames(budget, () -> {});
        filler = new Filler(lifetime, meter::isSettled, packet -> send(packet, sent -> {}));
        lifetime.onEnd(() -> lifetime.loop().execute(this::closeConnections));
        lifetime.onEnd(() -> path.complete(false)); // A measurement must not wait for ever.
        lifetime.after(Presence.TICK_MILLIS, this::tick);
    }

    public String peer() {
        return peer;
    }

    public long number() {
        return number;
    }

    /** Ending it closes the connections without a word, so the other end takes that for an outage. */
    public Lifetime lifetime() {
        return lifetime;
    }

    public LinkMeter meter() {
        return meter;
    }

    /**
     * Sends {@link Filler}, once. The result completes at its end.
     *
     * @param mayBeLimited whether an injected fault may limit a link within one computer. Else such a link gets no filler, which would only
     *     delay the starting scripts
     */
    public CompletableFuture<Void> fill(boolean mayBeLimited) {
        return path.thenComposeAsync(
                isWithin -> isWithin && !mayBeLimited ? CompletableFuture.completedFuture(null) : filler.run(),
                lifetime.loop());
    }

    /** The rate at which this end sends; 0 while the link has had too little chance to show it. */
    public LinkMeter.Rate rate() {
        LinkMeter.Rate rate = meter.rate();
        boolean isTried = filler.hasEnded() || rate.isFull() || System.nanoTime() - openedNanos > YOUNG_NANOS;
        return isTried && !filler.isRunning() ? rate : new LinkMeter.Rate(0, false);
    }

    /** The seconds of the shortest round trip; infinite if unknown. */
    public double roundTrip() {
        return isWithinComputer() ? LOCAL_ROUND_TRIP : meter.roundTrip();
    }

    public boolean isWithinComputer() {
        return path.getNow(false);
    }

    /** Whether this link existed at that moment of {@link System#nanoTime}. */
    public boolean lastsSince(long nanos) {
        return nanos - openedNanos >= 0;
    }

    /** Whether the link waits for the end of an outage. */
    public boolean isInterrupted() {
        return verdict != Presence.Verdict.HEARD;
    }

    /** Whether a further bulk connection would be of use, beside so many. */
    boolean wantsMoreThan(int bulkConnections) {
        return !isWithinComputer() && !meter.isVerySlow() && bulkConnections < budget.bulkConnections();
    }

    /**
     * For the dialling end, on the link's event loop.
     *
     * @param onInterruptedTick runs at each tick of an outage
     * @param onCarried is told the bytes of large packets, in both directions
     */
    void watch(Runnable onInterruptedTick, IntConsumer onCarried) {
        dials = true;
        whileInterrupted = onInterruptedTick;
        carried = onCarried;
    }

    /** Makes this the control connection, in place of all earlier connections. Call it on that connection's event loop, after the welcome. */
    public void attach(Connection control) {
        TcpConnection tcp = control.tcp();
        PacketCodec codec = new PacketCodec();
        long ends = control.hashOfEnds();
        adopt(tcp, () -> {
            closeConnections();
            connections.add(tcp);
            presence.onOpened();
            follow(Presence.Verdict.HEARD);
            meter.onControlConnection();
            small.attach(tcp, codec, ends);
        });
        tcp.readMessages(PacketCodec.LENGTH_BYTES, PacketCodec.MESSAGE_MAX, bytes -> {
            int length = PacketCodec.LENGTH_BYTES + bytes.readableBytes();
            LinkMessage message = codec.read(bytes);
            ifPresent(tcp, () -> {
                meter.onArrival(length);
                if (message instanceof Signal.Start start) {
                    onPath(start.ends() == ends, control.isOnLoopback());
                }
                onMessage(message);
            });
        });
    }

    /** As {@link #attach}, for a further connection. */
    public void addBulk(Connection connection) {
        TcpConnection tcp = connection.tcp();
        adopt(tcp, () -> {
            if (connections.isEmpty() || connections.size() > BULK_CONNECTIONS_MAX) {
                tcp.close();
            } else {
                connections.add(tcp);
                presence.onBulkOpened();
                large.add(tcp);
            }
        });
        BulkReader.start(tcp, chunk -> ifPresent(tcp, () -> onChunk(chunk)));
    }

    private void onChunk(Chunk chunk) throws IOException {
        if (chunk.number() != Chunk.HEARTBEAT.number()) {
            meter.onArrival(Chunk.HEADER + chunk.bytes().remaining());
            carried.accept(chunk.bytes().remaining());
            chunks.onChunk(chunk);
        }
    }

    private void adopt(TcpConnection connection, Lifetime.Work adding) {
        lifetime.loop().execute(() -> {
            lifetime.run(adding);
            if (lifetime.hasEnded()) {
                connection.close();
            }
        });
        connection.closed().thenAccept(cause -> ifPresent(connection, () -> onClosed(cause)));
    }

    /** Runs the work on the link's event loop, unless the link has left that connection by then. */
    private void ifPresent(TcpConnection connection, Lifetime.Work work) {
        lifetime.execute(() -> {
            if (connections.contains(connection)) {
                work.run();
            }
        });
    }

    private void onPath(boolean isDirect, boolean isOnLoopback) {
        presence.onPath(isDirect && !dials); // A laptop that leaves its network may close its own connections.
        path.complete(isDirect && isOnLoopback);
    }

    private void onClosed(Throwable cause) {
        if (!resumes || cause instanceof DecoderException) { // A damaged message would come again.
            lifetime.end(Failures.reason(cause));
            return;
        }
        LOG.debug("a connection to {} has closed: {}", peer, Failures.reason(cause));
        closeConnections();
        presence.onClosed();
        follow(Presence.Verdict.INTERRUPTED);
    }

    /** The machine's log gets a line for each change, and its terminal one for each outage that the link has survived. */
    private void follow(Presence.Verdict now) {
        if (now != verdict) {
            String state = switch (now) {
                case HEARD -> "back";
                case INTERRUPTED -> "interrupted";
                case LOST -> "lost";
            };
            LinkMeter.LOG.debug("the link to {} is {}", peer, state);
            if (now == Presence.Verdict.HEARD && System.nanoTime() - changedNanos > TOLD_OUTAGE_NANOS) {
                NOTICES.info("a link of this machine is back after a short outage, and has lost nothing");
            }
            changedNanos = System.nanoTime();
        }
        verdict = now;
    }

    private void closeConnections() {
        connections.forEach(TcpConnection::close);
        connections.clear();
        small.detach();
        large.detachAll();
    }

    private void tick() {
        boolean wasHeard = false;
        for (TcpConnection each : connections) {
            wasHeard |= each.takeHeard();
        }
        follow(presence.tick(wasHeard));
        if (presence.lacksBulk()) {
            LOG.warn("the link to {} opens no second connection; a proxy or a firewall must allow several", peer);
        }
        if (verdict == Presence.Verdict.LOST) {
            lifetime.end("the other end has not returned");
            return;
        }
        if (verdict == Presence.Verdict.INTERRUPTED) {
            whileInterrupted.run();
        }
        small.tick();
        lifetime.after(Presence.TICK_MILLIS, this::tick);
    }

    /** From now on the link ends when a connection closes. */
    public void stopResuming() {
        lifetime.execute(() -> {
            resumes = false;
            if (connections.isEmpty()) {
                lifetime.end("the link is no longer needed");
            }
        });
    }

    /** Ends the link as soon as the other end knows of that. The result completes within a second. */
    public CompletableFuture<String> close(String reason) {
        stopResuming();
        lifetime.execute(small::sayGoodbye);
        lifetime.after(GOODBYE_MILLIS, () -> lifetime.end(reason));
        return lifetime.ended();
    }

    /** Never waits. A packet is lost if its queue is full, or if the link ends. */
    public void send(Packet packet, Consumer<Boolean> done) {
        boolean isLarge = packet.kind() == Packet.Kind.FILLER
                || packet.kind() == Packet.Kind.FRAME && packet.content().length() > SMALL;
        if (isLarge
                && (meter.isVerySlow() || isInterrupted())
                && packet.content().length() <= COMPARED_MAX) {
            queueOnce(packet, done);
        } else if (isLarge) {
            large.send(packet, done);
        } else {
            small.send(packet, done);
        }
    }

    /** On a slow or interrupted link a node may retry while its frame has not left yet. Each copy would delay the next frame, and cause more retries. */
    private void queueOnce(Packet packet, Consumer<Boolean> done) {
        byte[] bytes = packet.content().toBytes();
        Unsent key = new Unsent(packet.from(), packet.to(), ByteBuffer.wrap(bytes));
        if (unsent.add(key)) {
            large.send(packet, done.andThen(written -> unsent.remove(key)));
        } else {
            done.accept(true);
        }
    }

    private void signal(Signal signal) {
        small.send(signal, isWritten -> {
            if (!isWritten) { // The other end would wait for the signal for ever.
                lifetime.end("the link's queue is full");
            }
        });
    }

    private Signal.Acknowledgement acknowledgement(long messages) {
        return new Signal.Acknowledgement(messages, chunks.takeCount(), Chunk.window(budget), meter.takeTiming());
    }

    private void onMessage(LinkMessage message) throws IOException {
        if (!(message instanceof Signal.Unnumbered) && !small.isNew(message)) {
            return;
        }
        switch (message) {
            case Packet packet -> onSmall(packet);
            case Signal.Start start -> small.onStart(start);
            case Signal.Acknowledgement counts -> {
                small.onAcknowledgement(counts.messages());
                meter.onTiming(counts.timing());
                large.onAcknowledgement(counts.chunks(), counts.room());
            }
            case Signal.Ping _ -> signal(new Signal.Pong());
            case Signal.Pong _ -> large.onPong();
            case Signal.FillerReceipt receipt -> filler.onReceipt(receipt);
            case Signal.Goodbye _ -> lifetime.end("the other end has said goodbye");
        }
    }

    /** Filler is acknowledged at once, so that the other end soon has its rate. */
    private void onLarge(Packet packet, Runnable taken) {
        if (packet.kind() == Packet.Kind.FILLER) {
            signal(filler.receipt(packet.content().toBytes()));
            small.acknowledge();
            taken.run();
        } else {
            receiver.onPacket(this, packet, taken);
        }
    }

    /** Small packets never wait for a receiver, because Akka's heartbeats are among them. A frame that has no room is dropped. */
    private void onSmall(Packet packet) {
        Runnable taken = packet.kind() == Packet.Kind.FRAME ? smallFrames.admit(packet.content()) : () -> {};
        if (taken != null) {
            receiver.onPacket(this, packet, taken);
        }
    }
}
