package laconic.node.server;

import java.util.List;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.Column;
import laconic.node.Row;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;

/** Counts the server's uplink, downlink and repair bits from the actual payloads, and the bits that the papers would count. */
final class BitCounter {

    private final Wire wire;
    private long up;
    private long down;
    private long resync;
    /** The number of resends and joins. */
    private long resyncs;

    private double theory;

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

    /** A row with these counts, and with the uplink bits that workers have reported as {@code lost} or {@code repeated}. */
    Row row(long lost, long repeated) {
        return new Row()
                .set(Column.UP_BITS, up + lost + repeated)
                .set(Column.DOWN_BITS, down)
                .set(Column.RESYNC_BITS, resync + repeated)
                .set(Column.THEORY_BITS, theory)
                .set(Column.RESYNCS, resyncs);
    }

    /** Counts an accepted uplink. */
    void up(List<Payload> payloads) {
        for (Payload payload : payloads) {
            up += payload.bits();
            theory += payload.theoryBits();
        }
    }

    /** Counts a whole state sent to a worker that has none. */
    void resync(long bits) {
        if (bits > 0) {
            down += bits;
            resync += bits;
        }
    }

    void countJoin() {
        resyncs++;
    }

    /**
     * Counts the increments or state that bring a worker up to date. For a worker that missed several rounds, the papers count their
     * increments or the state in the wire's type, whichever is smaller.
     *
     * @param have the version that the worker has acknowledged
     * @param sent the version last sent to the worker; less than {@code have} only if a server has died since
     * @param late whether the worker is behind because it did not answer: then bits beyond the papers' count are repair
     */
    void down(CatchUp catchUp, long have, long sent, boolean late, Outlet outlet) {
        down += catchUp.bits();
        int missed = (int) (catchUp.version() - Math.max(have, sent));
        boolean again = sent > have;
        resyncs += again && (missed == 0 || catchUp instanceof CatchUp.Replay) ? 1 : 0; // new state: no resend
        if (missed == 0) {
            resync += catchUp.bits();
            return;
        }
        long bits = Long.MAX_VALUE;
        double paperBits = Double.POSITIVE_INFINITY;
        if (catchUp instanceof CatchUp.Replay replay) {
            bits = replay.bits(missed);
            paperBits = outlet.theoryBits(missed);
        }
        if (missed > 1 || catchUp instanceof CatchUp.Snapshot) {
            Payload shown = outlet.stream().retainsBefore() ? outlet.newest() : null;
            long state = (long) wire.bits() * outlet.state().length();
            bits = Math.min(bits, state + (shown == null ? 0 : shown.bits()));
            paperBits = Math.min(paperBits, state + (shown == null ? 0 : shown.theoryBits()));
        }
        resync += late || again ? catchUp.bits() - bits : 0;
        theory += paperBits;
    }
}
