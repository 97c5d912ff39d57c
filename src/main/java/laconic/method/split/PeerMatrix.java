package laconic.method.split;

import static laconic.method.split.Directions.PROJECTION;

import java.util.Arrays;
import java.util.function.UnaryOperator;
import laconic.math.FloatSource;
import laconic.math.ParallelPasses;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.objective.Layer;

/** The {@link PeerRule} for one matrix: its steep directions, its last step, and the usual progress of each row. */
final class PeerMatrix {

    /** A direction's room is this power of its {@link Directions#flatness}: it may go so many times as far as the steepest direction. */
    private static final double GRADE = 0.3;

    /** A row's progress with so many times its usual energy is <b>sudden</b>, and may be a change by hand. */
    private static final double BY_HAND = 9;

    /** With less than this share of the usual energy a row has had no step, and its progress is rounding. */
    private static final double IDLE = 1e-8;

    private final Layer layer;
    private final int columns;
    private final int rank;
    private final float momentum;
    private final Arithmetic.Float32 arithmetic;
    private final float[] sketch;

    /** By row, the running mean of its progress's energy. */
    private final float[] usual;

    /** By row, the energy of its last progress if that was sudden; else 0. Right after a mean, no later progress can excuse it. */
    private final float[] sudden;

    private final LastSteps.Matrix steps;

    /**
     * What holds for all rows of one round.
     *
     * @param rows the whole rows that the round carries
     * @param flatShares by direction, how far it counts as flat
     * @param usual the mean of the rows' usual energies
     * @param isPlain whether the progress gets no extra of its own
     * @param factor on the extra
     */
    record Round(
            Span rows,
            Directions<float[]> directions,
            double[] flatShares,
            double usual,
            boolean isPlain,
            double factor) {}

    PeerMatrix(Layer layer, PeerRule rule, LastSteps.Matrix steps, UnaryOperator<StateVector> kept) {
        this.layer = layer;
        columns = layer.cols();
        this.steps = steps;
        rank = Directions.rank(layer.rows(), columns);
        arithmetic = new Arithmetic.Float32(rule.kernels());
        momentum = rule.momentum();
        sketch = kept.apply(StateVector.packedZeros(rank * columns)).floats();
        usual = kept.apply(StateVector.packedZeros(layer.rows())).floats();
        sudden = kept.apply(StateVector.packedZeros(layer.rows())).floats();
    }

    Span wholeRowsIn(Span span) {
        return Span.all(layer.size()).shifted(layer.offset()).and(span).wholeRows(layer.offset(), columns);
    }

    /** The fewest entries that a piece must have room for. */
    int blockLength() {
        return arithmetic.blockRows(columns) * columns;
    }

    /**
     * Learns the directions of a round. Several matrices may do that at once.
     *
     * @param factor on the extra
     */
    Round begin(Span rows, FloatSource progress, boolean isPlain, double factor) {
        int first = (rows.from() - layer.offset()) / columns;
        int count = rows.length() / columns;
        double mean = 0;
        for (int row = first; row < first + count; row++) {
            mean += usual[row] / count;
        }
        Directions<float[]> directions = arithmetic.directions(sketch, 0, rank, columns);
        directions.learnFrom(
                count,
                arithmetic,
                IDLE * mean,
                (from, some, into) -> progress.read(rows.from() + from * columns, some * columns, into, 0));
        return new Round(rows, directions, flatShares(directions), mean, isPlain, factor);
    }

