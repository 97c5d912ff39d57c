package laconic.method.split;

import java.util.ArrayList;
import java.util.List;
import laconic.compress.Payload;
import laconic.math.FloatProductKernels;
import laconic.math.FloatSource;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.ParallelPasses;
import laconic.math.ProductKernels;
import laconic.math.Span;
import laconic.math.StateVector;

/**
 * Combines the workers' updates of one range of a model.
 *
 * <p>Suppose four workers take eight steps each. In a <b>flat</b> direction of the loss their steps should add up, as 32 steps of one machine
 * do. In a <b>steep</b> direction each worker has reached the bottom, so a sum overshoots. A matrix has few steep directions, and they stand
 * out in its updates. {@link Directions} finds them, a {@link Tile} is split along them, and {@link Factors} weighs the two parts.
 *
 * <p>Vectors, narrow matrices, and rows that a range or a fragment cuts are not split.
 */
public final class SplitRule {

    /**
     * The part of a layer that lies in the range.
     *
     * @param rows the whole rows; empty if the layer is not split
     * @param rank the rows of its sketch
     * @param sketch the index at which its sketch begins. With own data its {@link Caution} follows the sketch
     */
    private record Piece(Span span, Span rows, int columns, int rank, int sketch) {

        Caution caution(StateVector state, Span tile) {
            return new Caution(state, sketch + rank * columns, (double) tile.length() / rows.length());
        }
    }

    private final List<Piece> pieces = new ArrayList<>();
    private final int sketchLength;
    private final boolean hasOwnData;

    /** @param layers of the whole model, whose coordinates {@code range} counts */
    public SplitRule(List<ModelLayer> layers, ModelSpan range) {
        this(layers, range, false);
    }

    /** @param hasOwnData whether the workers are sites with data of their own */
    public SplitRule(List<ModelLayer> layers, ModelSpan range, boolean hasOwnData) {
        this.hasOwnData = hasOwnData;
        int length = 0;
        for (ModelLayer layer : ModelLayer.reaching(layers, range)) {
            Span span = layer.span().within(range);
            if (!span.isEmpty()) {
                Span rows = layer.wholeRowsIn(range).within(range);
                int columns = rows.isEmpty() ? 1 : (int) layer.cols();
                int rank = Directions.rank(rows.length() / columns, columns);
                pieces.add(new Piece(span, rank > 0 ? rows : Span.EMPTY, columns, rank, length));
                length += rank * columns + (hasOwnData && rank > 0 ? 1 : 0);
            }
        }
        sketchLength = length;
    }

    /** The factor by which so many effective workers may go beyond their mean: 1 for one worker, and 1.5 from four on. */
    public static double outerRate(double workers) {
        return Math.min(1.5, 1 + (workers - 1) / 6);
    }

    /** The length of the rule's state. That state starts at zero, and returns within a few turns if it is lost. */
    public int sketchLength() {
        return sketchLength;
    }

    /**
     * Adds {@code rate} times the combined updates to v, and updates the sketches.
     *
     * @param effectiveWorkers all workers' steps in a second, divided by those of the fastest; NaN without a dealer
     */
    public void addTo(List<Payload> messages, double effectiveWorkers, double[] sketches, double[] v, double rate) {
        Arithmetic<double[]> arithmetic = new Arithmetic.Float64(ProductKernels.of(v.length));
        addTo(new Updates<>(messages, effectiveWorkers, hasOwnData, arithmetic), sketches, v, rate, 0);
    }

    /**
     * The rule of the automatic settings. It has a rate of 1, follows the {@link Straightness}, and computes in float32.
     *
     * @param moved the model minus its start
     */
    public void addTo(List<Payload> messages, double effectiveWorkers, float[] sketches, float[] v, FloatSource moved) {
        FloatProductKernels kernels = FloatProductKernels.of(v.length);
        Updates<float[]> all = new Updates<>(messages, effectiveWorkers, hasOwnData, new Arithmetic.Float32(kernels));
        if (!all.span().isEmpty()) {
            addTo(all, sketches, v, 1, hasOwnData ? 0 : Straightness.of(all, moved, kernels));
        }
    }

    private <A> void addTo(Updates<A> all, A sketches, A v, double rate, double straightness) {
        Span sent = all.span();
        ParallelPasses.eachPart(pieces.size(), sent.length(), k -> {
            Piece piece = pieces.get(k);
            Span span = piece.span.and(sent);
            Span rows = piece.rows.and(span).wholeRows(piece.rows.from(), piece.columns);
            if (rows.isEmpty() || all.of(rows).count() <= 1) {
                addUnsplit(all, span, v, rate);
                return;
            }
            addUnsplit(all, new Span(span.from(), rows.from()), v, rate);
            // The sum of two updates overshoots in fewer directions.
            int rank = all.count() == 2 ? Directions.FEW : piece.rank;
            Directions<A> directions = all.arithmetic().directions(sketches, piece.sketch, rank, piece.columns);
            new Tile<>(all.of(rows), rows, directions)
                    .addTo(
                            v,
                            rate,
                            straightness,
                            hasOwnData ? piece.caution(all.arithmetic().view(sketches), rows) : null);
            addUnsplit(all, new Span(rows.to(), span.to()), v, rate);
        });
    }

    private static <A> void addUnsplit(Updates<A> all, Span span, A v, double rate) {
        if (!span.isEmpty()) {
            Updates<A> updates = all.of(span);
            double factor = updates.count() <= 1
                    ? 1
                    : updates.factors(updates.agreement(span), 0).unsplit();
            updates.addSum(span, v, span.from(), rate * factor);
        }
    }
}
