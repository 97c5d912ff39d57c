package laconic.node.server;

import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;

/** The server's count of bits, taken from the payloads themselves. */
final class BitCounter {

    private final Wire wire;
    private long up;
    private long down;
    private long resync;
    private long resyncs;
    private double theory;

    /** @param wire type of values on the wire */
    BitCounter(Wire wire) {
        this.wire = wire;
    }

    void save(StateWriter out) {
        out.count(up).count(down).count(resync).count(resyncs).real(theory);
    }

    void load(StateReader in) throws DecodeException {
        up = in.count();
        down = in.count();
        resync = in.count();
        resyncs = in.count();
        theory = in.real();
    }

    long up() {
        return up;
    }

    long down() {
        return down;
    }

    long resync() {
        return resync;
    }

    /** How often something was sent again or a whole state was asked for. */
    long resyncs() {
        return resyncs;
    }

    double theory() {
        return theory;
    }

    /** An uplink that counts. */
    void up(List<Payload> payloads) {
        for (Payload payload : payloads) {
            up += payload.bits();
            theory += payload.theoryBits();
        }
    }

    /** A state for a worker that has none. */
    void resync(long bits) {
        if (bits > 0) {
            down += bits;
            resync += bits;
        }
    }

    void joined() {
        resyncs++;
    }

    /**
     * Increments or a state that bring a worker up to date. For several rounds that it was not in, the papers send it their
     * increments or, where that is less, the state in the wire's type.
     *
     * @param have the version that it is known to have
     * @param sent the version that it was sent before; by a server that died since, if less
     * @param late whether it is behind because it did not answer: what goes beyond the papers' way is repair then
     */
    void down(CatchUp catchUp, long have, long sent, boolean late, Outlet outlet) {
        down += catchUp.bits();
        int missed = (int) (catchUp.version() - Math.max(have, sent));
        boolean again = sent > have;
        resyncs += again && (missed == 0 || catchUp instanceof CatchUp.Replay) ? 1 : 0; // a newer state is no repeat
        if (missed == 0) {
            resync += catchUp.bits();
            return;
        }
        long bits = Long.MAX_VALUE;
        double papers = Double.POSITIVE_INFINITY;
        if (catchUp instanceof CatchUp.Replay replay) {
            bits = replay.bits(missed);
            papers = outlet.theoryBits(missed);
        }
        if (missed > 1 || catchUp instanceof CatchUp.Snapshot) {
            Payload shown = outlet.stream().keepsBefore() ? outlet.newest() : null;
            long state = (long) wire.bits() * outlet.now().length;
            bits = Math.min(bits, state + (shown == null ? 0 : shown.bits()));
            papers = Math.min(papers, state + (shown == null ? 0 : shown.theoryBits()));
        }
        resync += late || again ? catchUp.bits() - bits : 0;
        theory += papers;
    }
}
