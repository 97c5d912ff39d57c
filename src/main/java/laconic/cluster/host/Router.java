package laconic.cluster.host;

import akka.actor.typed.ActorRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.cluster.protocol.Commands;
import laconic.cluster.tls.RateLimiter;
import laconic.cluster.wire.DirectPort;
import laconic.cluster.wire.FramePhases;
import laconic.cluster.wire.FrameSender;
import laconic.cluster.wire.Reassembler;
import laconic.cluster.wire.TransportMessage;
import laconic.coding.DecodeException;
import laconic.frame.CompositeBuffer;
import laconic.frame.FrameCodec;
import laconic.frame.Segments;
import laconic.metrics.NodeMetrics;
import laconic.metrics.Traffic;
import laconic.node.Message;
import laconic.node.Report;

/**
 * The post of one node: by reference to nodes of the same JVM, in frames on {@link FrameSender}s to others.
 *
 * <p>It counts what crosses the network so that a run's sum counts every byte once: the hub counts what it sends and
 * receives, the others what they send to one another.
 */
public final class Router {

    private static final int QUEUE_MAX = 256;

    /** All nodes of a run may join twice at once, and once a second. */
    private static final int JOINS_MIN = 100;

    private final int self;
    private final int hub;
    private final FrameCodec codec;
    private final NodeMetrics metrics;
    private final StepTimer timer;
    private final ActorRef<Commands.Node>[] nodes;
    private final FrameSender[] lanes;
    private final Map<Integer, DirectPort.Route> routes = new HashMap<>();
    private final Reassembler[] assemblies;
    private final FramePhases phases;
    private final RateLimiter joins;
    private final Segments segments = new Segments(Runtime.getRuntime().maxMemory() / 2);
    /** Null where frames only go by way of Akka. */
    private DirectPort bulk;

    private long wireBytes;

    /**
     * @param self the node's number
     * @param hub the largest number
     * @param codec of the run's session; null where all nodes are in one JVM and no bytes are injected
     * @param metrics null where all nodes are in one JVM
     */
    public Router(int self, int hub, FrameCodec codec, NodeMetrics metrics) {
        this(self, hub, codec, metrics, null);
    }

    /** @param timer told when frames are encoded; null where nobody measures */
    public Router(int self, int hub, FrameCodec codec, NodeMetrics metrics, StepTimer timer) {
        this.self = self;
        this.hub = hub;
        this.codec = codec;
        joins = new RateLimiter(JOINS_MIN + 2.0 * hub, JOINS_MIN + hub);
        this.metrics = metrics;
        this.timer = timer;
        @SuppressWarnings({"unchecked", "rawtypes"})
        ActorRef<Commands.Node>[] none = new ActorRef[hub + 1];
        nodes = none;
        lanes = new FrameSender[hub + 1];
        assemblies = new Reassembler[hub + 1];
        phases = codec == null ? null : new FramePhases(hub + 1);
    }

    /** Bytes that a process before this one counted. */
    public Router after(long earlierBytes) {
        wireBytes += earlierBytes;
        return this;
    }

    /** Frames go and come over connections of their own where they can. */
    public Router bulk(DirectPort port) {
        bulk = port;
        return this;
    }

    /** From now on node {@code number} is this actor. */
    void connect(int number, ActorRef<Commands.Node> actor) {
        if (actor.equals(nodes[number])) {
            return;
        }
        boolean remote = actor.path().address().hasGlobalScope();
        nodes[number] = actor;
        routes.remove(number);
        lanes[number] = remote ? new FrameSender(self, false, QUEUE_MAX, wireTo(number)) : null;
        assemblies[number] = remote ? new Reassembler() : null;
    }

    private FrameSender.Wire wireTo(int number) {
        return new FrameSender.Wire() {
            @Override
            public void send(TransportMessage message) {
                dispatch(number, message);
            }

            @Override
            public FrameSender.Bulk sendWhole(TransportMessage.Whole whole) {
                return bulk == null ? null : route(number).send(whole);
            }

            @Override
            public boolean connects() {
                return bulk != null;
            }

            @Override
            public boolean sendDirect(TransportMessage.Frame frame) {
                return direct(number, frame);
            }

            @Override
            public void arrived(CompositeBuffer frame) {
                count(number, frame.length() - frame.spared()); // That is known now.
            }

            @Override
            public void lost() {
                metrics.dropped(Traffic.Loss.TRANSPORT);
            }
        };
    }

    private DirectPort.Route route(int to) {
        return routes.computeIfAbsent(to, node -> bulk.to(nodes[node]));
    }

    /** Sends a small message past Akka; false where that is not possible. */
    private boolean direct(int to, TransportMessage message) {
        boolean sent = bulk != null && route(to).send(message) != null;
        if (sent) {
            count(to, message.size());
        }
        return sent;
    }

    private void dispatch(int to, TransportMessage message) {
        count(to, message.size());
        nodes[to].tell(message);
    }

    private void count(int to, int bytes) {
        metrics.sent(bytes);
        if (self == hub || to != hub) {
            wireBytes += bytes;
        }
    }

