package laconic.actor.wire;

import akka.NotUsed;
import akka.actor.AbstractActor;
import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorRefWithCell;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.cluster.Cluster;
import akka.cluster.UniqueAddress;
import akka.io.Tcp;
import akka.japi.pf.ReceiveBuilder;
import akka.remote.DefaultFailureDetectorRegistry;
import akka.remote.FailureDetector;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.QuarantinedEvent;
import akka.stream.scaladsl.Flow;
import akka.util.ByteString;
import java.lang.reflect.Field;
import java.util.Optional;
import laconic.network.ClusterException;
import scala.Option;
import scala.concurrent.Future;

/**
 * All use of the private parts of Akka 2.8.5, which has no interface for a transport, for a check of frames, for the pace of its gossip, or for a verdict on a member.
 * Another release of Akka needs a review of this class.
 */
public final class AkkaInternals {

    private static final String TRANSPORT = "akka.remote.artery.tcp.ArteryTcpTransport";

    /** What is reached by reflection. The compiler checks the other parts. */
    record Parts(Field serverBinding, Field inboundFlow, Object membersTick, Object servicesTick) {

        /** @throws ClusterException if a part is missing, or has another type */
        static Parts find(ClassLoader loader) throws ClusterException {
            try {
                Class<?> transport = Class.forName(TRANSPORT, false, loader);
                return new Parts(
                        field(transport, "serverBinding", Option.class),
                        field(transport, "inboundConnectionFlow", Future.class),
                        scalaObject("akka.cluster.InternalClusterAction$GossipTick$", loader),
                        scalaObject("akka.cluster.ddata.Replicator$Internal$GossipTick$", loader));
            } catch (ReflectiveOperationException e) {
                throw ClusterException.badInput(
                        "the Akka on the class path lacks " + e.getMessage()
                                + "; Laconic needs Akka 2.8.5, so remove any other release",
                        e);
            }
        }

        private static Field field(Class<?> owner, String name, Class<?> type) throws NoSuchFieldException {
            Field field = owner.getDeclaredField(name);
            if (field.getType() != type) {
                throw new NoSuchFieldException(name + " as " + type.getName());
            }
            field.setAccessible(true);
            return field;
        }

        private static Object scalaObject(String name, ClassLoader loader) throws ReflectiveOperationException {
            return Class.forName(name, true, loader).getField("MODULE$").get(null);
        }
    }

    private static volatile Parts parts;

    private AkkaInternals() {}

    /** Finds the parts. {@link ActorSystems} calls it before it creates a system, which all other methods need. */
    static void check() throws ClusterException {
        if (parts == null) {
            parts = Parts.find(AkkaInternals.class.getClassLoader());
        }
    }

    /** Closes the port that Akka's remoting has bound. */
    static void unbindPort(ActorSystem system) {
        Option<?> binding = (Option<?>) read(parts.serverBinding, system);
        ((akka.stream.scaladsl.Tcp.ServerBinding) binding.get()).unbind();
    }

    /** Akka holds its TCP manager in a final field. So the manager stays, and forwards all commands. It must be idle. */
    static void replaceTcpManager(ActorSystem system, ActorRef replacement) {
        ActorCell manager = (ActorCell) ((ActorRefWithCell) Tcp.get(system).manager()).underlying();
        AbstractActor.Receive forwarding = ReceiveBuilder.create()
                .matchAny(command -> replacement.forward(command, manager))
                .build();
        manager.become(forwarding);
    }

    /** The flow that serves each accepted connection. It is empty while Akka restarts its inbound streams, which makes a new flow. */
    @SuppressWarnings("unchecked")
    static Optional<Flow<ByteString, ByteString, NotUsed>> inboundFlow(ActorSystem system) {
        var flow = (Future<Flow<ByteString, ByteString, NotUsed>>) read(parts.inboundFlow, system);
        return flow.isCompleted() ? Optional.of(flow.value().get().get()) : Optional.empty();
    }

    static void setInboundFlow(ActorSystem system, Flow<ByteString, ByteString, NotUsed> flow) {
        try {
            parts.inboundFlow.set(transport(system), Future.successful(flow));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stops the actors of all TLS connections. */
    static void stopTlsActors(ActorSystem system) {
        system.actorSelection("/system/Materializers/*/TLS-*").tell(PoisonPill.getInstance(), ActorRef.noSender());
    }

    /** Makes the cluster and its receptionist gossip once, now. */
    public static void gossip(ActorSystem system, ActorRef sender) {
        Cluster.get(system).clusterCore().tell(parts.membersTick, sender);
        system.actorSelection("/system/clusterReceptionist/replicator").tell(parts.servicesTick, sender);
    }

    /** Null unless this member monitors that address. */
    static FailureDetector failureDetector(Cluster cluster, Address member) {
        var detector = ((DefaultFailureDetectorRegistry<Address>) cluster.failureDetector()).failureDetector(member);
        return detector.isDefined() ? detector.get() : null;
    }

    /** Takes a member for unreachable, for good. Akka removes a member that is down only once it is unreachable. */
    public static void quarantine(ActorSystem system, UniqueAddress member) {
        system.getEventStream()
                .publish(new QuarantinedEvent(new akka.remote.UniqueAddress(member.address(), member.longUid())));
    }

    private static Object read(Field ofTransport, ActorSystem system) {
        try {
            return ofTransport.get(transport(system));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object transport(ActorSystem system) {
        return ((RemoteActorRefProvider) ((ExtendedActorSystem) system).provider()).transport();
    }
}
