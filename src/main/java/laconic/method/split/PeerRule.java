package laconic.method.split;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import laconic.math.FloatProductKernels;
import laconic.math.FloatSource;
import laconic.math.ParallelPasses;
import laconic.math.PassThreads;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.objective.Layer;

/**
 * The split rule for a gossiping peer. Gossip keeps the peers' mean, so by itself it gives only the mean of their steps. With this rule
 * each peer lengthens the flat part of its own progress u before it gossips: with four peers its step is d ← u + flat(u + 0.775 d). So the flat part goes
 * twice as far at once, and nine times as far in the end. No further message is needed.
 *
 * <p>The neighbours' pull stays out of d. With it the signs lag behind a few large entries, and long runs diverge.
 *
 * @param layers of the whole model
 * @param kernels {@link FloatProductKernels#PLAIN} for the same bits on every processor
 */
public record PeerRule(List<Layer> layers, int peers, FloatProductKernels kernels) {

    /** With one or two threads, about so many entries are given to the mover at a time. They stay in the processor's cache. */
    private static final int PIECE = 1 << 18;

    /** The share of the last step's flat part that the next step repeats. More peers average more noise away, and so can go further. */
    float momentum() {
        return (float) Math.min(0.85, 1 - 0.45 / Math.sqrt(peers));
    }

    /** Gets a peer's step piece by piece, in the order of the coordinates, on the calling thread. */
    public interface Mover {

        /** @param extra what the rule adds to the progress; null for nothing. Both arrays begin with the piece */
        void move(Span piece, float[] progress, float[] extra);
    }

    /** @param kept makes a vector part of the peer's checkpoint */
    public Steps at(UnaryOperator<StateVector> kept) {
        return new Steps(this, kept);
    }

    /** Gives a mover the progress of a span as it is. */
    public static void movePlainly(Span span, FloatSource progress, Mover mover) {
        movePlainly(span, progress, new float[pieceLength(span)], mover);
    }

    private static void movePlainly(Span span, FloatSource progress, float[] piece, Mover mover) {
        for (int done = 0; done < span.length(); done += Math.min(piece.length, span.length() - done)) {
            int first = span.from() + done;
            int count = Math.min(piece.length, span.to() - first);
            ParallelPasses.each(count, (from, to) -> progress.read(first + from, to - from, piece, from));
            mover.move(new Span(first, first + count), piece, null);
        }
    }

    /** The threads meet after each piece, so more threads get longer pieces. */
    private static int pieceLength(Span span) {
        return Math.min(span.length(), PIECE * Math.ceilDiv(PassThreads.count(), 2));
    }

    /** The rule at one peer. */
    public static final class Steps {

        private final List<PeerMatrix> matrices = new ArrayList<>();
        private final int dimension;
        private final Drift drift;

        /** Has the number of entries whose progress is still taken as it is. */
        private final double[] plain;

        private Steps(PeerRule rule, UnaryOperator<StateVector> kept) {
            dimension = rule.layers.stream().mapToInt(Layer::size).sum();
            List<Layer> split = rule.layers.stream()
                    .filter(layer -> Directions.rank(layer.rows(), layer.cols()) > 0)
                    .toList();
            LastSteps last = new LastSteps(split, kept);
            split.forEach(layer -> matrices.add(new PeerMatrix(layer, rule, last.next(layer), kept)));
            drift = new Drift(dimension, kept);
            plain = kept.apply(StateVector.of(new double[1])).doubles();
        }

        /** Vectors, narrow matrices, and rows that the span cuts get no extra. */
        public void take(Span span, FloatSource progress, Mover mover) {
            boolean isPlain = plain[0] > 0;
            plain[0] -= Math.min(plain[0], span.length());
            double factor = drift.factorOf(span);
            List<PeerMatrix> sent = matrices.stream()
                    .filter(matrix -> !matrix.wholeRowsIn(span).isEmpty())
                    .toList();
            PeerMatrix.Round[] rounds = new PeerMatrix.Round[sent.size()];
            ParallelPasses.eachPart(rounds.length, span.length(), k -> {
                PeerMatrix matrix = sent.get(k);
                rounds[k] = matrix.begin(matrix.wholeRowsIn(span), progress, isPlain, factor);
            });
            int length = sent.stream().mapToInt(PeerMatrix::blockLength).reduce(pieceLength(span), Math::max);
            float[] piece = new float[length];
            float[] extra = new float[length];
            int done = span.from();
            for (int k = 0; k < rounds.length; k++) {
                movePlainly(new Span(done, rounds[k].rows().from()), progress, piece, mover);
                sent.get(k).take(rounds[k], progress, piece, extra, mover);
                done = rounds[k].rows().to();
            }
            movePlainly(new Span(done, span.to()), progress, piece, mover);
        }

        /** Scripts change their model by hand right after they have got the common one. So the next turn's progress arrives only once. */
        public void onModelReplaced() {
            plain[0] = dimension;
        }

        /** Measures how far a neighbour is away, by both ends' x̂. */
        public void onFlow(Span span, StateVector mine, StateVector theirs) {
            drift.measure(span, mine, theirs);
        }
    }
}
