package laconic.network.link;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import laconic.network.connection.Connection;
import laconic.network.connection.Outage;
import laconic.network.frame.CompositeBufferReader;
import laconic.network.frame.CompositeBufferWriter;
import laconic.network.socket.Threads;
import laconic.process.Timeouts;

/**
 * The connections between two endpoints, each of which carries both directions. Small packets have one connection to themselves, so they never
 * wait behind a model. Large packets share a {@link StripedStream}. If one connection breaks, the link ends, and is dialled anew.
 */
public final class Link {

    /** Gets packets on the link's threads. */
    @FunctionalInterface
    public interface Receiver {

        /** @param taken the receiver runs this when the packet has left its queue, which makes room for further packets */
        void onPacket(Link link, Packet packet, Runnable taken);
    }

    /** The largest frame that goes with the small packets. */
    public static final int SMALL = Connection.RECORD;

    static final int BULK_CONNECTIONS_MAX = 32;

    private static final int HEARTBEAT_MILLIS = 2000;
    private static final int SILENCE_MILLIS =
            HEARTBEAT_MILLIS + Timeouts.millis(Timeouts.current().heartbeat());
    private static final int FRAME_BYTES_MAX = 1 << 30;
    private static final int COMPARED_MAX = 8 << 20;
    private static final int SMALL_QUEUE = 1 << 14;
    private static final int LARGE_QUEUE = 1 << 10;

    /** On a slow link Akka's packets wait so long for others. TLS, TCP and the acknowledgement add 170 bytes to a heartbeat of 30. */
    private static final long GATHER_NANOS = 300_000_000;

    /** @param done is told whether the message was written */
    private record Outgoing<M extends LinkMessage>(M message, Consumer<Boolean> done) {}

    private record Unsent(String from, String to, ByteBuffer content) {}

    private final String peer;
    private final long number;
    private final Receiver receiver;
    private final Connection control;
    private final Threads threads;
    private final LinkBudget budget;
    private final Pump smallWriter;
    private final Pump largeWriter;
    private final Pump largeReader;
    private final StripedStream bulk;
    private final Filler filler;
    private final PacketCodec codec = new PacketCodec();
    private final Set<Unsent> unsent = ConcurrentHashMap.newKeySet();
    private final Semaphore pongs = new Semaphore(1);
    private final AtomicInteger bulkConnections = new AtomicInteger();
    private final BlockingQueue<Outgoing<LinkMessage>> small = new LinkedBlockingQueue<>(SMALL_QUEUE);
    private final BlockingQueue<Outgoing<Packet>> large = new LinkedBlockingQueue<>(LARGE_QUEUE);

    private Outage outage;

    /** Packets are queued until {@link #start}. */
    public Link(String peer, long number, Connection control, LinkBudget budget, Receiver receiver) {
        this.budget = budget;
        this.peer = peer;
        this.number = number;
        this.control = control;
        this.receiver = receiver;
        threads = new Threads("link-" + peer);
        bulk = new StripedStream(threads, budget, this::paceChunk, this::onBulkReadable);
        smallWriter = new Pump(threads, this::writeSmall);
        largeWriter = new Pump(threads, largeWriting());
        largeReader = new Pump(threads, largeReading());
        filler = new Filler(bulk, packet -> send(packet, sent -> {}), this::signal);
        signal(new Signal.Offer());
        control.loopbackPorts().map(Signal.Loopback::new).ifPresent(this::signal);
        threads.onEnd(control::close);
        threads.onEnd(this::dropQueued);
    }

    public void start(Outage ofEndpoint) {
        outage = ofEndpoint;
        smallWriter.start();
        smallWriter.whenIdle(HEARTBEAT_MILLIS, () -> signal(new Signal.Heartbeat()));
        largeWriter.start();
        largeReader.start();
        threads.startOrEnd(this::readSmall);
    }

    private void onBulkReadable() {
        largeReader.wake();
    }

    LinkBudget budget() {
        return budget;
    }

    public String peer() {
        return peer;
    }

    public long number() {
        return number;
    }

    public Threads threads() {
        return threads;
    }

    public Filler filler() {
        return filler;
    }

    StripedStream bulk() {
        return bulk;
    }

    public void addBulk(Connection connection) throws IOException {
        if (bulkConnections.incrementAndGet() > BULK_CONNECTIONS_MAX) {
            throw new IOException("a link has too many connections");
        }
        bulk.add(connection);
    }

    /** Never waits. A packet is lost if its queue is full. */
    public void send(Packet packet, Consumer<Boolean> done) {
        boolean isLarge = packet.kind() == Packet.Kind.FILLER
                || packet.kind() == Packet.Kind.FRAME && packet.content().length() > SMALL;
        if (isLarge && bulk.isSlow() && packet.content().length() <= COMPARED_MAX) {
            queueOnce(packet, done);
        } else if (isLarge) {
            queue(large, largeWriter, packet, done);
        } else {
            queue(small, smallWriter, packet, done);
        }
    }

