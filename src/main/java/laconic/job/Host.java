package laconic.job;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** What runs a {@link StateMachine}: a typed actor, or the simulator. Only {@link #tell} and {@link #execute} may be called by other threads. */
public interface Host<E> {

    /** In nanoseconds. Only differences have a meaning. */
    long now();

    /** As {@link laconic.process.Work#progress}. */
    default long progress() {
        return 0;
    }

    /** As {@link laconic.process.Work#modelTime}. */
    default Duration modelTime() {
        return Duration.ZERO;
    }

    /** Puts an event into the state machine's mailbox. */
    void tell(E event);

    /** Puts a step into that mailbox. */
    void execute(Runnable step);

    /** Runs a step later. The result cancels the step. */
    Runnable after(Duration delay, Runnable step);

    /**
     * Starts a child. Any thread may give events to the result.
     *
     * @param onFailure runs as a step of this state machine, after the child has thrown and has ended
     */
    <C> Consumer<C> spawn(String name, Function<Host<C>, StateMachine<C>> child, Consumer<Throwable> onFailure);

    /** Ends the state machine and its children. Later events and steps are dropped. */
    void stop();
}