    /** @param changed whether a bit of its bytes is to be wrong */
    void send(int to, Message message, boolean changed) {
        if (nodes[to] == null) {
            return; // Nobody hosts it yet.
        }
        if (changed) {
            byte[] frame = codec.encode(self, message).toBytes().clone();
            frame[frame.length / 2] ^= 1;
            if (lanes[to] == null) {
                nodes[to].tell(new TransportMessage.Frame(frame));
            } else {
                carry(to, CompositeBuffer.of(frame));
            }
        } else if (lanes[to] == null) {
            nodes[to].tell(new NodeActor.Deliver(self, message));
        } else {
            Traffic.Phase phase = phases.of(to, message);
            long bits = message.payloadBits();
            for (CompositeBuffer frame : encoded(to, message)) {
                long share = Math.min(bits, 8L * frame.length());
                metrics.frame(direction(to), phase, frame.length(), share);
                bits -= share;
                carry(to, frame);
            }
        }
    }

    private List<CompositeBuffer> encoded(int to, Message message) {
        if (timer == null) {
            return codec.frames(self, to, message, FrameSender.FRAME_BYTES_MAX);
        }
        timer.encodingBegins();
        List<CompositeBuffer> frames = codec.frames(self, to, message, FrameSender.FRAME_BYTES_MAX);
        timer.encodingEnds();
        return frames;
    }

    private Traffic.Direction direction(int to) {
        if (self == hub) {
            return Traffic.Direction.DOWN;
        }
        return to == hub ? Traffic.Direction.UP : Traffic.Direction.GOSSIP;
    }

    /** Sends a report to the hub. */
    void tell(Report report) {
        if (lanes[hub] == null) {
            nodes[hub].tell(new NodeActor.Reported(report));
        } else {
            CompositeBuffer frame = codec.encode(self, report);
            metrics.frame(Traffic.Direction.UP, Traffic.Phase.CONTROL, frame.length(), 0);
            carry(hub, frame);
        }
    }

    private void carry(int to, CompositeBuffer frame) {
        if (frame.length() > FrameSender.FRAME_BYTES_MAX) {
            metrics.dropped(Traffic.Loss.OVERSIZED);
        }
        if (!lanes[to].send(frame, System.nanoTime())) {
            metrics.dropped(Traffic.Loss.QUEUE);
        }
    }

    /**
     * Takes what came over the network.
     *
     * @return the letter that it completes, or null
     * @throws DecodeException if the frame that it completes is not one of this run
     */
    public FrameCodec.Envelope receive(TransportMessage message) throws DecodeException {
        if (metrics != null) {
            metrics.received(message.size());
        }
        if (self == hub) {
            wireBytes += message.size();
        }
        CompositeBuffer frame = null;
        if (message instanceof TransportMessage.Frame whole) {
            frame = CompositeBuffer.of(whole.bytes());
        } else if (message instanceof TransportMessage.Piece piece && piece.first() && piece.last()) {
            frame = CompositeBuffer.of(piece.bytes()); // A small frame: it has a number only to get credit.
            if (connected(piece.from())) {
                assemblies[piece.from()].add(piece);
                giveCredit(piece.from());
            }
        } else if (message instanceof TransportMessage.Piece piece && connected(piece.from())) {
            frame = assemblies[piece.from()].add(piece);
            if (assemblies[piece.from()].overflows()) {
                metrics.dropped(Traffic.Loss.OVERSIZED);
            }
            if (assemblies[piece.from()].creditDue()) {
                giveCredit(piece.from());
            }
        } else if (message instanceof TransportMessage.Whole whole && connected(whole.from())) {
            frame = assemblies[whole.from()].add(whole);
            giveCredit(whole.from());
        } else if (message instanceof TransportMessage.Credit credit && connected(credit.from())) {
            take(credit);
        }
        FrameCodec.Envelope envelope = frame == null ? null : codec.decode(self, frame, segments);
        if (envelope != null && envelope.message() instanceof Message.Join && !joins.admits(System.nanoTime())) {
            metrics.reached(Traffic.Bound.JOINS);
            return null;
        }
        return envelope;
    }

    private void take(TransportMessage.Credit credit) {
        FrameSender lane = lanes[credit.from()];
        if (bulk != null && credit.port() != 0) {
            route(credit.from()).offered(DirectPort.Size.SMALL, credit.port(), credit.key());
            if (lane.hasLarge()) {
                route(credit.from()).offered(DirectPort.Size.LARGE, credit.port(), credit.key());
            }
        }
        lane.credit(credit.received(), System.nanoTime());
    }

    /** Credits need no order, so they take whichever way is open. */
    private void giveCredit(int to) {
        long received = assemblies[to].received();
        TransportMessage.Credit credit = bulk == null
                ? new TransportMessage.Credit(self, received)
                : new TransportMessage.Credit(self, received, bulk.port(), bulk.key());
        if (!direct(to, credit)) {
            dispatch(to, credit);
        }
    }

    private boolean connected(int node) {
        return node <= hub && lanes[node] != null;
    }

    void dropped(Traffic.Loss cause) {
        if (metrics != null) {
            metrics.dropped(cause);
        }
    }

    long wireBytes() {
        long bytes = wireBytes;
        for (int to = 0; to <= hub; to++) {
            bytes += lanes[to] == null || self != hub && to == hub ? 0 : lanes[to].underWay();
        }
        return bytes;
    }
}
