package laconic.job.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigValueFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.wire.AkkaSettings;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Host;
import laconic.job.StateMachine;

/**
 * The actor system of one {@code laconic join}. It has no network, and lasts as long as the command. The cluster's members have systems of
 * their own, because those end with a term, or with a removal from the cluster.
 */
public final class JobSystem implements AutoCloseable {
    private final CompletableFuture<ActorContext<Runnable>> guardian = new CompletableFuture<>();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final ActorSystem<Runnable> system;

    public JobSystem() {
        Behavior<Runnable> root = Behaviors.setup(context -> {
            guardian.complete(context);
            return Behaviors.receive(Runnable.class)
                    .onAnyMessage(task -> {
                        task.run();
                        return Behaviors.same();
                    })
                    .onSignal(ChildFailed.class, failed -> {
                        failure.completeExceptionally(Failure.of(failed.getCause()));
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, ended -> Behaviors.same())
                    .build();
        });
        system = ActorSystem.create(
                root, "job", AkkaSettings.embedded().withValue("akka.daemonic", ConfigValueFactory.fromAnyRef(true)));
        system.getWhenTerminated()
                .whenComplete((done, e) -> failure.completeExceptionally(
                        new Failure(Ending.unfinished("Akka has stopped the job's actors"))));
    }

    /** Starts a state machine at the top of the tree, and returns its mailbox. */
    public <E> Consumer<E> spawn(String name, Function<Host<E>, StateMachine<E>> make) {
        CompletableFuture<Consumer<E>> mailbox = new CompletableFuture<>();
        system.tell(() -> {
            ActorRef<JobActor.Command<E>> actor =
                    guardian.join().spawn(JobActor.create(make), name, JobActor.DISPATCHER);
            guardian.join().watch(actor);
            mailbox.complete(JobActor.mailboxOf(actor));
        });
        return await(mailbox);
    }

    /** @throws Failure if a state machine at the top fails first, or Akka itself, as for lack of memory */
    public <T> T await(CompletableFuture<T> result) {
        try {
            CompletableFuture.anyOf(result, failure).join();
            return result.join();
        } catch (CompletionException e) {
            throw Failure.of(e);
        }
    }

    /** A new group of calls. */
    public Calls calls() {
        return new Calls(system.dispatchers().lookup(DispatcherSelector.fromConfig("laconic.dispatchers.calls")));
    }

    @Override
    public void close() {
        system.terminate();
    }
}
