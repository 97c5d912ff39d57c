package laconic.job;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/** Hosts one state machine on the test's thread, with a clock that only the test moves. A step's exception reaches the test. */
final class ManualHost<E> implements Host<E> {

    private record Timer(long due, long number, Runnable step) {}

    private final Queue<Runnable> mailbox = new ArrayDeque<>();
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::due).thenComparingLong(Timer::number));
    private StateMachine<E> machine;
    private long now;
    private long timersMade;

    long progress;
    Duration modelTime = Duration.ZERO;

    void start(StateMachine<E> hosted) {
        machine = hosted;
        execute(hosted::start);
        settle();
    }

    /** Runs all steps that are due now. */
    void settle() {
        pass(Duration.ZERO);
    }

    void pass(Duration time) {
        long end = now + time.toNanos();
        while (!mailbox.isEmpty() || !timers.isEmpty() && timers.peek().due <= end) {
            if (mailbox.isEmpty()) {
                now = timers.peek().due;
                execute(timers.remove().step);
            }
            mailbox.remove().run();
        }
        now = end;
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long progress() {
        return progress;
    }

    @Override
    public Duration modelTime() {
        return modelTime;
    }

    @Override
    public void tell(E event) {
        execute(() -> machine.on(event));
    }

    @Override
    public void execute(Runnable step) {
        mailbox.add(step);
    }

    @Override
    public Runnable after(Duration delay, Runnable step) {
        Timer timer = new Timer(now + delay.toNanos(), timersMade++, step);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public <C> Consumer<C> spawn(String name, Function<Host<C>, StateMachine<C>> child, Consumer<Throwable> onFailure) {
        throw new UnsupportedOperationException("this host has only one state machine");
    }

    @Override
    public void stop() {
        mailbox.clear();
        timers.clear();
    }
}
