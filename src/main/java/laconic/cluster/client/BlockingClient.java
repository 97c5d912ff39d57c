package laconic.cluster.client;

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
import laconic.cluster.protocol.Addresses;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Commands;
import laconic.cluster.protocol.ContactActor;
import laconic.cluster.protocol.Control;

/** A client that asks members of a cluster, and waits for their answers on the calling thread. */
final class BlockingClient implements AutoCloseable {

    /**
     * What a member has said.
     *
     * @param nanos when it came, by {@link System#nanoTime}
     */
    record Reply(Object answer, long nanos) {}

    /** An actor that was watched has ended, or its member is gone. */
    record Lost(ActorRef<?> actor) {}

    private record Watch(ActorRef<?> actor) {}

    /** What to say where nobody could host a run. */
    static final String NO_HOST = "the cluster has no member that hosts workers or peers";

    private static final Duration ASK_EVERY = Duration.ofSeconds(1);
    private static final Duration SILENCE = Duration.ofSeconds(30);
    /** After so long a waiting person is told what is missing. */
    private static final Duration SOON = Duration.ofSeconds(5);

    private final BlockingQueue<Reply> told = new LinkedBlockingQueue<>();
    /** Who is there is asked while other answers may be under way. */
    private final BlockingQueue<Reply> found = new LinkedBlockingQueue<>();

    private final CompletableFuture<ActorRef<Object>> self = new CompletableFuture<>();
    private final Consumer<String> notices;
    private List<ActorRef<Commands.Contact>> contacts;
    private ClientSystem system;

    /** Without an actor yet. */
    BlockingClient(Consumer<String> notices) {
        this.notices = notices;
    }

    /**
     * Enters a cluster.
     *
     * @param hostPort any member, as host:port
     * @param notices told sentences for a waiting person
     * @throws ClusterException if there is nobody in time
     */
    static BlockingClient open(String hostPort, ClusterSubmission.Client client, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        BlockingClient inquiry = new BlockingClient(notices);
        inquiry.system = ClientSystem.open(hostPort, client, notices, inquiry::actor, inquiry::fail);
        return inquiry;
    }

    /** @param members of which one at least should answer */
    Behavior<Object> actor(List<ActorRef<Commands.Contact>> members) {
        return Behaviors.setup(context -> {
            contacts = members;
            self.complete(context.getSelf());
            return Behaviors.receive(Object.class)
                    .onMessage(Watch.class, it -> {
                        context.watch(it.actor);
                        return Behaviors.same();
                    })
                    .onAnyMessage(message -> {
                        (message instanceof Control.Found ? found : told).add(new Reply(message, System.nanoTime()));
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, ended -> {
                        told.add(new Reply(new Lost(ended.getRef()), System.nanoTime()));
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private void fail(Throwable failure) {
        self.completeExceptionally(failure);
        found.add(new Reply(failure, 0));
        told.add(new Reply(failure, 0));
    }

    /** Where answers go. */
    <T> ActorRef<T> self() throws ClusterException, InterruptedException {
        return ClientSystem.await(self).narrow();
    }

    /** Whether the user has named this very member. */
    boolean isNamed(ActorRef<?> one) {
        return contacts.stream().anyMatch(contact -> Addresses.name(contact).equals(Addresses.name(one)));
    }

    /** From now on {@link #next} says when this actor is {@link Lost}. */
    void watch(ActorRef<?> actor) throws ClusterException, InterruptedException {
        self().tell(new Watch(actor));
    }

    /**
     * What comes next; null where nothing does in time.
     *
     * @throws ClusterException if this client was cut off
     */
    Reply next(Duration atMost) throws ClusterException, InterruptedException {
        return next(told, atMost);
    }

    private static Reply next(BlockingQueue<Reply> of, Duration atMost) throws ClusterException, InterruptedException {
        Reply next = of.poll(atMost.toNanos(), TimeUnit.NANOSECONDS);
        if (next != null && next.answer instanceof Throwable failure) {
            throw ClientSystem.asThrown(failure);
        }
        return next;
    }

    /**
     * Asks who is there until somebody is.
     *
     * @param whom who is meant of those that a member knows
     * @param atMost how long somebody may be missing
     * @param nobody what to say then
     * @throws ClusterException likewise; and if no member answers
     */
    <T> List<T> find(Function<Control.Found, List<T>> whom, Duration atMost, String nobody)
            throws ClusterException, InterruptedException {
        Control.Find question = new Control.Find(self());
        found.removeIf(each -> each.answer instanceof Control.Found); // of earlier questions
        boolean answered = false;
        boolean said = atMost.compareTo(SOON) <= 0;
        long began = System.nanoTime();
        long now = began;
        while (now - began < (answered ? atMost : SILENCE).toNanos()) {
            if (answered && !said && now - began >= SOON.toNanos()) {
                said = true;
                notices.accept(nobody + "; waiting up to " + atMost.toSeconds() + " s");
            }
            contacts.forEach(contact -> contact.tell(question));
            for (long again = now + ASK_EVERY.toNanos(); now < again; now = System.nanoTime()) {
                Reply there = next(found, Duration.ofNanos(again - now));
                if (there != null && !whom.apply((Control.Found) there.answer).isEmpty()) {
                    return whom.apply((Control.Found) there.answer);
                }
                answered |= there != null;
            }
        }
        throw new ClusterException(
                ClusterException.NOT_FINISHED, answered ? nobody : ContactActor.silent(contacts, SILENCE));
    }

    @Override
    public void close() {
        system.close();
    }
}
