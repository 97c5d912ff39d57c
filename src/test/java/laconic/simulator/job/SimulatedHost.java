package laconic.simulator.job;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.job.Failure;
import laconic.job.Host;
import laconic.job.StateMachine;

/** Runs a state machine in virtual time. Its mailbox keeps its order, but takes a random moment, as an actor's does. */
final class SimulatedHost<E> implements Host<E> {

    private static final long DELAY_MAX = 2 * Clock.MILLI;

    private final World world;
    private final String name;
    private final Mailbox mailbox;
    private final Consumer<Throwable> onFailure;
    private StateMachine<E> machine;
    private long lastDelivery;

    SimulatedHost(
            World world,
            String name,
            Mailbox parent,
            Function<Host<E>, StateMachine<E>> factory,
            Consumer<Throwable> onFailure) {
        this.world = world;
        this.name = name;
        this.onFailure = onFailure;
        mailbox = parent.child();
        execute(() -> {
            machine = factory.apply(this);
            machine.start();
        });
    }

    @Override
    public long now() {
        return world.now();
    }

    @Override
    public void tell(E event) {
        execute(() -> machine.on(event));
    }

    @Override
    public void execute(Runnable step) {
        lastDelivery = Math.max(lastDelivery, now() + world.random.nextLong(DELAY_MAX));
        mailbox.after(lastDelivery - now(), () -> supervise(step));
    }

    @Override
    public Runnable after(Duration delay, Runnable step) {
        Mailbox timer = mailbox.child();
        timer.after(delay.toNanos(), () -> supervise(step));
        return timer::close;
    }

    /** Only a port's failure may end a state machine. */
    private void supervise(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException thrown) {
            Failure failure = Failure.of(thrown);
            if (failure != thrown && failure != thrown.getCause()) {
                world.story.violate(name + " has thrown", thrown);
            }
            stop();
            onFailure.accept(thrown);
        }
    }

    @Override
    public <C> Consumer<C> spawn(
            String child, Function<Host<C>, StateMachine<C>> factory, Consumer<Throwable> onChildFailure) {
        Consumer<Throwable> asStep = thrown -> execute(() -> onChildFailure.accept(thrown));
        return new SimulatedHost<>(world, name + "/" + child, mailbox, factory, asStep)::tell;
    }

    @Override
    public void stop() {
        mailbox.close();
    }
}