    /** Gives the mover the round's rows, in as many whole blocks at a time as the arrays hold. Their length changes no bit. */
    void take(Round round, FloatSource progress, float[] piece, float[] extra, PeerRule.Mover mover) {
        int first = (round.rows.from() - layer.offset()) / columns;
        int count = round.rows.length() / columns;
        int blockRows = arithmetic.blockRows(columns);
        int pieceRows = blockRows * (piece.length / blockLength());
        for (int done = 0; done < count; done += pieceRows) {
            int origin = first + done;
            int some = Math.min(pieceRows, count - done);
            Span span = Span.all(some * columns).shifted(layer.offset() + origin * columns);
            ParallelPasses.each(
                    some, blockRows * Math.max(1, ParallelPasses.LENGTH / 2 / blockLength()), (from, to) -> {
                        progress.read(span.from() + from * columns, (to - from) * columns, piece, from * columns);
                        Arrays.fill(extra, from * columns, to * columns, 0);
                        for (int row = from; row < to; row += blockRows) {
                            extend(round, origin + row, Math.min(blockRows, to - row), piece, extra, row * columns);
                        }
                    });
            mover.move(span, piece, extra);
        }
    }

    /** A direction with this share goes as far in the end as its room allows. */
    private double[] flatShares(Directions<float[]> directions) {
        return Arrays.stream(directions.flatness())
                .map(flatness -> StrictMath.pow(flatness, GRADE))
                .map(room -> Double.isFinite(room) ? Math.min(1, (room - 1) / (1 + momentum * room)) : 1)
                .toArray();
    }

    /** Writes the extra of some rows, which begin at the index {@code at} of both arrays. */
    private void extend(Round round, int first, int count, float[] progress, float[] extra, int at) {
        float[] repeated = arithmetic.zeros(0, count * columns);
        double[] rates = new double[count];
        for (int row = 0; row < count; row++) {
            boolean getsExtra = judge(round, first + row, progress, at + row * columns, repeated, row * columns);
            rates[row] = getsExtra ? round.factor : 0;
        }
        if (!round.isPlain) {
            arithmetic.kernels().add(1, progress, at, count * columns, repeated, 0);
        }
        double[] projected = new double[count * PROJECTION];
        round.directions.project(repeated, count, projected);
        for (int row = 0; row < count; row++) {
            for (int k = 0; k < rank; k++) {
                projected[row * PROJECTION + k] *= rates[row] * (round.flatShares[k] - 1);
            }
        }
        round.directions.addUnlessZero(rates, repeated, projected, extra, at);
        for (int row = 0; row < count; row++) {
            if (rates[row] > 0) {
                storeStep(first + row, round.isPlain ? 0 : 1, progress, extra, at + row * columns, repeated);
            }
        }
    }

    /**
     * Judges a row's progress, and writes the part of its last step that the next one repeats.
     *
     * <p>A sudden large progress may be a change by hand, and gets no extra. But if the next one is about as large, the training has
     * begun or sped up. The row then gets the extra that it has missed.
     *
     * @return whether the row gets an extra now
     */
    private boolean judge(Round round, int row, float[] progress, int at, float[] repeated, int to) {
        double energy = arithmetic.kernels().energy(progress, at, columns);
        double known = Math.max(usual[row], round.usual);
        if (energy <= IDLE * known) {
            return false;
        }
        if (!round.isPlain) {
            usual[row] = (float) (usual[row] == 0 ? energy : (usual[row] + energy) / 2);
        }
        double before = sudden[row];
        sudden[row] = 0;
        if (energy > BY_HAND * known) {
            sudden[row] = round.isPlain ? Float.MAX_VALUE : (float) energy;
            steps.write(row, progress, at);
            return false;
        }
        if (before == 0) {
            steps.read(row, momentum, repeated, to);
        } else if (!round.isPlain && before <= BY_HAND * energy) {
            steps.read(row, 1 + momentum, repeated, to);
        }
        return true;
    }

    /** Stores a row's step. An entry without progress gets no extra. */
    private void storeStep(int row, float weight, float[] progress, float[] extra, int at, float[] scratch) {
        for (int j = 0; j < columns; j++) {
            extra[at + j] = progress[at + j] == 0 ? 0 : extra[at + j];
            scratch[j] = weight * progress[at + j] + extra[at + j];
        }
        steps.write(row, scratch, 0);
    }
}
