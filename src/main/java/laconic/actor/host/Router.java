package laconic.actor.host;

import akka.actor.typed.ActorRef;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.wire.FrameSender;
import laconic.actor.wire.RemoteNode;
import laconic.actor.wire.TrafficMeter;
import laconic.actor.wire.TransportMessage;
import laconic.actor.wire.Transports;
import laconic.compress.coding.DecodeException;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.FrameCodec;
import laconic.network.frame.Segments;
import laconic.node.Message;
import laconic.node.Report;

/** Routes one node's messages: as objects to nodes in the same JVM, and as frames to {@link RemoteNode}s. */
public final class Router {

    private final int self;
    private final int hub;
    private final FrameCodec codec;
    final TrafficMeter meter;
    private final Transports transports;
    private final StepTimer timer;
    private final List<ActorRef<Commands.Node>> actors;
    private final RemoteNode[] remote;
    private final Segments segments = new Segments(Runtime.getRuntime().maxMemory() / 2);

    /**
     * @param hub the largest number of a node
     * @param codec null if all nodes are in one JVM and no faults are injected
     * @param timer measures encoding; null for no measurement
     */
    public Router(int self, int hub, FrameCodec codec, TrafficMeter meter, Transports transports, StepTimer timer) {
        this.self = self;
        this.hub = hub;
        this.codec = codec;
        this.meter = meter;
        this.transports = transports;
        this.timer = timer;
        actors = new ArrayList<>(Collections.nCopies(hub + 1, null));
        remote = new RemoteNode[hub + 1];
    }

    /** For a run in one JVM. */
    static Router local(int self, int hub, FrameCodec codec) {
        return new Router(self, hub, codec, new TrafficMeter(self, hub, null, 0), Transports.ONLY_AKKA, null);
    }

    /** From now on, node {@code number} is this actor. */
    void connect(int number, ActorRef<Commands.Node> actor) {
        if (!actor.equals(actors.set(number, actor))) {
            boolean isRemote = actor.path().address().hasGlobalScope();
            remote[number] = isRemote ? new RemoteNode(self, number, actor, transports, meter) : null;
        }
    }

    /** Drops a message for a node that no member hosts yet. */
    void send(int to, Message message) {
        if (remote[to] != null) {
            List<CompositeBuffer> frames = encode(to, message);
            meter.message(to, message, frames);
            frames.forEach(remote[to]::send);
        } else if (actors.get(to) != null) {
            actors.get(to).tell(new NodeActor.Deliver(self, message));
        }
    }

    private List<CompositeBuffer> encode(int to, Message message) {
        if (timer == null) {
            return codec.frames(self, to, message, FrameSender.FRAME_BYTES_MAX);
        }
        timer.beginEncoding();
        List<CompositeBuffer> frames = codec.frames(self, to, message, FrameSender.FRAME_BYTES_MAX);
        timer.endEncoding();
        return frames;
    }

    /** Sends a message as a frame, also within this JVM, after a function has changed the bytes. */
    void sendChanged(int to, Message message, UnaryOperator<byte[]> change) {
        byte[] frame = change.apply(codec.encode(self, message).toBytes());
        if (remote[to] != null) {
            remote[to].send(CompositeBuffer.of(frame));
        } else if (actors.get(to) != null) {
            actors.get(to).tell(new TransportMessage.Frame(frame));
        }
    }

    /** Sends a report to the hub. */
    void report(Report report) {
        if (remote[hub] == null) {
            actors.get(hub).tell(new NodeActor.Reported(report));
        } else {
            CompositeBuffer frame = codec.encode(self, report);
            meter.report(frame);
            remote[hub].send(frame);
        }
    }

    /**
     * Returns the message or report that these bytes complete, or null.
     *
     * @throws DecodeException if they complete a frame that is not of this run, or that its sender may not send
     */
    FrameCodec.Envelope receive(TransportMessage message) throws DecodeException {
        meter.received(message.size());
        CompositeBuffer frame = switch (message) {
            case TransportMessage.Direct direct -> {
                direct.taken().run();
                yield direct.frame();
            }
            case TransportMessage _ when transports.endpoint() != null -> null; // Akka does not prove the sender.
            case TransportMessage.Frame(byte[] bytes) -> CompositeBuffer.of(bytes);
            case TransportMessage.Piece piece -> isRemote(piece.from()) ? remote[piece.from()].onPiece(piece) : null;
            case TransportMessage.Credit credit -> {
                if (isRemote(credit.from())) {
                    remote[credit.from()].onCredit(credit);
                }
                yield null;
            }
        };
        FrameCodec.Envelope envelope = frame == null ? null : codec.decode(self, frame, segments);
        if (envelope != null && envelope.from() != hub && !maySend(envelope)) {
            throw new DecodeException("node " + envelope.from() + " has sent what only another node may send");
        }
        if (envelope != null && message instanceof TransportMessage.Frame && isRemote(envelope.from())) {
            remote[envelope.from()].offerPort();
        }
        return envelope == null
                        || !(message instanceof TransportMessage.Direct direct)
                        || isFrom(envelope.from(), direct.endpoint())
                ? envelope
                : null;
    }

    /** Whether a worker or peer may send this. It knows other workers only in runs with slices or gossip. */
    private boolean maySend(FrameCodec.Envelope envelope) {
        return self == hub
                ? SenderRules.toHub(envelope)
                : isRemote(envelope.from()) && SenderRules.toWorker(envelope.message());
    }

    /** Whether an endpoint hosts the node that a frame names as its sender. So no endpoint speaks for another, whatever keys it has. */
    private boolean isFrom(int node, String endpoint) {
        return endpoint == null
                || isRemote(node) && Addresses.hostName(actors.get(node)).equals(endpoint);
    }

    /** The host or endpoint of a node in another member; else empty. */
    String host(int node) {
        return isRemote(node) ? Addresses.hostName(actors.get(node)) : "";
    }

    private boolean isRemote(int node) {
        return node <= hub && remote[node] != null;
    }
}
