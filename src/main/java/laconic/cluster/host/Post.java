package laconic.cluster.host;

import akka.actor.typed.ActorRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.cluster.protocol.Commands;
import laconic.cluster.tls.Pace;
import laconic.cluster.wire.Assembly;
import laconic.cluster.wire.BulkPort;
import laconic.cluster.wire.Carried;
import laconic.cluster.wire.FramePhases;
import laconic.cluster.wire.Lane;
import laconic.coding.DecodeException;
import laconic.frame.FrameCodec;
import laconic.frame.Rope;
import laconic.frame.Segments;
import laconic.metrics.NodeMetrics;
import laconic.metrics.Traffic;
import laconic.node.Message;
import laconic.node.Report;

/**
 * The post of one node: by reference to nodes of the same JVM, in frames on {@link Lane}s to others.
 *
 * <p>It counts what crosses the network so that a run's sum counts every byte once: the hub counts what it sends and
 * receives, the others what they send to one another.
 */
public final class Post {

    private static final int QUEUE_MAX = 256;

    /** All nodes of a run may join twice at once, and once a second. */
    private static final int JOINS_MIN = 100;

    private final int self;
    private final int hub;
    private final FrameCodec codec;
    private final NodeMetrics metrics;
    private final StepTimer timer;
    private final ActorRef<Commands.Node>[] nodes;
    private final Lane[] lanes;
    private final Map<Integer, BulkPort.Route> routes = new HashMap<>();
    private final Assembly[] assemblies;
    private final FramePhases phases;
    private final Pace joins;
    private final Segments segments = new Segments(Runtime.getRuntime().maxMemory() / 2);
    /** Null where frames only go by way of Akka. */
    private BulkPort bulk;

    private long wireBytes;

    /**
     * @param self the node's number
     * @param hub the largest number
     * @param codec of the run's session; null where all nodes are in one JVM and no bytes are injected
     * @param metrics null where all nodes are in one JVM
     */
    public Post(int self, int hub, FrameCodec codec, NodeMetrics metrics) {
        this(self, hub, codec, metrics, null);
    }

    /** @param timer told when frames are encoded; null where nobody measures */
    public Post(int self, int hub, FrameCodec codec, NodeMetrics metrics, StepTimer timer) {
        this.self = self;
        this.hub = hub;
        this.codec = codec;
        joins = new Pace(JOINS_MIN + 2.0 * hub, JOINS_MIN + hub);
        this.metrics = metrics;
        this.timer = timer;
        @SuppressWarnings({"unchecked", "rawtypes"})
        ActorRef<Commands.Node>[] none = new ActorRef[hub + 1];
        nodes = none;
        lanes = new Lane[hub + 1];
        assemblies = new Assembly[hub + 1];
        phases = codec == null ? null : new FramePhases(hub + 1);
    }

    /** Bytes that a process before this one counted. */
    public Post after(long earlierBytes) {
        wireBytes += earlierBytes;
        return this;
    }

    /** Frames go and come over connections of their own where they can. */
    public Post bulk(BulkPort port) {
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
        lanes[number] = remote ? new Lane(self, false, QUEUE_MAX, wireTo(number)) : null;
        assemblies[number] = remote ? new Assembly() : null;
    }

    private Lane.Wire wireTo(int number) {
        return new Lane.Wire() {
            @Override
            public void send(Carried carried) {
                dispatch(number, carried);
            }

            @Override
            public Lane.Bulk sendWhole(Carried.Whole whole) {
                return bulk == null ? null : route(number).send(whole);
            }

            @Override
            public boolean connects() {
                return bulk != null;
            }

            @Override
            public boolean sendDirect(Carried.Frame frame) {
                return direct(number, frame);
            }

            @Override
            public void arrived(Rope frame) {
                count(number, frame.length() - frame.spared()); // That is known now.
            }

            @Override
            public void lost() {
                metrics.dropped(Traffic.Loss.TRANSPORT);
            }
        };
    }

