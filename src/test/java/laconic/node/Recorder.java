package laconic.node;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** An outbox that records a node's output, with a clock that the test advances. */
public final class Recorder implements Outbox {

    public record Sent(int to, Message message) {}

    public final ArrayDeque<Sent> sent = new ArrayDeque<>();
    public final List<Report> reports = new ArrayList<>();
    public final List<Durable> persisted = new ArrayList<>();
    public final List<Timer> timers = new ArrayList<>();
    public final List<Long> delays = new ArrayList<>();
    public final List<Timer> awaited = new ArrayList<>();
    public long now;

    /** The oldest message that the test has not read yet. */
    public <M extends Message> M next(Class<M> type) {
        return type.cast(sent.remove().message());
    }

    public Report.Incident lastIncident() {
        return incidents().get(incidents().size() - 1);
    }

    public List<Report.Incident> incidents() {
        return of(Report.Incident.class);
    }

    public List<Report.RoundClosed> closed() {
        return of(Report.RoundClosed.class);
    }

    public <R extends Report> List<R> of(Class<R> type) {
        return reports.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public void send(int to, Message message) {
        sent.add(new Sent(to, message));
    }

    @Override
    public void persist(Durable part) {
        persisted.add(part);
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        delays.add(nanos);
        timers.add(timer);
    }

    @Override
    public void wakeWhenDone(NodeFuture of, Timer timer) {
        awaited.add(timer);
    }

    @Override
    public void report(Report report) {
        reports.add(report);
    }

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public long wireBytes() {
        return -1;
    }
}
