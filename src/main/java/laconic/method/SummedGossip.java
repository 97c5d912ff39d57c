package laconic.method;

import java.util.BitSet;
import laconic.math.StartVector;
import laconic.method.topology.Mixing;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * Wraps a gossip method so that each peer stores three vectors, however many neighbours it has. They are x_i, x̂_i and s_i = Σ_j w_ij x̂_j,
 * i among the j (CHOCO-SGD's algorithm 3, 1902.00340, and the authors' code). It is the same method but for rounding. The sum does not
 * contain a single neighbour's vector, so nothing in it can be repaired or removed.
 *
 * @param method a method whose vectors x̂_i change only by adding increments
 */
public record SummedGossip(GossipMethod method) implements GossipMethod {

    @Override
    public Stream stream() {
        return method.stream();
    }

    @Override
    public Stream copy() {
        Stream all = stream();
        return new Stream(
                all.name(),
                all.way(),
                all.copies(),
                all.mode(),
                new StartVector(new double[0]),
                all.width(),
                Fold.NONE,
                all.compressor(),
                all.purpose(),
                false,
                Stream.WHOLE);
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        return method.peer(peer, ends);
    }

    @Override
    public double theoryBits(double bits, int neighbours) {
        return method.theoryBits(bits, neighbours);
    }

    @Override
    public String needsTicks() {
        return "its peers keep one sum of what all neighbours show in a tick";
    }

    @Override
    public boolean survives() {
        return false;
    }

    @Override
    public double consensusScale(Mixing whole, Mixing now, BitSet members) {
        return method.consensusScale(whole, now, members);
    }
}