    private BulkPort.Route route(int to) {
        return routes.computeIfAbsent(to, node -> bulk.to(nodes[node]));
    }

    /** Sends a small message past Akka; false where that is not possible. */
    private boolean direct(int to, Carried carried) {
        boolean sent = bulk != null && route(to).send(carried) != null;
        if (sent) {
            count(to, carried.size());
        }
        return sent;
    }

    private void dispatch(int to, Carried carried) {
        count(to, carried.size());
        nodes[to].tell(carried);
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
                nodes[to].tell(new Carried.Frame(frame));
            } else {
                carry(to, Rope.of(frame));
            }
        } else if (lanes[to] == null) {
            nodes[to].tell(new NodeActor.Deliver(self, message));
        } else {
            Traffic.Phase phase = phases.of(to, message);
            long bits = message.payloadBits();
            for (Rope frame : encoded(to, message)) {
                long share = Math.min(bits, 8L * frame.length());
                metrics.frame(direction(to), phase, frame.length(), share);
                bits -= share;
                carry(to, frame);
            }
        }
    }

    private List<Rope> encoded(int to, Message message) {
        if (timer == null) {
            return codec.frames(self, to, message, Lane.FRAME_BYTES_MAX);
        }
        timer.encodingBegins();
        List<Rope> frames = codec.frames(self, to, message, Lane.FRAME_BYTES_MAX);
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
            nodes[hub].tell(new NodeActor.Told(report));
        } else {
            Rope frame = codec.encode(self, report);
            metrics.frame(Traffic.Direction.UP, Traffic.Phase.CONTROL, frame.length(), 0);
            carry(hub, frame);
        }
    }

    private void carry(int to, Rope frame) {
        if (frame.length() > Lane.FRAME_BYTES_MAX) {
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
    public FrameCodec.Letter receive(Carried carried) throws DecodeException {
        if (metrics != null) {
            metrics.received(carried.size());
        }
        if (self == hub) {
            wireBytes += carried.size();
        }
        Rope frame = null;
        if (carried instanceof Carried.Frame whole) {
            frame = Rope.of(whole.bytes());
        } else if (carried instanceof Carried.Piece piece && piece.first() && piece.last()) {
            frame = Rope.of(piece.bytes()); // A small frame: it has a number only to get credit.
            if (connected(piece.from())) {
                assemblies[piece.from()].add(piece);
                giveCredit(piece.from());
            }
        } else if (carried instanceof Carried.Piece piece && connected(piece.from())) {
            frame = assemblies[piece.from()].add(piece);
            if (assemblies[piece.from()].overflows()) {
                metrics.dropped(Traffic.Loss.OVERSIZED);
            }
            if (assemblies[piece.from()].creditDue()) {
                giveCredit(piece.from());
            }
        } else if (carried instanceof Carried.Whole whole && connected(whole.from())) {
            frame = assemblies[whole.from()].add(whole);
            giveCredit(whole.from());
        } else if (carried instanceof Carried.Credit credit && connected(credit.from())) {
            take(credit);
        }
        FrameCodec.Letter letter = frame == null ? null : codec.decode(self, frame, segments);
        if (letter != null && letter.message() instanceof Message.Join && !joins.admits(System.nanoTime())) {
            metrics.reached(Traffic.Bound.JOINS);
            return null;
        }
        return letter;
    }

    private void take(Carried.Credit credit) {
        Lane lane = lanes[credit.from()];
        if (bulk != null && credit.port() != 0) {
            route(credit.from()).offered(BulkPort.Size.SMALL, credit.port(), credit.key());
            if (lane.hasLarge()) {
                route(credit.from()).offered(BulkPort.Size.LARGE, credit.port(), credit.key());
            }
        }
        lane.credit(credit.received(), System.nanoTime());
    }

    /** Credits need no order, so they take whichever way is open. */
    private void giveCredit(int to) {
        long received = assemblies[to].received();
        Carried.Credit credit = bulk == null
                ? new Carried.Credit(self, received)
                : new Carried.Credit(self, received, bulk.port(), bulk.key());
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
