package laconic.actor.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.host.LocalClient;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.ContactActor;
import laconic.actor.protocol.Control;
import laconic.network.ClusterException;
import laconic.network.Release;
import laconic.process.Timeouts;

/** A cluster client that sends requests to members, and blocks the calling thread until their replies arrive. */
final class BlockingClient implements AutoCloseable {

    /** A member's reply, and its arrival time by {@link System#nanoTime}. */
    record Reply(Object answer, long nanos) {}

    /** A watched actor has stopped, or its member is gone. */
    record Lost(ActorRef<?> actor) {}

    private record Watch(ActorRef<?> actor) {}

    static final String NO_HOST = "the cluster has no member that hosts workers or peers";

    private static final Duration RETRY_EVERY = Duration.ofSeconds(1);
    private static final Duration REPLY_TIMEOUT = Timeouts.current().reply();
    /** After this time the user is notified of what is missing. */
    private static final Duration NOTIFY_AFTER = Duration.ofSeconds(5);

    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    /** A separate queue, because members are looked up while other replies may be in flight. */
    private final BlockingQueue<Reply> found = new LinkedBlockingQueue<>();

    private final CompletableFuture<ActorRef<Object>> self = new CompletableFuture<>();
    private final Consumer<String> notices;
    private List<ActorRef<Commands.Contact>> contacts;
    private ClientSystem system;
    private LocalClient local = new LocalClient();

    /** Creates a client whose actor is not started yet. */
    BlockingClient(Consumer<String> notices) {
        this.notices = notices;
    }

    /**
     * Connects to a cluster.
     *
     * @param hostPort any member, as host:port
     * @param notices receives status messages for the waiting user
     * @throws ClusterException if no member is reachable in time
     */
    static BlockingClient open(String hostPort, ClusterSubmission.Client client, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        BlockingClient connection = new BlockingClient(notices);
        connection.local = client.local();
        connection.system = ClientSystem.open(hostPort, client, notices, connection::actor, connection::fail);
        return connection;
    }

    /** @param members contacts, of which at least one should reply */
    Behavior<Object> actor(List<ActorRef<Commands.Contact>> members) {
        return Behaviors.setup(context -> {
            contacts = members;
            local.register(context.getSelf(), context.getSystem());
            self.complete(context.getSelf());
            return Behaviors.receive(Object.class)
                    .onMessage(Watch.class, it -> {
                        context.watch(it.actor);
                        return Behaviors.same();
                    })
                    .onAnyMessage(message -> {
                        (message instanceof Control.Found ? found : replies).add(new Reply(message, System.nanoTime()));
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, ended -> {
                        replies.add(new Reply(new Lost(ended.getRef()), System.nanoTime()));
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private void fail(Throwable failure) {
        self.completeExceptionally(failure);
        found.add(new Reply(failure, 0));
        replies.add(new Reply(failure, 0));
    }

    LocalClient local() {
        return local;
    }

    /** The reply address for requests. */
    <T> ActorRef<T> self() throws ClusterException, InterruptedException {
        return ClientSystem.await(self).narrow();
    }

    /** Whether an actor is on the member that the user named. */
    boolean isNamed(ActorRef<?> one) {
        return contacts.stream().anyMatch(contact -> Addresses.name(contact).equals(Addresses.name(one)));
    }

    /** Makes {@link #next} return {@link Lost} when this actor stops. */
    void watch(ActorRef<?> actor) throws ClusterException, InterruptedException {
        self().tell(new Watch(actor));
    }

    /**
     * The next reply; null on time-out.
     *
     * @throws ClusterException if this client was disconnected
     */
    Reply next(Duration atMost) throws ClusterException, InterruptedException {
        return next(replies, atMost);
    }

    private static Reply next(BlockingQueue<Reply> of, Duration atMost) throws ClusterException, InterruptedException {
        Reply next = of.poll(atMost.toNanos(), TimeUnit.NANOSECONDS);
        if (next != null && next.answer instanceof Throwable failure) {
            throw ClientSystem.asThrown(failure);
        }
        return next;
    }

    /**
     * Polls the cluster for its members until a wanted one appears.
     *
     * @param select selects the wanted members from a reply
     * @param atMost how long to wait for one
     * @param missingMessage the error message if none appears
     * @throws ClusterException if none appears in time, if no member replies, or if the cluster has another release
     */
    <T> List<T> find(Function<Control.Found, List<T>> select, Duration atMost, String missingMessage)
            throws ClusterException, InterruptedException {
        Control.Find question = new Control.Find(self());
        found.removeIf(each -> each.answer instanceof Control.Found); // replies to earlier requests
        boolean answered = false;
        boolean notified = atMost.compareTo(NOTIFY_AFTER) <= 0;
        long began = System.nanoTime();
        long now = began;
        while (now - began < (answered ? atMost : REPLY_TIMEOUT).toNanos()) {
            if (answered && !notified && now - began >= NOTIFY_AFTER.toNanos()) {
                notified = true;
                notices.accept(missingMessage + "; waiting up to " + atMost.toSeconds() + " s");
            }
            contacts.forEach(contact -> contact.tell(question));
            for (long again = now + RETRY_EVERY.toNanos(); now < again; now = System.nanoTime()) {
                Reply reply = next(found, Duration.ofNanos(again - now));
                if (reply != null && ((Control.Found) reply.answer).release() != Release.NUMBER) {
                    throw new ClusterException(ClusterException.BAD_INPUT, "the cluster " + Release.OTHER, false);
                }
                if (reply != null && !select.apply((Control.Found) reply.answer).isEmpty()) {
                    return select.apply((Control.Found) reply.answer);
                }
                answered |= reply != null;
            }
        }
        throw ClusterException.notFinished(
                answered ? missingMessage : ContactActor.noAnswerMessage(contacts, REPLY_TIMEOUT));
    }

    @Override
    public void close() {
        system.close();
    }
}
