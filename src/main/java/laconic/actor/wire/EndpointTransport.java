package laconic.actor.wire;

import akka.actor.AbstractActor;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Receive;
import akka.io.Tcp;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import laconic.actor.protocol.Addresses;
import laconic.network.frame.CompositeBuffer;
import laconic.network.routing.Endpoint;

/**
 * Carries an actor system's remote messages through an {@link Endpoint} instead of TCP, so that the system has no open port.
 *
 * <p>Akka 2.8.5 has no interface for a transport. So this class takes over from the actor that opens its TCP connections, and feeds the flow that
 * serves its accepted ones. Akka writes whole frames and expects that some are lost, so the endpoint needs no state for a connection.
 */
public final class EndpointTransport implements Extension, Endpoint.Receiver {

    private static final ExtensionId<EndpointTransport> ID = new ExtensionId<>() {
        @Override
        public EndpointTransport createExtension(ActorSystem<?> system) {
            return new EndpointTransport(system);
        }
    };

    /** A connection begins with these bytes and its stream number. */
    private static final ByteString MAGIC = ByteString.fromString("AKKA");

    private static final int QUEUE = 1024;

    /** An inbound stream is closed after this long without bytes, because an endpoint that has gone never closes it. */
    private static final Duration IDLE = Duration.ofMinutes(10);

    private record Stream(String from, byte number) {}

    private final ActorSystem<?> system;
    private final Map<Stream, BoundedSourceQueue<ByteString>> streams = new ConcurrentHashMap<>();
    private volatile Endpoint endpoint;

    private EndpointTransport(ActorSystem<?> system) {
        this.system = system;
    }

    /** Null unless the system is attached to an endpoint. */
    public static EndpointTransport of(ActorSystem<?> system) {
        return system.hasExtension(ID) ? system.extension(ID) : null;
    }

    /** Call it before the system sends its first message. */
    static void attach(ActorSystem<?> system, Endpoint endpoint) {
        EndpointTransport transport = system.registerExtension(ID);
        transport.endpoint = endpoint;
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        AkkaInternals.unbindPort(classic);
        akka.actor.ActorRef connector = classic.systemActorOf(
                Props.create(Connector.class, () -> new Connector(endpoint)), "endpoint-connector");
        // The manager is idle: the port is bound, and nothing is sent yet.
        AkkaInternals.replaceTcpManager(classic, connector);
        classic.registerOnTermination(endpoint.attach(Addresses.hostPort(system.address()), transport));
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** The function that sends frames to a node. Its second argument learns whether the frame has left. */
    BiConsumer<CompositeBuffer, Consumer<Boolean>> to(ActorRef<?> node) {
        String actor = ActorRefResolver.get(system).toSerializationFormat(node);
        return (frame, done) -> endpoint.sendFrame(Addresses.name(node), actor, frame, done);
    }

    @Override
    public void onFrame(String from, String actor, CompositeBuffer frame, Runnable taken) {
        ActorRef<TransportMessage> node = ActorRefResolver.get(system).resolveActorRef(actor);
        if (node.path().address().hasLocalScope()) {
            node.tell(new TransportMessage.Direct(frame, from, taken));
        } else {
            taken.run();
        }
    }

    /** Each endpoint has its own streams, so malformed bytes end only their sender's. */
    @Override
    public void onAkka(String from, byte[] bytes) {
        if (bytes.length > 1 && bytes[0] >= 1 && bytes[0] <= FrameCheck.STREAMS) {
            Stream stream = new Stream(from, bytes[0]);
            ByteString frames = ByteString.fromArrayUnsafe(bytes, 1, bytes.length - 1);
            BoundedSourceQueue<ByteString> queue = streams.computeIfAbsent(stream, this::open);
            QueueOfferResult result = queue == null ? null : queue.offer(frames);
            if (result != null && !result.isEnqueued() && result != QueueOfferResult.dropped()) {
                streams.remove(stream, queue);
            }
        }
    }

    /** Null while Akka restarts its inbound streams, or has ended. */
    private BoundedSourceQueue<ByteString> open(Stream stream) {
        try {
            var flow = AkkaInternals.inboundFlow(Adapter.toClassic(system));
            if (flow.isEmpty()) {
                return null;
            }
            var started = Source.<ByteString>queue(QUEUE)
                    .idleTimeout(IDLE)
                    .prepend(Source.single(MAGIC.concat(ByteString.fromArray(new byte[] {stream.number}))))
                    .via(flow.get())
                    .toMat(Sink.ignore(), Keep.both())
                    .run(system);
            started.second().whenCompleteAsync((done, e) -> streams.remove(stream, started.first()));
            return started.first();
        } catch (IllegalStateException e) {
            return null;
        }
    }

    /** Stands in for Akka's TCP manager. */
    private static final class Connector extends AbstractActor {

        private final Endpoint endpoint;

        Connector(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Tcp.Connect.class, connect -> {
                        InetSocketAddress to = connect.remoteAddress();
                        String member = to.getHostString() + ":" + to.getPort();
                        akka.actor.ActorRef connection = getContext()
                                .actorOf(Props.create(Outbound.class, () -> new Outbound(endpoint, member)));
                        getSender().tell(new Tcp.Connected(to, to), connection);
                    })
                    .build();
        }
    }

    /** Stands in for one of Akka's outbound connections. */
    private static final class Outbound extends AbstractActor {

        private final Endpoint endpoint;
        private final String member;
        /** Akka's stream number; 0 until the connection's header is written. */
        private byte stream;

        Outbound(Endpoint endpoint, String member) {
            this.endpoint = endpoint;
            this.member = member;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Tcp.Register.class, register -> getContext().watch(register.handler()))
                    .match(Tcp.Write.class, write -> {
                        send(write.data());
                        getSender().tell(write.ack(), getSelf());
                    })
                    .match(Tcp.CloseCommand.class, close -> {
                        getSender().tell(close.event(), getSelf());
                        getContext().stop(getSelf());
                    })
                    .match(akka.actor.Terminated.class, ended -> getContext().stop(getSelf()))
                    .matchAny(reading -> {})
                    .build();
        }

        private void send(ByteString written) {
            ByteString frames = written;
            if (stream == 0 && written.nonEmpty()) {
                stream = written.apply(MAGIC.length());
                frames = written.drop(MAGIC.length() + 1);
            }
            if (frames.nonEmpty()) {
                endpoint.sendAkka(
                        member,
                        ByteString.fromArray(new byte[] {stream}).concat(frames).toArray());
            }
        }
    }
}
