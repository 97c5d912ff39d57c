package laconic.job.actor;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.job.Host;
import laconic.job.StateMachine;
import laconic.process.Work;

/** Hosts one {@link StateMachine}. An exception stops the actor with its children, and the parent's state machine decides what that ends. */
final class JobActor<E> extends AbstractBehavior<JobActor.Command<E>> implements Host<E> {

    sealed interface Command<E> {}

    private record Event<E>(E event) implements Command<E> {}

    /** A timer, or the result of a call. */
    private record Step<E>(Runnable step) implements Command<E> {}

    /** Each actor has a thread of its own, so a terminal that takes no output cannot hold up the election. */
    static final DispatcherSelector DISPATCHER = DispatcherSelector.fromConfig("laconic.dispatchers.job");

    /** Akka's scheduler refuses delays of many months. */
    private static final Duration DELAY_MAX = Duration.ofDays(100);

    private final ActorRef<Command<E>> self;
    private final Map<ActorRef<?>, Consumer<Throwable>> supervised = new HashMap<>();
    private final Function<Host<E>, StateMachine<E>> make;

    /** Null before the first message. */
    private StateMachine<E> machine;

    private boolean isStopped;

    private JobActor(ActorContext<Command<E>> context, Function<Host<E>, StateMachine<E>> make) {
        super(context);
        this.make = make;
        self = context.getSelf();
        execute(() -> {});
    }

    static <E> Behavior<Command<E>> create(Function<Host<E>, StateMachine<E>> make) {
        Behavior<Command<E>> host = Behaviors.setup(context -> new JobActor<>(context, make));
        return Behaviors.supervise(host).onFailure(SupervisorStrategy.stop().withLoggingEnabled(false));
    }

    static <E> Consumer<E> mailboxOf(ActorRef<Command<E>> actor) {
        return event -> actor.tell(new Event<>(event));
    }

    @Override
    public Receive<Command<E>> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(command -> run(
                        command instanceof Event<E> each ? () -> machine.on(each.event()) : ((Step<E>) command).step()))
                .onSignal(
                        ChildFailed.class,
                        failed -> run(() -> supervised.remove(failed.getRef()).accept(failed.getCause())))
                .onSignal(Terminated.class, ended -> run(() -> supervised.remove(ended.getRef())))
                .build();
    }

    /** The first message starts the state machine, because Akka reports an exception in an actor's setup as a plain stop. */
    private Behavior<Command<E>> run(Runnable step) {
        if (machine == null) {
            machine = make.apply(this);
            machine.start();
        }
        if (!isStopped) {
            step.run();
        }
        return isStopped ? Behaviors.stopped() : this;
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public long progress() {
        return Work.progress();
    }

    @Override
    public Duration modelTime() {
        return Work.modelTime();
    }

    @Override
    public void tell(E event) {
        self.tell(new Event<>(event));
    }

    @Override
    public void execute(Runnable step) {
        self.tell(new Step<>(step));
    }

    @Override
    public Runnable after(Duration delay, Runnable step) {
        AtomicBoolean isCancelled = new AtomicBoolean(); // The step may be in the mailbox already.
        Cancellable timer = getContext()
                .scheduleOnce(Collections.min(List.of(delay, DELAY_MAX)), self, new Step<>(() -> {
                    if (!isCancelled.get()) {
                        step.run();
                    }
                }));
        return () -> {
            isCancelled.set(true);
            timer.cancel();
        };
    }

    @Override
    public <C> Consumer<C> spawn(String name, Function<Host<C>, StateMachine<C>> child, Consumer<Throwable> onFailure) {
        ActorRef<Command<C>> actor = getContext().spawn(create(child), name, DISPATCHER);
        getContext().watch(actor);
        supervised.put(actor, onFailure);
        return mailboxOf(actor);
    }

    @Override
    public void stop() {
        isStopped = true;
    }
}
