package laconic.node.gossip;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.Column;
import laconic.node.Message;
import laconic.node.Row;

/** One gossip peer's traffic counters: bits sent, retransmissions and abandoned flows. */
final class PeerCounts {

    private long gossipBits;
    private long repeatedBits;
    private long repairs;
    private long abandoned;
    private double theoryBits;

    void save(StateWriter out) {
        out.count(gossipBits)
                .count(repeatedBits)
                .count(repairs)
                .count(abandoned)
                .real(theoryBits);
    }

    void load(StateReader in) throws DecodeException {
        gossipBits = in.count();
        repeatedBits = in.count();
        repairs = in.count();
        abandoned = in.count();
        theoryBits = in.real();
    }

    /** @param repair whether the message is a retransmission, or replaces lost data */
    void sent(long bits, boolean repair) {
        gossipBits += bits;
        if (repair) {
            repeatedBits += bits;
            repairs++;
        }
    }

    /** @param bits one step's payload bits, as the papers count them */
    void stepped(double bits) {
        theoryBits += bits;
    }

    /** Counts a flow that may have been applied at one end only. */
    void abandoned() {
        abandoned++;
    }

    static PeerCounts of(Message.PeerStatus status) {
        PeerCounts counts = new PeerCounts();
        counts.gossipBits = status.gossipBits();
        counts.repeatedBits = status.repeatedBits();
        counts.repairs = status.repairs();
        counts.abandoned = status.abandoned();
        counts.theoryBits = status.theoryBits();
        return counts;
    }

    static void add(Message.PeerStatus status, Row row) {
        row.add(Column.GOSSIP_BITS, status.gossipBits())
                .add(Column.RESYNC_BITS, status.repeatedBits())
                .add(Column.THEORY_BITS, status.theoryBits())
                .add(Column.WIRE_BYTES, status.wireBytes())
                .add(Column.RESYNCS, status.repairs())
                .add(Column.ABANDONED_FLOWS, status.abandoned());
    }

    Message.PeerStatus status(long tick, double[] model, long wireBytes) {
        return new Message.PeerStatus(
                tick, model.clone(), gossipBits, repeatedBits, theoryBits, wireBytes, repairs, abandoned);
    }
}
