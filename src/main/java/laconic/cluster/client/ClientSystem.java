package laconic.cluster.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Commands;
import laconic.cluster.protocol.ContactActor;
import laconic.cluster.tls.PortProbe;
import laconic.cluster.wire.ActorSystems;

/** This process as a client of a cluster: it has one actor, which speaks to members. */
public final class ClientSystem implements AutoCloseable {

    /** The name of its actor, to which members that are called by another name than their own send who they are. */
    public static final String ACTOR = "client";

    private static final int CLOSE_SECONDS = 10;
    private static final int LISTEN_SECONDS = 30;
    private static final int LISTEN_EVERY_MILLIS = 200;

    private final ActorSystem<Void> system;

    private ClientSystem(ActorSystem<Void> system) {
        this.system = system;
    }

    /**
     * Starts the actor.
     *
     * @param hostPort any member, as host:port
     * @param notices told sentences for a waiting person
     * @param actor made with that member's contact, under each name that it may go by
     * @param failed told what the actor threw, or that this client was cut off
     * @throws ClusterException if there is nobody in time
     */
    static ClientSystem open(
            String hostPort,
            ClusterSubmission.Client client,
            Consumer<String> notices,
            Function<List<ActorRef<Commands.Contact>>, Behavior<?>> actor,
            Consumer<Throwable> failed)
            throws ClusterException, InterruptedException {
        InetSocketAddress contact = contact("--cluster", hostPort);
        String here = localHost(contact);
        await(contact, hostPort, notices);
        String mistake = PortProbe.mistake(contact, client.tls());
        if (mistake != null) {
            throw new ClusterException(ClusterException.BAD_INPUT, mistake);
        }
        // A member answers to the one name that it goes by only, which may be the number of its host.
        List<String> addresses = Stream.of(
                        contact.getHostString(), contact.getAddress().getHostAddress())
                .distinct()
                .map(host -> host + ":" + contact.getPort())
                .toList();
        ActorSystem<Void> system = ActorSystems.create(guardian(addresses, actor, failed), client.settings(here));
        system.getWhenTerminated()
                .whenComplete((done, e) ->
                        failed.accept(new ClusterException(ClusterException.NOT_FINISHED, "this client was ended")));
        return new ClientSystem(system);
    }

    /** What is to come, or what went wrong instead. */
    static <T> T await(CompletableFuture<T> end) throws ClusterException, InterruptedException {
        try {
            return end.get();
        } catch (ExecutionException e) {
            throw asThrown(e.getCause());
        }
    }

    /** All of Akka has stopped when this returns; or it does not stop, and is left alone. */
    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated()
                .thenAccept(done -> {})
                .toCompletableFuture()
                .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Where a member is; unresolved if nobody knows its name. The option is the one that says it. */
    public static InetSocketAddress contact(String option, String hostPort) throws ClusterException {
        if (!hostPort.matches("[^:/@\\s]+:[0-9]{1,5}")) {
            throw new ClusterException(
                    ClusterException.BAD_INPUT, option + " " + hostPort + " is not of the form HOST:PORT");
        }
        int colon = hostPort.indexOf(':');
        int port = Integer.parseInt(hostPort.substring(colon + 1));
        if (port < 1 || port > 65535) {
            throw new ClusterException(
                    ClusterException.BAD_INPUT, option + " " + hostPort + ": a port is in 1 … 65535");
        }
        return new InetSocketAddress(hostPort.substring(0, colon), port);
    }

    /** A member that was started a moment ago does not listen yet. */
    private static void await(InetSocketAddress contact, String hostPort, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(LISTEN_SECONDS);
        boolean told = false;
        while (!PortProbe.listens(contact)) {
            if (System.nanoTime() > until) {
                throw new ClusterException(
                        ClusterException.NOT_FINISHED,
                        "cannot connect to " + hostPort
                                + ": no member runs there, or a firewall blocks the connection; any other member of the cluster "
                                + "works, too");
            }
            if (!told) {
                notices.accept("cannot connect to " + hostPort + " yet; retrying for up to " + LISTEN_SECONDS + " s");
            }
            told = true;
            Thread.sleep(LISTEN_EVERY_MILLIS);
        }
    }

    /** This machine's address on the way to the contact. Connecting a datagram socket sends nothing. */
    public static String localHost(InetSocketAddress contact) throws ClusterException {
        if (contact.isUnresolved()) {
            throw new ClusterException(ClusterException.BAD_INPUT, "there is no host " + contact.getHostString());
        }
        try (DatagramSocket probe = new DatagramSocket()) {
            probe.connect(contact);
            return probe.getLocalAddress().getHostAddress();
        } catch (IOException e) {
            throw new ClusterException(ClusterException.NOT_FINISHED, "no way to " + contact, e);
        }
    }

    /** An actor that throws fails what it is to complete. */
    private static Behavior<Void> guardian(
            List<String> addresses,
            Function<List<ActorRef<Commands.Contact>>, Behavior<?>> actor,
            Consumer<Throwable> fails) {
        return Behaviors.setup(context -> {
            Behavior<ThisActorSystemQuarantinedEvent> givenUp = Behaviors.receiveMessage(it -> {
                fails.accept(new ClusterException(
                        ClusterException.NOT_FINISHED,
                        "the cluster removed this client after too many missed heartbeats"));
                return Behaviors.stopped();
            });
            context.getSystem()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(
                            ThisActorSystemQuarantinedEvent.class, context.spawn(givenUp, "given-up")));
            List<ActorRef<Commands.Contact>> contacts = addresses.stream()
                    .map(address -> ContactActor.at(address, context.getSystem()))
                    .toList();
            context.watch(context.spawn(actor.apply(contacts), ACTOR));
            return Behaviors.receive(Void.class)
                    .onSignal(ChildFailed.class, failed -> {
                        fails.accept(failed.cause());
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, stopped -> Behaviors.same())
                    .build();
        });
    }

    /** What went wrong, as this process says it; what nobody expects is thrown as it is. */
    static ClusterException asThrown(Throwable e) throws ClusterException {
        if (e instanceof Error error) {
            throw error;
        }
        if (e instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        throw e instanceof ClusterException known
                ? known
                : new ClusterException(ClusterException.NOT_FINISHED, e.toString(), e);
    }
}
