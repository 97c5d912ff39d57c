package laconic.method.split;

import static laconic.method.split.Directions.ENERGY;
import static laconic.method.split.Directions.PROJECTION;

import java.util.Arrays;
import laconic.math.ParallelPasses;
import laconic.math.Span;
import laconic.math.Vectors;

/**
 * Splits one round's updates of some whole rows of a matrix. Three passes learn the directions, measure the agreement, and add the result. Each
 * pass decodes the updates anew, a <b>block</b> of rows at a time. Of a large tile the first two passes take only a sample of the blocks.
 */
final class Tile<A> {

    /**
     * A direction gets the mean up to this {@link Directions#flatness}, and more in proportion beyond it. From scratch all directions are about
     * as steep as the first, and need the mean. In a short fine-tuning most are far flatter, and hold much of what the model must learn.
     */
    private static final double STEEP_FLATNESS_MAX = 16;

    private final Updates<A> updates;
    private final Span span;
    private final Directions<A> directions;
    private final int columns;
    private final int rows;
    private final int blockRows;

    Tile(Updates<A> updates, Span span, Directions<A> directions) {
        this.updates = updates;
        this.span = span;
        this.directions = directions;
        columns = directions.columns;
        rows = span.length() / columns;
        blockRows = updates.arithmetic().blockRows(columns);
    }

    /** @param caution null unless the workers are sites with data of their own */
    void addTo(A v, double rate, double straightness, Caution caution) {
        directions.learnFrom(
                rows, updates.arithmetic(), 0, (first, count, sum) -> updates.addSum(entries(first, count), sum, 0, 1));
        Agreement whole = new Agreement(updates.count());
        Agreement flat = new Agreement(updates.count());
        measure(whole, flat);
        Factors factors = updates.factors(whole, straightness);
        double flatMax = factors.flatMax(flat) * (caution == null ? 1 : caution.after(factors.hasOvershot(flat)));
        double[] room = Arrays.stream(directions.flatness())
                .map(flatness -> Math.max(1, flatness / STEEP_FLATNESS_MAX))
                .toArray();
        ParallelPasses.each(
                rows, blockRows * Math.max(1, ParallelPasses.LENGTH / 2 / columns / blockRows), (from, to) -> {
                    for (int first = from; first < to; first += blockRows) {
                        add(entries(first, Math.min(blockRows, to - first)), factors, flatMax, room, v, rate);
                    }
                });
    }

    /** Adds the energies of the rows, and of their flat parts. */
    private void measure(Agreement whole, Agreement flat) {
        int gap = blockRows * Directions.blocksPerSample(span.length(), Directions.SAMPLE / 2);
        double[] projected = new double[blockRows * PROJECTION];
        A one = zeros(1, blockRows);
        for (int first = 0; first < rows; first += gap) {
            int count = Math.min(blockRows, rows - first);
            A sum = zeros(0, count);
            double[] projectedSum = new double[projected.length];
            for (int update = 0; update < updates.count(); update++) {
                updates.add(update, entries(first, count), one);
                directions.project(one, count, projected);
                Vectors.add(projected, projectedSum);
                double energy = updates.arithmetic().drainSquares(one, 0, count * columns, sum);
                whole.addToUpdate(update, energy);
                flat.addToUpdate(update, Math.max(0, energy - steepEnergy(projected, 0, count)));
            }
            double energy = updates.arithmetic().drainSquares(sum, 0, count * columns, sum);
            whole.addToSum(energy);
            flat.addToSum(Math.max(0, energy - steepEnergy(projectedSum, 0, count)));
        }
    }

    /**
     * Adds Σ a_k · steep_k + b · flat of a block, as b · sum + Σ (a_k − b) · steep_k. An entry whose sum is zero stays as it is.
     */
    private void add(Span block, Factors factors, double flatMax, double[] room, A v, double rate) {
        int count = block.length() / columns;
        A sum = zeros(0, count);
        Agreement[] agreements = new Agreement[count];
        Arrays.setAll(agreements, row -> new Agreement(updates.count()));
        for (int update = 0; update < updates.count(); update++) {
            updates.addRows(update, block, sum, agreements);
        }
        double[] projected = new double[count * PROJECTION];
        directions.project(sum, count, projected);
        double[] rates = new double[count];
        for (int row = 0; row < count; row++) {
            Agreement whole = agreements[row];
            whole.addToSum(projected[row * PROJECTION + ENERGY]);
            double a = factors.steep(whole);
            double b = Math.max(a, factors.flat(flatMax, whole.without(steepEnergy(projected, row, row + 1))));
            rates[row] = rate * b;
            for (int k = 0; k < directions.rank; k++) {
                projected[row * PROJECTION + k] *= rate * (Math.min(a * room[k], b) - b);
            }
        }
        directions.addUnlessZero(rates, sum, projected, v, block.from());
    }

    private double steepEnergy(double[] projected, int fromRow, int toRow) {
        double energy = 0;
        for (int at = fromRow * PROJECTION; at < toRow * PROJECTION; at += PROJECTION) {
            for (int k = at; k < at + directions.rank; k++) {
                energy += projected[k] * projected[k];
            }
        }
        return energy;
    }

    private A zeros(int which, int count) {
        return updates.arithmetic().zeros(which, count * columns);
    }

    private Span entries(int firstRow, int count) {
        return Span.all(count * columns).shifted(span.from() + firstRow * columns);
    }
}
