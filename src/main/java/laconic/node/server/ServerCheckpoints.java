package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.Responders;
import laconic.node.evaluation.Hub;

/** Writes and reads a server's checkpoints and log entries. The order of the fields is a stored format. */
final class ServerCheckpoints {

    private final ServerState state;
    private final Round round;
    private final RoundStatistics statistics;
    private final Uplinks uplinks;
    private final Hub hub;

    /** Whether the model is so large that a checkpoint borrows its vectors. */
    private final boolean ranged;

    ServerCheckpoints(ServerState state, Hub hub, boolean ranged) {
        this.state = state;
        this.hub = hub;
        this.ranged = ranged;
        round = state.round;
        statistics = state.statistics;
        uplinks = state.uplinks;
    }

    SavedState stateAfter(long last) {
        StateWriter out = new StateWriter().borrowing(ranged).number(last);
        statistics.save(out);
        hub.save(out);
        uplinks.save(out);
        state.ends.save(out);
        if (state.wasOpened || last < round.number()) {
            out.flag(true);
        }
        return out.saved();
    }

    /** The log entry of the round just closed: its uplinks, or their effect on the server's state if that is smaller. */
    SavedState entry() {
        StateWriter out =
                new StateWriter().borrowing(ranged).number(round.number()).real(statistics.medianNanos());
        boolean result = state.ends.resultBytes() < uplinks.bytes(statistics.answered());
        out.workers(uplinks.attendance.lost()).flag(result);
        uplinks.saveRound(statistics.answered(), !result, out);
        if (result) {
            state.ends.saveResult(out);
        }
        return out.saved();
    }

    /** Loads a checkpoint, and replays the log entries after it. */
    void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        long last;
        if (in.isBefore(3)) {
            last = loadLegacy(in);
        } else {
            last = in.number();
            statistics.load(in);
        }
        hub.load(in, last + 1);
        uplinks.load(in);
        state.ends.load(in);
        state.wasOpened = in.hasMore() && in.flag();
        in.end();
        BitSet since = new BitSet();
        since.set(0, state.policy.isAsynchronous() ? state.plan.n() : 0);
        round.restore(last, since);
        for (SavedState entry : entries) {
            replay(new StateReader(entry));
        }
    }

    /**
     * Reads the rounds from a checkpoint of a format before 3, and returns the last round's number. That format does not store when each
     * worker last counted, so all workers count as present until then.
     */
    private long loadLegacy(StateReader in) throws DecodeException {
        long last = in.number() - (state.policy.isAsynchronous() ? 1 : 0);
        statistics.loadLegacy(in, last, state.policy.isAsynchronous());
        uplinks.attendance.onRoundClosed(
                last, IntStream.range(0, state.plan.n()).toArray(), new int[0]);
        return last;
    }

    /** Replays one round from its log entry, with the uplinks that counted then. */
    private void replay(StateReader entry) throws DecodeException {
        long expected = entry.number();
        boolean first = entry.isBefore(3);
        double median = first && state.policy.isAsynchronous() ? 0 : entry.real();
        int[] declined = first && state.policy.isAsynchronous() ? entry.workers(state.plan.n()) : new int[0];
        int[] lost = first ? new int[0] : entry.workers(state.plan.n());
        boolean result = !entry.isBefore(4) && entry.flag();
        state.begin();
        if (round.number() != expected) {
            throw new DecodeException(
                    "a log entry of round " + expected + " where round " + round.number() + " is due");
        }
        for (int i : uplinks.loadAnswers(entry, !result)) {
            round.answer(i, uplinks.counts(i));
        }
        Arrays.stream(declined).filter(i -> !uplinks.counts(i)).forEach(i -> round.answer(i, false));
        Responders weighted = state.count(lost);
        if (!result) {
            state.apply(weighted);
        }
        statistics.medianNanos(median);
        uplinks.loadChanges(entry);
        if (result) {
            state.ends.loadResult(entry);
        }
        entry.end();
    }
}