    /** On a slow link a node may retry while its frame has not left yet. Each copy would delay the next frame, and cause more retries. */
    private void queueOnce(Packet packet, Consumer<Boolean> done) {
        byte[] bytes = packet.content().toBytes();
        Unsent key = new Unsent(packet.from(), packet.to(), ByteBuffer.wrap(bytes));
        if (unsent.add(key)) {
            queue(large, largeWriter, packet, done.andThen(written -> unsent.remove(key)));
        } else {
            done.accept(true);
        }
    }

    private void signal(Signal signal) {
        queue(small, smallWriter, signal, sent -> {});
    }

    private <M extends LinkMessage> void queue(
            BlockingQueue<Outgoing<M>> queue, Pump writer, M message, Consumer<Boolean> done) {
        if (!queue.offer(new Outgoing<>(message, done))) {
            done.accept(false);
        }
        writer.wake();
        if (threads.ended().isDone()) {
            dropQueued();
        }
    }

    private void dropQueued() {
        for (Outgoing<?> lost = small.poll(); lost != null; lost = small.poll()) {
            lost.done.accept(false);
        }
        for (Outgoing<?> lost = large.poll(); lost != null; lost = large.poll()) {
            lost.done.accept(false);
        }
    }

    private void writeSmall() throws IOException, InterruptedException {
        long flushAt = System.nanoTime() + GATHER_NANOS;
        boolean gathers = bulk.isSlow();
        Outgoing<LinkMessage> next = small.poll();
        while (next != null) {
            LinkMessage message = next.message;
            write(next, () -> codec.write(message, control.out()));
            gathers &= message instanceof Packet packet && packet.kind() == Packet.Kind.AKKA;
            next = small.poll(gathers ? flushAt - System.nanoTime() : 0, TimeUnit.NANOSECONDS);
        }
        control.out().flush();
    }

    private Threads.Work largeWriting() {
        DataOutputStream out = new DataOutputStream(bulk.output());
        CompositeBufferWriter frames = new CompositeBufferWriter(out);
        return () -> {
            for (Outgoing<Packet> next = large.poll(); next != null; next = large.poll()) {
                writeLarge(next, out, frames);
            }
            out.flush();
        };
    }

    private void writeLarge(Outgoing<Packet> next, DataOutputStream out, CompositeBufferWriter frames)
            throws IOException, InterruptedException {
        bulk.expect(next.message.content().length());
        write(next, () -> {
            next.message.writeHeader(out);
            frames.write(next.message.content(), () -> {
                Outgoing<Packet> after = large.peek();
                return after == null ? null : after.message.content();
            });
        });
    }

    /**
     * On a slow link TCP would queue many seconds of a model in a router, and Akka's heartbeats behind them. So a ping follows each chunk
     * on the control connection, and at most two pings are unanswered.
     */
    private void paceChunk() throws IOException, InterruptedException {
        if (codec.hasOffer()) {
            signal(new Signal.Ping());
            if (!pongs.tryAcquire(1, TimeUnit.MINUTES)) {
                throw new IOException("a ping got no answer");
            }
        }
    }

    private void onSignal(Signal signal) {
        if (signal instanceof Signal.Ping) {
            signal(new Signal.Pong());
        } else if (signal instanceof Signal.Pong) {
            pongs.release();
        } else if (signal instanceof Signal.FillerReceipt receipt) {
            filler.onReceipt(receipt);
        } else if (signal instanceof Signal.Loopback other
                && control.loopbackPorts().equals(Optional.of(other.ports()))) {
            filler.assumeLocal(); // Both ends see the same connection, so they run on one computer.
        }
    }

    private void awaitNetwork() throws IOException, InterruptedException {
        if (!outage.endsWithin(SILENCE_MILLIS)) {
            throw new IOException("an injected fault has cut the network");
        }
    }

    private void write(Outgoing<?> next, Threads.Work writing) throws IOException, InterruptedException {
        boolean written = false;
        try {
            awaitNetwork();
            writing.run();
            written = true;
        } finally {
            next.done.accept(written);
        }
    }

    /** This thread never waits for a receiver, because Akka's heartbeats pass here. It drops frames that have no room. */
    private void readSmall() throws IOException, InterruptedException {
        WaitingFrames waiting = new WaitingFrames(budget);
        control.expectHeartbeats(SILENCE_MILLIS);
        while (true) {
            LinkMessage message = codec.read(control.in());
            awaitNetwork();
            if (message instanceof Signal signal) {
                onSignal(signal);
            } else if (message instanceof Packet packet) {
                Runnable taken = packet.kind() == Packet.Kind.FRAME ? waiting.admit(packet.content(), 0) : () -> {};
                if (taken != null) {
                    receiver.onPacket(this, packet, taken);
                }
            }
        }
    }

    private Threads.Work largeReading() {
        DataInputStream in = new DataInputStream(bulk.input());
        CompositeBufferReader frames = new CompositeBufferReader(in, FRAME_BYTES_MAX);
        WaitingFrames waiting = new WaitingFrames(budget);
        return () -> {
            while (in.available() > 0) {
                Packet packet = new Packet(
                        Connection.readKind(in, Packet.Kind.values()), in.readUTF(), in.readUTF(), frames.read());
                awaitNetwork();
                receiver.onPacket(this, packet, waiting.admit(packet.content(), Long.MAX_VALUE));
            }
        };
    }
}
