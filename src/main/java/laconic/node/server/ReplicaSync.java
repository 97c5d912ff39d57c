package laconic.node.server;

import java.util.List;
import java.util.function.Consumer;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.math.ParallelPasses;
import laconic.method.ServerMethod;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.StepGradients;
import laconic.replica.CatchUp;
import laconic.replica.Proposal;
import laconic.replica.Replica;

/** Applies the server's offers to a worker's replicas, checks their versions and digests, and knows how far the replicas can be trusted. */
final class ReplicaSync {

    private final ServerMethod method;
    private final int worker;
    private final StepGradients gradients;

    private WorkerStreams streams;
    private ResidualFeed feed;

    /** Whether only the first replicas have the newest round, because the worker is fetching the model range by range. */
    private boolean partial;

    /** Whether the server has replaced a lost one, and may have started from other replicas than this worker's. */
    private boolean unverified;

    /** Whether the replicas stay when the worker joins, so that it needs no second model and fetches only what it has missed. */
    private boolean keepsReplicas;

    ReplicaSync(ServerMethod method, int worker, StepGradients gradients) {
        this.method = method;
        this.worker = worker;
        this.gradients = gradients;
    }

    /** Begins with new replicas. */
    void attach(WorkerStreams fresh) {
        partial = false;
        streams = fresh;
        feed = new ResidualFeed(method, streams, gradients);
    }

    void keepReplicas() {
        keepsReplicas = true;
    }

    boolean keepsReplicas() {
        return keepsReplicas;
    }

    boolean isPartial() {
        return partial;
    }

    boolean isUnverified() {
        return unverified;
    }

    void onStepEnd(boolean counted) {
        feed.sent(counted);
    }

    void onJoin() {
        if (!keepsReplicas) {
            feed.beforeReplacing();
        }
        unverified = keepsReplicas && streams.ends().stream().noneMatch(Replica::isSuspect);
    }

    /** A replacement server has started from these replicas. */
    void onNewServer(List<Replica> replicas) {
        if (replicas != streams.ends()) {
            feed.beforeReplacing();
            partial = false;
        }
        streams.adopt(replicas);
        setSuspect(false);
        unverified = true;
    }

    /** Brings every stream that has an offer to the server's version. Returns false if that fails; the worker must then join again. */
    boolean catchUp(Message.Downlink downlink, Outbox out) {
        List<Replica> offered = streams.ends().subList(0, downlink.offers().size());
        try {
            if (!beginAccepting(downlink, out)) {
                return false;
            }
        } finally {
            ParallelPasses.eachPart(
                    offered.size(),
                    postponedLength(offered),
                    s -> offered.get(s).state().finishChange());
        }
        long digest = 0;
        for (Replica end : offered) {
            digest = Message.Downlink.digest(digest, end.digest());
        }
        if (digest != downlink.digest()) {
            return reportMismatch(Report.Incident.Kind.DIGEST_MISMATCH, downlink, "one of " + method.streams(), out);
        }
        partial = downlink.offers().size() < streams.ends().size();
        unverified &= partial;
        return true;
    }

    private long postponedLength(List<Replica> offered) {
        return method.hasIndependentRanges()
                ? offered.stream().mapToLong(end -> end.state().length()).sum()
                : 0;
    }

    /** Announces the changes in their order, on this thread. Independent ranges leave their last change for later. */
    private boolean beginAccepting(Message.Downlink downlink, Outbox out) {
        for (int s = 0; s < downlink.offers().size(); s++) {
            Replica end = streams.ends().get(s);
            CatchUp offer = downlink.offers().get(s);
            try {
                Consumer<Payload> changing = payload -> feed.beforeChange(end, payload);
                boolean fits = method.hasIndependentRanges()
                        ? end.beginAccepting(offer, changing)
                        : end.accept(offer, changing);
                if (!fits || end.version() > offer.version()) {
                    if (end.version() > offer.version()) {
                        setSuspect(true);
                    }
                    return reportMismatch(
                            Report.Incident.Kind.GAP, downlink, end.stream() + " is at version " + end.version(), out);
                }
            } catch (DecodeException e) {
                return reportMismatch(Report.Incident.Kind.UNDECODABLE, downlink, e.getMessage(), out);
            }
        }
        return true;
    }

    private void setSuspect(boolean whether) {
        if (keepsReplicas) {
            streams.ends().forEach(each -> each.setSuspect(whether && !(each instanceof Proposal)));
        }
    }

    /** Reports why the replicas differ from the server's, unless a change of server explains it. Returns false. */
    private boolean reportMismatch(Report.Incident.Kind kind, Message.Downlink downlink, String detail, Outbox out) {
        if (kind != Report.Incident.Kind.GAP) {
            setSuspect(true);
        }
        if (!unverified) {
            out.report(new Report.Incident(kind, worker, downlink.round(), detail));
        }
        return false;
    }
}
