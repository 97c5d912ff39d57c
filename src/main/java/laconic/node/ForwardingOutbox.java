package laconic.node;

/** An outbox that delegates every call to the host's outbox. A node that wraps another overrides the calls that it intercepts. */
public abstract class ForwardingOutbox implements Outbox {

    /** The host's outbox for the current event. */
    protected abstract Outbox host();

    @Override
    public void send(int to, Message message) {
        host().send(to, message);
    }

    @Override
    public void persist(Durable part) {
        host().persist(part);
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        host().wakeAfter(nanos, timer);
    }

    @Override
    public void wakeWhenDone(NodeFuture future, Timer timer) {
        host().wakeWhenDone(future, timer);
    }

    @Override
    public Runnable alarm(Timer timer) {
        return host().alarm(timer);
    }

    @Override
    public void report(Report report) {
        host().report(report);
    }

    @Override
    public long nanos() {
        return host().nanos();
    }

    @Override
    public long faultNanos() {
        return host().faultNanos();
    }

    @Override
    public long wireBytes() {
        return host().wireBytes();
    }

    @Override
    public Effort takeEffort() {
        return host().takeEffort();
    }
}
