package laconic.node.server;

import java.util.BitSet;
import java.util.stream.IntStream;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.SliceMessage;

/** Decides which workers get the open round's downlink, and when again. A worker that lacks much fetches the model range by range instead. */
final class Downlinks {

    private final ServerState state;
    private final Round round;
    private final Uplinks uplinks;

    Downlinks(ServerState state) {
        this.state = state;
        round = state.round;
        uplinks = state.uplinks;
    }

    void ask(int worker, Outbox out) {
        if (mustFetch(worker)) {
            uplinks.callToFetch(worker, round.number(), out);
        } else {
            uplinks.ask(worker, state.policy.number(round.number(), state.statistics.number(worker)), out);
        }
    }

    /** One downlink with a whole slice would need several copies of that slice. */
    private boolean mustFetch(int worker) {
        return state.policy.fetchesInPlace()
                && round.waiting().get(worker)
                && uplinks.link(worker).lacksMuch(round.number());
    }

    /** A worker in the rounds gets the last of what it lacks by a downlink. */
    void onRangesRequest(int worker, SliceMessage.RangesRequest request, Outbox out) {
        boolean takesPart = round.reachable().get(worker);
        if (takesPart && !mustFetch(worker)) {
            return;
        }
        uplinks.link(worker).onRangesRequest(request);
        if (takesPart && !mustFetch(worker)) {
            ask(worker, out);
        } else {
            uplinks.sendRanges(worker, round.next(), request, out);
        }
    }

    /**
     * Sends downlinks to workers whose answers are missing. A worker that still computes an earlier round is left out, so that a slow
     * worker does not work through a queue of closed rounds. It gets its downlink when it answers, or after a time-out.
     *
     * @param again whether to include such workers
     */
    void askAll(IntStream workers, boolean again, Outbox out) {
        workers.filter(round.reachable()::get)
                .filter(i -> again || !uplinks.link(i).replyOutstanding(out.nanos()))
                .forEach(i -> ask(i, out));
    }

    /** Resends the downlink to workers whose time-out has expired. Their downlink or uplink may be lost. */
    void retryOverdue(Outbox out) {
        BitSet late = round.waiting().stream()
                .filter(i -> !uplinks.link(i).replyOutstanding(out.nanos()))
                .collect(BitSet::new, BitSet::set, BitSet::or);
        // While reachable workers compute in time, the round does not wait for the unreachable ones.
        if (late.intersects(round.reachable())
                || !late.isEmpty() && state.awaited().findAny().isEmpty()) {
            String detail = round.counted() + " of " + round.open().cardinality() + " uplinks";
            if (state.awaited().noneMatch(this::mustFetch)) {
                out.report(new Report.Incident(
                        Report.Incident.Kind.ASKED_AGAIN, state.plan.hub(), round.number(), detail));
            }
            askAll(late.stream(), true, out);
        }
    }
}
