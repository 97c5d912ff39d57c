package laconic.simulator.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.experiment.trial.Trial;
import laconic.method.ServerMethod;
import laconic.node.Message;
import laconic.node.Report;

/** Computes the model that a simulated run must have, by feeding each reported round to the reference, {@link PlainServer}. */
final class ServerShadow {

    /** A round that closed: who joined before it did, who was lost with it, and the steps that count in it. */
    private record Closed(
            long round, List<Integer> joined, List<Integer> lost, int[] responders, List<PlainServer.Step> steps) {}

    private final Trial trial;
    private final boolean barrier;
    private final List<Closed> done = new ArrayList<>();
    private PlainServer replay;
    private long stalenessMax;
    private final Message.Uplink[] newest;
    private final long[] askedAt;
    private final List<Integer> joined = new ArrayList<>();
    private final List<Integer> lost = new ArrayList<>();

    /** @param trial of a method with a server */
    ServerShadow(Trial trial) {
        this.trial = trial;
        barrier = trial.sampling() != null;
        newest = new Message.Uplink[trial.n()];
        askedAt = new long[trial.n()];
        begin();
    }

    private void begin() {
        stalenessMax = 0;
        Arrays.fill(askedAt, ((ServerMethod) trial.method()).firstRound());
        replay = new PlainServer((ServerMethod) trial.method(), trial.plan(), trial.sampling(), trial::data);
    }

    /**
     * Rolls back to the last round that a restarted server knows. Later rounds and joins are undone.
     *
     * @return the number of undone joins
     */
    long backTo(long round) throws DecodeException {
        long forgotten = joined.size();
        joined.clear();
        lost.clear();
        for (int k = done.size() - 1; k >= 0 && done.get(k).round > round; k--) {
            forgotten += done.remove(k).joined.size();
        }
        begin();
        for (Closed each : done) {
            follow(each);
        }
        return forgotten;
    }

    /**
     * Records an uplink before it reaches the server. Without a barrier, the uplink identifies the state on which the worker took its step.
     */
    void delivered(int worker, Message.Uplink uplink) {
        Message.Uplink last = newest[worker];
        boolean isNewer = last == null
                || uplink.incarnation() > last.incarnation()
                || uplink.incarnation() == last.incarnation() && uplink.round() > last.round();
        if (isNewer) {
            newest[worker] = uplink;
        }
    }

    /** Takes note of processes without memory that join, and of workers that are lost. */
    void happened(Report.Incident incident) {
        if (incident.kind() == Report.Incident.Kind.JOINED) {
            joined.add(incident.node());
        } else if (incident.kind() == Report.Incident.Kind.WORKER_LOST) {
            lost.add(incident.node());
        }
    }

    void closed(Report.RoundClosed closed) throws DecodeException {
        List<PlainServer.Step> steps = barrier
                ? PlainServer.steps(closed.round(), closed.responders())
                : Arrays.stream(closed.responders())
                        .mapToObj(i -> new PlainServer.Step(i, newest[i].round(), newest[i].versions()))
                        .toList();
        done.add(new Closed(closed.round(), List.copyOf(joined), List.copyOf(lost), closed.responders(), steps));
        joined.clear();
        lost.clear();
        follow(done.getLast());
    }

    private void follow(Closed closed) throws DecodeException {
        replay.open(closed.round, closed.joined, closed.lost);
        replay.close(closed.round, closed.responders, closed.steps);
        for (int i : closed.responders) {
            stalenessMax = Math.max(stalenessMax, closed.round - askedAt[i]);
            askedAt[i] = closed.round + 1;
        }
    }

    /** The most updates for which a worker was at work on an uplink that counted; without a barrier only. */
    long stalenessMax() {
        return barrier ? 0 : stalenessMax;
    }

    /** The model after the last round that closed, shape (d). */
    double[] model() {
        return replay.model();
    }
}
