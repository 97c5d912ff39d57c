package laconic.simulator.job;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** The steps of a process, or of a part of it. They wait while the mailbox or its parent is blocked, and are dropped after either has closed. */
final class Mailbox {

    private final Clock clock;

    /** Null for a process. */
    private final Mailbox parent;

    private final Queue<Runnable> held = new ArrayDeque<>();
    private int blocks;
    private boolean isClosed;

    Mailbox(Clock clock) {
        this(clock, null);
    }

    private Mailbox(Clock clock, Mailbox parent) {
        this.clock = clock;
        this.parent = parent;
    }

    Mailbox child() {
        return new Mailbox(clock, this);
    }

    boolean isOpen() {
        return !isClosed && (parent == null || parent.isOpen());
    }

    boolean isRunning() {
        return isOpen() && blocker() == null;
    }

    private Mailbox blocker() {
        return blocks > 0 ? this : parent == null ? null : parent.blocker();
    }

    void after(long nanos, Runnable step) {
        clock.after(nanos, () -> run(step));
    }

    void every(long nanos, Runnable step) {
        after(nanos, () -> {
            step.run();
            every(nanos, step);
        });
    }

    CompletableFuture<Void> pause(long nanos) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        after(nanos, () -> result.complete(null));
        return result;
    }

    /** Runs the step at once, unless it must wait. */
    void run(Runnable step) {
        if (!isOpen()) {
            return;
        }
        Mailbox blocker = blocker();
        if (blocker == null) {
            step.run();
        } else {
            blocker.held.add(() -> run(step));
        }
    }

    void block() {
        blocks++;
    }

    void unblock() {
        blocks--;
        while (blocks == 0 && !held.isEmpty()) {
            held.remove().run();
        }
    }

    void close() {
        isClosed = true;
    }
}
