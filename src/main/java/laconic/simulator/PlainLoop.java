package laconic.simulator;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;

/**
 * Runs all nodes of a run in a single-threaded loop over one message queue, without clock, timers or message loss. It waits for a gradient
 * when nothing else is left to do. It is the baseline for the speed of other hosts.
 */
public final class PlainLoop {

    private record Letter(int from, int to, Message message) {}

    private record Wait(int node, NodeFuture of, Timer timer) {}

    private final List<? extends Node> nodes;
    private final Consumer<Report> reports;
    private final ArrayDeque<Letter> letters = new ArrayDeque<>();
    private final ArrayDeque<Wait> waits = new ArrayDeque<>();

    /** @param nodes in order of their numbers, the hub last */
    public PlainLoop(List<? extends Node> nodes, Consumer<Report> reports) {
        this.nodes = nodes;
        this.reports = reports;
    }

    /** Runs until nothing is left to deliver. */
    public void run() {
        Outbox[] outboxes = new Outbox[nodes.size()];
        Arrays.setAll(outboxes, this::outbox);
        for (int i = 0; i < outboxes.length; i++) {
            nodes.get(i).onStart(outboxes[i]);
        }
        deliver(outboxes);
        for (Wait wait = waits.poll(); wait != null; wait = waits.poll()) {
            wait.of.await();
            nodes.get(wait.node).onTimer(wait.timer, outboxes[wait.node]);
            deliver(outboxes);
        }
    }

    private void deliver(Outbox[] outboxes) {
        for (Letter letter = letters.poll(); letter != null; letter = letters.poll()) {
            nodes.get(letter.to).onMessage(letter.from, letter.message, outboxes[letter.to]);
        }
    }

    private Outbox outbox(int self) {
        return new Outbox() {
            @Override
            public void send(int to, Message message) {
                letters.add(new Letter(self, to, message));
            }

            @Override
            public void wakeAfter(long nanos, Timer timer) {
                // Nothing is lost, so nobody needs to be woken.
            }

            @Override
            public void wakeWhenDone(NodeFuture of, Timer timer) {
                waits.add(new Wait(self, of, timer));
            }

            @Override
            public void report(Report report) {
                reports.accept(report);
            }

            @Override
            public long nanos() {
                return 0;
            }

            @Override
            public long wireBytes() {
                return -1;
            }
        };
    }
}
