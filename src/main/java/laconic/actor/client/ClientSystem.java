package laconic.actor.client;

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
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.ContactActor;
import laconic.actor.wire.ActorSystems;
import laconic.network.ClusterException;
import laconic.network.tls.CertifiedHost;
import laconic.network.tls.PortProbe;
import laconic.process.Timeouts;

/** Starts and stops the Akka actor system of a cluster client. The system has one actor, which communicates with members. */
public final class ClientSystem implements AutoCloseable {

    /** The actor's name. A member that is addressed by an alias sends its real name to this actor. */
    public static final String ACTOR = "client";

    private static final int LISTEN_SECONDS = 30;
    private static final int LISTEN_EVERY_MILLIS = 200;
    /** A member logs each failed handshake. */
    private static final int HANDSHAKE_EVERY_MILLIS = 2000;

    private final ActorSystem<Void> system;

    private ClientSystem(ActorSystem<Void> system, Consumer<Throwable> failed) {
        this.system = system;
        system.getWhenTerminated()
                .whenComplete((done, e) -> failed.accept(ClusterException.notFinished("this client was ended")));
    }

    /**
     * Starts the system and its actor.
     *
     * @param hostPort any member, as host:port
     * @param notices receives status messages for the waiting user
     * @param actor creates the actor from that member's contacts, one for each name that the member may have
     * @param failed receives the actor's exception, or the reason why this client was disconnected
     * @throws ClusterException if the member is not reachable in time
     */
    static ClientSystem open(
            String hostPort,
            ClusterSubmission.Client client,
            Consumer<String> notices,
            Function<List<ActorRef<Commands.Contact>>, Behavior<?>> actor,
            Consumer<Throwable> failed)
            throws ClusterException, InterruptedException {
        if (client.endpoint() != null) {
            return new ClientSystem(
                    ActorSystems.create(
                            guardian(List.of(hostPort), actor, failed), client.settingsInEndpoint(), client.endpoint()),
                    failed);
        }
        InetSocketAddress contact = contact("--cluster", hostPort);
        String here = localHost(contact);
        await(contact, client.tls(), notices);
        // A member replies only under its canonical name, which may be its IP address if certificates have those.
        boolean hasOnlyNames = !CertifiedHost.of(here, client.tls()).equals(here);
        List<String> addresses = Stream.of(
                        contact.getHostString(), contact.getAddress().getHostAddress())
                .limit(hasOnlyNames ? 1 : 2)
                .distinct()
                .map(host -> host + ":" + contact.getPort())
                .toList();
        return new ClientSystem(
                ActorSystems.create(guardian(addresses, actor, failed), client.settings(here), null), failed);
    }

    /** Waits for a future, and unwraps its failure. */
    static <T> T await(CompletableFuture<T> end) throws ClusterException, InterruptedException {
        try {
            return end.get();
        } catch (ExecutionException e) {
            throw asThrown(e.getCause());
        }
    }

    /** Stops Akka, and waits at most {@link Timeouts#shutdown} for that. */
    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated()
                .thenAccept(done -> {})
                .toCompletableFuture()
                .completeOnTimeout(null, Timeouts.current().shutdown().toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Parses host:port; the result is unresolved for an unknown host. {@code option} names the command-line option in errors. */
    public static InetSocketAddress contact(String option, String hostPort) throws ClusterException {
        if (!hostPort.matches("[^:/@\\s]+:[0-9]{1,5}")) {
            throw ClusterException.badInput(option + " " + hostPort + " is not of the form HOST:PORT");
        }
        int colon = hostPort.indexOf(':');
        int port = Integer.parseInt(hostPort.substring(colon + 1));
        if (port < 1 || port > 65535) {
            throw ClusterException.badInput(option + " " + hostPort + ": a port is in 1 … 65535");
        }
        return new InetSocketAddress(hostPort.substring(0, colon), port);
    }

    /** Waits until the member listens and completes a handshake, since it may have just started. */
    static void await(InetSocketAddress contact, Path tls, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        String silence = "cannot connect to " + contact.getHostString() + ":" + contact.getPort();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(LISTEN_SECONDS);
        String said = "";
        while (true) {
            boolean listens = PortProbe.isListening(contact);
            String obstacle = listens ? PortProbe.misconfiguration(contact, tls) : silence + " yet";
            if (obstacle == null) {
                return;
            }
            boolean isLate = System.nanoTime() > until;
            if (listens && (isLate || !PortProbe.mayPass(obstacle))) {
                throw ClusterException.badInput(obstacle);
            }
            if (isLate) {
                throw ClusterException.notFinished(silence
                        + ": no member runs there, or a firewall blocks the connection; any other member of the cluster "
                        + "works, too");
            }
            if (!obstacle.equals(said)) {
                notices.accept(obstacle + "; retrying for up to " + LISTEN_SECONDS + " s");
            }
            said = obstacle;
            Thread.sleep(listens ? HANDSHAKE_EVERY_MILLIS : LISTEN_EVERY_MILLIS);
        }
    }

    /** This machine's address on the route to the contact. Connecting a datagram socket sends nothing. */
    public static String localHost(InetSocketAddress contact) throws ClusterException {
        if (contact.isUnresolved()) {
            throw ClusterException.badInput("there is no host " + contact.getHostString());
        }
        try (DatagramSocket probe = new DatagramSocket()) {
            probe.connect(contact);
            return probe.getLocalAddress().getHostAddress();
        } catch (IOException e) {
            throw new ClusterException(ClusterException.NOT_FINISHED, "no way to " + contact, e);
        }
    }

    /** Spawns the actor, and passes its exception or a quarantine to {@code fails}. */
    private static Behavior<Void> guardian(
            List<String> addresses,
            Function<List<ActorRef<Commands.Contact>>, Behavior<?>> actor,
            Consumer<Throwable> fails) {
        return Behaviors.setup(context -> {
            Behavior<ThisActorSystemQuarantinedEvent> quarantined = Behaviors.receiveMessage(it -> {
                fails.accept(ClusterException.notFinished(
                        "the cluster removed this client after too many missed heartbeats"));
                return Behaviors.stopped();
            });
            context.getSystem()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(
                            ThisActorSystemQuarantinedEvent.class, context.spawn(quarantined, "given-up")));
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

    /** Always throws: unchecked exceptions unchanged, and all others as a {@link ClusterException}. */
    static ClusterException asThrown(Throwable e) throws ClusterException {
        switch (e) {
            case Error error -> throw error;
            case RuntimeException unchecked -> throw unchecked;
            case ClusterException known -> throw known;
            default -> throw new ClusterException(ClusterException.NOT_FINISHED, e.toString(), e);
        }
    }
}
