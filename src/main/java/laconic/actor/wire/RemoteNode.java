package laconic.actor.wire;

import akka.actor.typed.ActorRef;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import laconic.actor.protocol.Commands;
import laconic.network.frame.CompositeBuffer;
import laconic.report.metrics.Traffic;

/** One node's stand-in for a node in another JVM: it sends frames, reassembles pieces, and exchanges credits. */
public final class RemoteNode implements FrameSender.Transports {

    private static final int QUEUE_MAX = 256;
    private static final long OFFER_NANOS = 5_000_000_000L;

    private final int self;
    private final int number;
    private final ActorRef<Commands.Node> actor;
    private final DirectPort port;
    /** Sends frames through this member's endpoint; null unless the run has a token. */
    private final BiConsumer<CompositeBuffer, Consumer<Boolean>> endpoint;

    private final TrafficMeter meter;
    private final FrameSender sender;
    private final Reassembler reassembler = new Reassembler();
    /** Null until the remote node has offered its port. So no direct frame arrives before that node is ready. */
    private DirectConnection connection;

    private String name;
    private long offeredAt = System.nanoTime() - OFFER_NANOS;

    public RemoteNode(int self, int number, ActorRef<Commands.Node> actor, Transports transports, TrafficMeter meter) {
        this.self = self;
        this.number = number;
        this.actor = actor;
        port = transports.port();
        endpoint = transports.endpoint() == null ? null : transports.endpoint().to(actor);
        this.meter = meter;
        sender = new FrameSender(self, false, QUEUE_MAX, this);
    }

    public void send(CompositeBuffer frame) {
        if (frame.length() > FrameSender.FRAME_BYTES_MAX) {
            meter.dropped(Traffic.Loss.OVERSIZED);
        }
        if (!sender.send(frame, System.nanoTime())) {
            meter.dropped(Traffic.Loss.QUEUE);
        }
    }

    /** Returns the frame that the piece completes, or null. */
    public CompositeBuffer onPiece(TransportMessage.Piece piece) {
        CompositeBuffer frame = reassembler.add(piece);
        if (reassembler.overflows()) {
            meter.dropped(Traffic.Loss.OVERSIZED);
        }
        if (piece.last() || reassembler.creditDue()) {
            sendCredit();
        }
        return frame;
    }

    /** A small frame has come through Akka. Offers the direct port, at most every 5 s. */
    public void offerPort() {
        if (port != null && System.nanoTime() - offeredAt >= OFFER_NANOS) {
            sendCredit();
        }
    }

    private void sendCredit() {
        offeredAt = System.nanoTime();
        sendThroughAkka(
                port == null
                        ? new TransportMessage.Credit(self, reassembler.received())
                        : new TransportMessage.Credit(self, reassembler.received(), port.port(), port.key()));
    }

    public void onCredit(TransportMessage.Credit credit) {
        if (port != null && credit.port() != 0) {
            connection = port.connect(actor.path().address(), credit.port(), credit.key());
            name = name == null ? port.nameOf(actor) : name;
        }
        sender.credit(credit.received(), System.nanoTime());
    }

    @Override
    public void sendThroughAkka(TransportMessage message) {
        meter.count(number, message.size());
        meter.sent(Traffic.Transport.AKKA, message.size());
        actor.tell(message);
    }

    @Override
    public boolean isDirectOpen() {
        return endpoint != null || connection != null && connection.isOpen();
    }

    @Override
    public void sendDirectly(CompositeBuffer frame) {
        meter.count(number, frame.length());
        if (endpoint == null) {
            connection.send(name, frame, written -> onDone(frame, written));
        } else {
            endpoint.accept(frame, written -> onDone(frame, written));
        }
    }

    private void onDone(CompositeBuffer frame, boolean written) {
        if (written) {
            meter.count(number, -frame.spared());
            meter.sent(Traffic.Transport.DIRECT, frame.length() - frame.spared());
        } else {
            onLost();
        }
    }

    @Override
    public void onLost() {
        meter.dropped(Traffic.Loss.TRANSPORT);
    }
}
