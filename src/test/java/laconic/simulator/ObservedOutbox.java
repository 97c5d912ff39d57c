package laconic.simulator;

import java.util.function.BiConsumer;
import laconic.node.Durable;
import laconic.node.Message;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;

/** An outbox that passes every sent message to an observer. */
record ObservedOutbox(Outbox out, BiConsumer<Integer, Message> observer) implements Outbox {

    @Override
    public void send(int to, Message message) {
        observer.accept(to, message);
        out.send(to, message);
    }

    @Override
    public void persist(Durable part) {
        out.persist(part);
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        out.wakeAfter(nanos, timer);
    }

    @Override
    public void wakeWhenDone(NodeFuture of, Timer timer) {
        out.wakeWhenDone(of, timer);
    }

    @Override
    public void report(Report report) {
        out.report(report);
    }

    @Override
    public long nanos() {
        return out.nanos();
    }

    @Override
    public long wireBytes() {
        return out.wireBytes();
    }
}
