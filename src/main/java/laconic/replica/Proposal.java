package laconic.replica;

import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Randomness;

/**
 * A worker's uplink replica: holds each written increment as pending until the server reports whether that message counted. It is for
 * commit or message mode. Only the server retains the state before the newest increment.
 */
public final class Proposal extends WritingReplica {

    private Increment pending;
    private Payload pendingPayload;

    public Proposal(Stream stream, int worker, int n, Randomness randomness, Wire wire) {
        super(stream, worker, n, randomness, wire, false);
    }

    @Override
    Payload append(long round, Payload payload) {
        pending = new Increment(round, payload.bytes());
        pendingPayload = payload;
        return payload;
    }

    /** Ends a round's step. If the step has written nothing, an empty increment becomes pending. */
    public void endStep(long round) {
        if (pending == null) {
            append(round, Payload.nothing(stream().width(), draw(round)));
        }
    }

    /** The increment that waits for its acknowledgement; null where there is none. */
    public Increment pending() {
        return pending;
    }

    /** The decoded form of {@link #pending}. */
    public Payload pendingPayload() {
        return pendingPayload;
    }

    /** Also saves the pending increment. */
    @Override
    public void save(StateWriter out) {
        super.save(out);
        out.flag(pending != null);
        if (pending != null) {
            pending.save(out);
        }
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        super.load(in);
        pending = in.flag() ? Increment.load(in) : null;
        pendingPayload = pending == null ? null : decode(pending);
    }

    /** Applies the pending increment if the uplink counted, and else discards it. */
    public void settle(boolean counts) {
        if (counts && pending != null && stream().mode() == Stream.Mode.COMMIT) {
            fold(pending, pendingPayload);
        }
        pending = null;
        pendingPayload = null;
    }
}
