package laconic.cluster.site;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import laconic.frame.CompositeBufferReader;
import laconic.frame.CompositeBufferWriter;

/**
 * The connections between two sites, each of which carries both directions. Small packets have one connection to themselves, so they never
 * wait behind a model. Large packets share a {@link StripedStream}. If one connection breaks, the link ends, and is dialled anew.
 */
final class Link {

    /** Gets packets on the link's threads. */
    @FunctionalInterface
    interface Receiver {

        /** @param taken the receiver runs this when the packet has left its queue, which makes room for further packets */
        void onPacket(Link link, Packet packet, Runnable taken);
    }

    /** The largest frame that goes with the small packets. */
    static final int SMALL = Connection.RECORD;

    static final int BULK_CONNECTIONS_MAX = 32;

    private static final int HEARTBEAT_MILLIS = 2000;
    private static final int SILENCE_MILLIS = 12_000;
    private static final int CONTROL_BYTES_MAX = 2 << 20;
    private static final int FRAME_BYTES_MAX = 1 << 30;
    private static final int SMALL_QUEUE = 1 << 14;
    private static final int LARGE_QUEUE = 1 << 10;

    private static final Outgoing HEARTBEAT =
            new Outgoing(new Packet(Packet.Kind.HEARTBEAT, "", "", new byte[0]), sent -> {});

    /** @param done is told whether the packet was written */
    private record Outgoing(Packet packet, Consumer<Boolean> done) {}

    private final String peer;
    private final long number;
    private final Receiver receiver;
    private final Connection control;
    private final Threads threads;
    private final StripedStream bulk;
    private final Filler filler;
    private final AtomicInteger bulkConnections = new AtomicInteger();
    private final BlockingQueue<Outgoing> small = new LinkedBlockingQueue<>(SMALL_QUEUE);
    private final BlockingQueue<Outgoing> large = new LinkedBlockingQueue<>(LARGE_QUEUE);

    private Outage outage;

    /** Packets are queued until {@link #start}. */
    Link(String peer, long number, Connection control, Receiver receiver) {
        this.peer = peer;
        this.number = number;
        this.control = control;
        this.receiver = receiver;
        threads = new Threads("link-" + peer);
        bulk = new StripedStream(threads);
        filler = new Filler(bulk, packet -> send(packet, sent -> {}));
        threads.onEnd(control::close);
        threads.onEnd(this::dropQueued);
    }

    void start(Outage ofSite) {
        outage = ofSite;
        threads.start(this::writeSmall);
        threads.start(this::readSmall);
        threads.start(this::writeLarge);
        threads.start(this::readLarge);
    }

    String peer() {
        return peer;
    }

    long number() {
        return number;
    }

    Threads threads() {
        return threads;
    }

    Filler filler() {
        return filler;
    }

    void addBulk(Connection connection) throws IOException {
        if (bulkConnections.incrementAndGet() > BULK_CONNECTIONS_MAX) {
            throw new IOException("a link has too many connections");
        }
        bulk.add(connection);
    }

    /** Never waits. A packet is lost if its queue is full. */
    void send(Packet packet, Consumer<Boolean> done) {
        boolean isLarge = packet.kind() == Packet.Kind.FILLER
                || packet.kind() == Packet.Kind.FRAME && packet.content().length() > SMALL;
        if (!(isLarge ? large : small).offer(new Outgoing(packet, done))) {
            done.accept(false);
        }
        if (threads.ended().isDone()) {
            dropQueued();
        }
    }

    private void dropQueued() {
        for (Outgoing lost = small.poll(); lost != null; lost = small.poll()) {
            lost.done.accept(false);
        }
        for (Outgoing lost = large.poll(); lost != null; lost = large.poll()) {
            lost.done.accept(false);
        }
    }

    private void writeSmall() throws IOException, InterruptedException {
        while (true) {
            Outgoing queued = small.poll(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
            Outgoing next = queued == null ? HEARTBEAT : queued;
            write(
                    next,
                    control.out(),
                    () -> control.writeBytes(next.packet.content().toBytes()));
            if (small.isEmpty()) {
                control.out().flush();
            }
        }
    }

    private void writeLarge() throws IOException, InterruptedException {
        DataOutputStream out = new DataOutputStream(bulk.output());
        CompositeBufferWriter frames = new CompositeBufferWriter(out);
        while (true) {
            Outgoing next = large.take();
            bulk.expect(next.packet.content().length());
            write(
                    next,
                    out,
                    () -> frames.write(next.packet.content(), () -> {
                        Outgoing after = large.peek();
                        return after == null ? null : after.packet.content();
                    }));
            if (large.isEmpty()) {
                out.flush();
            }
        }
    }

    private void awaitNetwork() throws IOException, InterruptedException {
        if (!outage.endsWithin(SILENCE_MILLIS)) {
            throw new IOException("an injected fault has cut the network");
        }
    }

    private void write(Outgoing next, DataOutputStream out, Threads.Work content)
            throws IOException, InterruptedException {
        boolean written = false;
        try {
            awaitNetwork();
            out.write(next.packet.kind().ordinal());
            out.writeUTF(next.packet.from());
            out.writeUTF(next.packet.to());
            content.run();
            written = true;
        } finally {
            next.done.accept(written);
        }
    }

    /** This thread never waits for a receiver, because Akka's heartbeats pass here. It drops frames that have no room. */
    private void readSmall() throws IOException, InterruptedException {
        WaitingFrames waiting = new WaitingFrames();
        control.expectHeartbeats(SILENCE_MILLIS);
        DataInputStream in = control.in();
        while (true) {
            Packet packet = new Packet(
                    Connection.readKind(in, Packet.Kind.values()),
                    in.readUTF(),
                    in.readUTF(),
                    control.readBytes(CONTROL_BYTES_MAX));
            awaitNetwork();
            Runnable taken = packet.kind() == Packet.Kind.FRAME ? waiting.admit(packet.content(), 0) : () -> {};
            if (taken != null) {
                receiver.onPacket(this, packet, taken);
            }
        }
    }

    private void readLarge() throws IOException, InterruptedException {
        DataInputStream in = new DataInputStream(bulk.input());
        CompositeBufferReader frames = new CompositeBufferReader(in, FRAME_BYTES_MAX);
        WaitingFrames waiting = new WaitingFrames();
        while (true) {
            Packet packet = new Packet(
                    Connection.readKind(in, Packet.Kind.values()), in.readUTF(), in.readUTF(), frames.read());
            awaitNetwork();
            receiver.onPacket(this, packet, waiting.admit(packet.content(), Long.MAX_VALUE));
        }
    }
}
