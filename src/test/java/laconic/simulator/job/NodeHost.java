package laconic.simulator.job;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;

/** Runs one real node in virtual time. While a write of the node is under way, the node gets no event, and its messages wait. */
abstract class NodeHost implements Outbox {

    final Mailbox mailbox;

    private final Clock clock;
    private final Node node;
    private final long began;
    private final Queue<Runnable> effects = new ArrayDeque<>();
    private boolean isWaiting;

    /** @param nanos the run's clock */
    NodeHost(Clock clock, Mailbox parent, Node node, long nanos) {
        this.clock = clock;
        this.node = node;
        mailbox = parent.child();
        began = clock.now() - nanos;
    }

    abstract void transmit(int to, Message message);

    abstract void onReport(Report report);

    void beforeEvent() {}

    final void on(Consumer<Node> event) {
        mailbox.run(() -> {
            beforeEvent();
            event.accept(node);
        });
    }

    final void deliver(int from, Message message) {
        on(own -> own.onMessage(from, message, this));
    }

    /** The node ends if the write fails. */
    final void await(Supplier<CompletableFuture<?>> write) {
        inOrder(() -> {
            isWaiting = true;
            mailbox.block();
            write.get()
                    .whenComplete(
                            (written, failure) -> clock.after(0, failure == null ? this::resume : mailbox::close));
        });
    }

    private void resume() {
        isWaiting = false;
        while (!isWaiting && !effects.isEmpty() && mailbox.isOpen()) {
            effects.remove().run();
        }
        mailbox.unblock();
    }

    private void inOrder(Runnable effect) {
        if (isWaiting) {
            effects.add(effect);
        } else {
            effect.run();
        }
    }

    @Override
    public final void send(int to, Message message) {
        inOrder(() -> transmit(to, message));
    }

    @Override
    public final void report(Report report) {
        inOrder(() -> onReport(report));
    }

    @Override
    public final void wakeAfter(long nanos, Timer timer) {
        mailbox.after(nanos, () -> on(own -> own.onTimer(timer, this)));
    }

    @Override
    public final void wakeWhenDone(NodeFuture future, Timer timer) {
        future.whenDone(alarm(timer));
    }

    @Override
    public final Runnable alarm(Timer timer) {
        return () -> wakeAfter(0, timer);
    }

    @Override
    public final long nanos() {
        return clock.now() - began;
    }

    @Override
    public final long wireBytes() {
        return -1;
    }
}
