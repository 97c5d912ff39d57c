package laconic.method.split;

import java.util.function.UnaryOperator;
import laconic.math.Span;
import laconic.math.StateVector;

/**
 * Shortens a peer's extra steps while it is far from its neighbours. Longer steps then only take the peers further apart.
 *
 * <p>The distance is a share of the way that the peer has come. Among peers that mix, that share falls as 1/√turns.
 */
final class Drift {

    /** Peers that never mix have about twice this share. */
    private static final double APART = 0.4;

    /** The share may also be this, divided by √turns. Peers that mix have about half of that. */
    private static final double APART_AT_START = 3;

    /** A span's sample has at most so many blocks. */
    private static final int BLOCKS = 16;

    private static final int BLOCK = 128;

    // The indices of the state. The two sums fade within a turn.
    private static final int TURNS = 0;
    private static final int SQUARED_DISTANCE = 1;
    private static final int SQUARED_WAY = 2;

    private final int dimension;
    private final double[] state;

    Drift(int dimension, UnaryOperator<StateVector> kept) {
        this.dimension = dimension;
        state = kept.apply(StateVector.of(new double[SQUARED_WAY + 1])).doubles();
    }

    /** The factor on the extra steps of the next span, in (0, 1]. */
    double factorOf(Span span) {
        double allowed = Math.max(APART * APART, APART_AT_START * APART_AT_START / (1 + state[TURNS]));
        double distance = state[SQUARED_DISTANCE];
        double factor = distance > allowed * state[SQUARED_WAY] ? allowed * state[SQUARED_WAY] / distance : 1;
        double share = (double) span.length() / dimension;
        state[TURNS] += share;
        state[SQUARED_DISTANCE] *= 1 - share / 2;
        state[SQUARED_WAY] *= 1 - share / 2;
        return factor;
    }

    void measure(Span span, StateVector mine, StateVector theirs) {
        double[] own = new double[BLOCK];
        double[] other = new double[BLOCK];
        int gap = Math.max(BLOCK, span.length() / BLOCKS);
        for (int from = span.from(); from < span.to(); from += gap) {
            int count = Math.min(BLOCK, span.to() - from);
            mine.read(from, count, own, 0);
            theirs.read(from, count, other, 0);
            for (int j = 0; j < count; j++) {
                state[SQUARED_DISTANCE] += (other[j] - own[j]) * (other[j] - own[j]);
                state[SQUARED_WAY] += own[j] * own[j];
            }
        }
    }
}
